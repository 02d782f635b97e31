"""What level 19 stores: what is left of a revoked key. See make.py."""

from declaring import applied, refused, user_with_key
from website_contents import WITHOUT_WEBSITES

WITHOUT_REVOKED = WITHOUT_WEBSITES | {"2e4b01f"}
USER = "with-revoked-key"


def fill(node):
    applied(node, user_with_key(USER))
    node.json("user", "delete", USER)


def check(node):
    assert "was revoked" in refused(node, user_with_key(USER))
