import os
import shutil

from hamster_process import ROOT

BUILT = os.path.join(ROOT, "build", "js")


def installed(name):
    """Modules resolve from where the script lies: beside what was installed. Another test may be
    reading the script, so it is replaced at once."""
    target = os.path.join(BUILT, name)
    copy = shutil.copy(os.path.join(ROOT, "tests", "compat", "js", name), f"{target}.{os.getpid()}")
    os.replace(copy, target)
    return target


def test_js_sdk(run):
    assert run("node", installed("sdk.mjs"), cwd=BUILT).strip().endswith("ok")


def test_whole_job(run, endpoint, new_bucket):
    assert run("node", installed("client.mjs"), new_bucket, cwd=BUILT,
               extra_env={"AWS_ENDPOINT_URL": endpoint}) == "ok\n"
