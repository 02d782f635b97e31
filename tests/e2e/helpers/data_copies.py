"""Copies a data directory with the tools that operators use."""

import subprocess

TOOLS = {
    "cp": 'cp -a "$1" "$2"',
    "tar": 'mkdir "$2" && tar -C "$1" --xattrs -Scf - . | tar -C "$2" --xattrs -xf -',
    "restic": 'export RESTIC_PASSWORD=x RESTIC_REPOSITORY="$2.repo" RESTIC_CACHE_DIR="$2.cache" && '
    'cd "$1" && restic init && restic backup . && restic restore latest --target "$2"',
    # As a clone of the volume: nothing in it tells.
    "blocks": 'cp -a "$1" "$2" && rm "$2/disk.birth"',
}


def copy_of(node, to, tool="cp"):
    subprocess.run(["sh", "-c", TOOLS[tool], "sh", node.data_dir, to], check=True)
    return str(to)
