import glob
import os
import subprocess
from urllib.parse import urlsplit

import pytest
from hamster_process import ROOT

LIBRARIES = os.path.join(ROOT, "build", "java", "lib", "*")  # scripts/setup gets them
SOURCES = glob.glob(os.path.join(ROOT, "tests", "compat", "java", "*.java"))
FAST = "-XX:TieredStopAtLevel=1"  # a program that ends soon is compiled fast rather than well


@pytest.fixture(scope="module")
def classes(tmp_path_factory):
    made = tmp_path_factory.mktemp("classes")
    subprocess.run(["javac", f"-J{FAST}", "-cp", LIBRARIES, "-d", made, *SOURCES], check=True)
    return made


@pytest.mark.long
def test_whole_job(run, endpoint, new_bucket, kms_key, classes, tmp_path):
    host = urlsplit(endpoint).hostname
    hosts = tmp_path / "hosts"
    hosts.write_text(f"127.0.0.1 {host} {new_bucket}.{host}\n")
    options = [FAST, f"-Djdk.net.hosts.file={hosts}", "-cp", f"{classes}:{LIBRARIES}"]
    said = run(
        "java", *options, "Client", new_bucket, kms_key, extra_env={"AWS_ENDPOINT_URL": endpoint}
    )
    assert said == "ok\n"
