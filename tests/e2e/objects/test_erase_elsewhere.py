"""`erase -key` does not report success while a backup or another store may keep the object."""

import pytest
from backup_command import NAME, Place, back_up
from paired_sites import pair_sites, wait_site
from replicas import Site


def put_and_erase(site, key, meanwhile, flag="-key", code=4):
    site.put(key)
    meanwhile()
    site.s3.delete_object(Bucket="data", Key=key)
    told = site.run(f"erase data {flag} {key} -force", code=code)
    assert key not in [row[0] for row in site.listing()]
    return told


@pytest.mark.quick
def test_it_names_who_may_keep_the_object(tmp_path):
    with Site() as first, Site() as second:
        first.s3.create_bucket(Bucket="data")
        first.keep_versions()
        Place(tmp_path).add_to(first)
        assert f"backup forget {NAME}" in put_and_erase(first, "saved", lambda: back_up(first))
        assert "may still keep" not in put_and_erase(first, "newer", lambda: None, code=0)
        put_and_erase(first, "junk", lambda: back_up(first), flag="-prefix", code=0)

        pair_sites(first, second)
        wait_site(first, ready=True)
        told = put_and_erase(first, "sent", first.catch_up)
        assert "site allow data -deletes" in told and "backup forget" not in told
