"""The compression of the cluster and of a bucket, and what it saves."""

from access_steps import allowing, submit, user_with
from hamster_process import wait_for
from playwright.sync_api import expect


def choose(console, mode):
    console.button("Change: Compression").click()
    console.dialog.get_by_role("radio", name=mode, exact=True).check()


def test_it_is_switched_on_and_shows_what_it_saves(s3, root, console):
    s3.create_bucket(Bucket="logs")
    console.sign_in(at="access/settings")
    setting = console.page.get_by_role("group", name="Compression", exact=True)
    choose(console, "On")
    submit(console, "Save")
    expect(setting).to_contain_text("New files that shrink are compressed")
    s3.put_object(Bucket="logs", Key="a.log", Body=b"GET /index.html\n" * 2**17)
    wait_for(
        "the count", lambda: root.call("v1/usage/buckets").ok().get("compressed", {}).get("bodies")
    )
    console.look("compression-of-the-store")
    console.go("health/usage")
    expect(console.page.get_by_text("Compression saves 2")).to_be_visible()
    console.look("compression-saved")

    rules = [{"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]
    s3.put_bucket_encryption(Bucket="logs", ServerSideEncryptionConfiguration={"Rules": rules})
    console.go("buckets/logs/settings")
    expect(setting).to_contain_text("That is the setting of the cluster")
    expect(setting).to_contain_text("compresses none of them")
    choose(console, "On, also for encrypted files")
    console.look("compression-choice")
    submit(console, "Save")
    expect(setting).not_to_contain_text("compresses none of them")
    now = root.call("v1/compression", bucket="logs").ok()
    assert (now["mode"], now["cluster_mode"]) == ("also-encrypted", "on")
    choose(console, "Follow the cluster")
    submit(console, "Save")
    expect(setting).to_contain_text("That is the setting of the cluster")


def test_who_may_only_read_it_gets_no_button(s3, root, console):
    s3.create_bucket(Bucket="seen")
    root.call("v1/policies/put", name="sees", document=allowing("admin:GetCompression")).ok()
    console.sign_in(*user_with(root, "vera", "sees"), at="buckets/seen/settings")
    expect(console.page.get_by_text("That is the setting of the cluster")).to_be_visible()
    expect(console.button("Change: Compression")).to_have_count(0)
