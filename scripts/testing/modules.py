"""The layers of src/ and their modules; see docs/architecture.md."""

# From the top down. A module may include only those that stand after it.
LAYERS = {
    "control": ["cli", "bench", "repair", "node", "console", "mcadmin", "admin"],
    "services": [
        "sites",
        "declaration",
        "backup",
        "restic",
        "replication",
        "importer",
        "description",
        "transfer",
        "feed",
    ],
    "api": ["s3client", "iam", "s3"],
    "distributed": ["cluster", "reconcile", "objects", "keys", "rpc", "meta", "placement", "raft"],
    "storage": ["shards", "disks", "erasure", "kv", "wal"],
    "foundation": ["crypto", "http", "jobs", "runtime", "proto", "limit", "access", "base"],
}
MODULES = [module for modules in LAYERS.values() for module in modules]
FOLDERS = {module: f"src/{layer}/{module}" for layer, some in LAYERS.items() for module in some}

# The folders of large modules, and the files beside those folders, from the top down. Each may
# include only those that stand after it. The README.md of the layer says what they are for.
PARTS = {
    "cluster": [
        "rollback",
        "cluster",
        "forming",
        "membership",
        "rotation",
        "layout",
        "voters",
        "transport",
        "identity",
        "host",
        "trust",
    ],
    "meta": [
        "replica",
        "recovery",
        "snapshots",
        "store",
        "group",
        "apply",
        "transfer",
        "iam",
        "feed",
        "buckets",
        "blobs",
        "system",
        "txn",
        "counts",
        "view",
        "schema",
    ],
}


def part_of(path: str) -> str:
    """`path` is relative to its module. "view/feed.h" gives "view", and "group.h" gives "group"."""
    return path.split("/")[0].split(".")[0]


def module_of(path: str) -> str | None:
    """`path` is relative to the root of the clone. None: it lies in no module."""
    return next((name for name, folder in FOLDERS.items() if path.startswith(folder + "/")), None)
