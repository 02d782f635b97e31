"""For overload.py: real clients at their defaults upload files, list them and download them.

As a program it is the job of boto3: overload_clients.py ENDPOINT BUCKET PREFIX FROM TO.
"""

import concurrent.futures
import dataclasses
import filecmp
import os
import pathlib
import random
import subprocess
import sys
import time

import page
from overload_node import Node, User

CLIENTS = ("boto3", "aws CLI", "rclone")
TOOLS = pathlib.Path(page.ROOT, "build", "venv", "bin")
# boto3 and the aws CLI send the last one in parts.
SIZES = [4096, 1 << 20] if page.QUICK else [4096] * 20 + [1 << 20] * 10 + [20 << 20]
JOB = f"{len(SIZES)} files of 4 KiB to {max(SIZES) >> 20} MiB"
LIMIT_S = 180  # of one command


@dataclasses.dataclass
class Outcome:
    seconds: float
    error: str  # empty: all files have come back

    def text(self) -> str:
        return f"{'failed after' if self.error else 'done in'} {self.seconds:.0f} s"


def commands(client: str, endpoint: str, bucket: str, files: str, back: str) -> list[list]:
    prefix = client.split()[0]
    if client == "boto3":
        return [[TOOLS / "python", __file__, endpoint, bucket, prefix, files, back]]
    if client == "rclone":
        copy, there = ["rclone", "copy"], f"h:{bucket}/{prefix}"
    else:
        copy = [TOOLS / "aws", "--endpoint-url", endpoint, "s3", "sync"]
        there = f"s3://{bucket}/{prefix}"
    return [[*copy, files, there], [*copy, there, back]]


def environment(node: Node, user: User) -> dict[str, str]:
    """Nothing of the caller's configuration; the clients ask no other server for anything."""
    return {
        "PATH": os.environ["PATH"],
        "HOME": str(node.home),
        "AWS_ACCESS_KEY_ID": user.access_key,
        "AWS_SECRET_ACCESS_KEY": user.secret_key,
        "AWS_DEFAULT_REGION": "us-east-1",
        "AWS_EC2_METADATA_DISABLED": "true",
        "RCLONE_CONFIG_H_TYPE": "s3",
        "RCLONE_CONFIG_H_PROVIDER": "Other",
        "RCLONE_CONFIG_H_ENDPOINT": node.endpoint,
        "RCLONE_CONFIG_H_ACCESS_KEY_ID": user.access_key,
        "RCLONE_CONFIG_H_SECRET_ACCESS_KEY": user.secret_key,
    }


def run_job(node: Node, client: str, user: User, files: pathlib.Path) -> Outcome:
    back = node.home / f"{client} {user.name}"
    back.mkdir()
    begun, error = time.monotonic(), ""
    try:
        for words in commands(client, node.endpoint, user.name, str(files), str(back)):
            env = environment(node, user)
            subprocess.run(words, env=env, capture_output=True, check=True, timeout=LIMIT_S)
        names = os.listdir(files)
        if len(filecmp.cmpfiles(files, back, names, shallow=False)[0]) != len(names):
            error = "(files differ)"
    except subprocess.SubprocessError as failure:
        error = f"({(failure.stderr or b'no end').decode(errors='replace').strip()[-300:]})"
    return Outcome(time.monotonic() - begun, error)


def run_all(node: Node, users: list[User]) -> dict[tuple[str, str], Outcome]:
    """By client and name of the user."""
    files = node.home / "files"
    files.mkdir()
    for number, size in enumerate(SIZES):
        (files / str(number)).write_bytes(random.randbytes(size))
    with concurrent.futures.ThreadPoolExecutor(len(CLIENTS) * len(users)) as pool:
        jobs = {
            (client, user.name): pool.submit(run_job, node, client, user, files)
            for client in CLIENTS
            for user in users
        }
    return {key: job.result() for key, job in jobs.items()}


def job_of_boto3(endpoint: str, bucket: str, prefix: str, files: str, back: str) -> None:
    import boto3

    s3 = boto3.client("s3", endpoint_url=endpoint)
    for name in os.listdir(files):
        s3.upload_file(os.path.join(files, name), bucket, f"{prefix}/{name}")
    for entry in s3.list_objects_v2(Bucket=bucket, Prefix=prefix + "/")["Contents"]:
        s3.download_file(bucket, entry["Key"], os.path.join(back, os.path.basename(entry["Key"])))


if __name__ == "__main__":
    job_of_boto3(*sys.argv[1:])
