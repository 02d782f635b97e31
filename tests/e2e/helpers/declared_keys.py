"""The access keys of a declaration, and whether they work."""

from botocore.exceptions import ClientError
from declaring import SECRET, as_key


def keys(*names):
    return [{"access-key": name, "secret-key": SECRET} for name in names]


def works(call, **arguments):
    try:
        call(**arguments)
    except ClientError:
        return False
    return True


def signs_in(node, key):
    return works(as_key(node, key, service="sts").get_caller_identity)
