"""The tables of a node's two RocksDB stores, and where their blocks lie."""

import io
from pathlib import Path

from cluster import Node

STORES = ["metadata", "index"]
KINDS = [
    "data",
    "filter-partition",
    "filter-index",
    "index-partition",
    "top-index",
    "erased-ranges",
    "properties",
    "metaindex",
    "footer",
]
FOOTER_BYTES = 53
TRAILER_BYTES = 5  # behind each block


def folder_of(node: Node, store: str) -> Path:
    """Of the store that is in use."""
    if store == "index":
        return Path(node.data_dir, "shards", "index")
    current = Path(node.data_dir, "meta", "current")
    return current.with_name(current.read_text().split()[0] if current.exists() else "store")


def take_number(source: io.BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 0x80 else byte - 0x80 + (take_number(source) << 7)


def take_place(source: io.BytesIO) -> slice:
    offset = take_number(source)
    return slice(offset, offset + take_number(source))


def rows_of(block: bytes) -> dict[str, bytes]:
    restarts = int.from_bytes(block[-4:], "little")
    source, name, rows = io.BytesIO(block), "", {}
    while source.tell() < len(block) - 4 * (restarts + 1):
        shared, own, value_bytes = (take_number(source) for _ in range(3))
        name = name[:shared] + source.read(own).decode()
        rows[name] = source.read(value_bytes)
    return rows


class Table:
    """A finished table. `spots` has the offset of one byte for each kind of block in it."""

    def __init__(self, path: Path) -> None:
        self.path = path
        content = path.read_bytes()
        footer = io.BytesIO(content[1 - FOOTER_BYTES :])
        metaindex, index = take_place(footer), take_place(footer)
        places = {n: take_place(io.BytesIO(p)) for n, p in rows_of(content[metaindex]).items()}
        self.properties = rows_of(content[places["rocksdb.properties"]])
        self.spots = {
            "top-index": index.start,
            "properties": places["rocksdb.properties"].stop - 1,  # RocksDB would abort
            "metaindex": metaindex.start,
            "footer": len(content) - FOOTER_BYTES + 1,
        }
        if erased := places.get("rocksdb.range_del"):
            self.spots["erased-ranges"] = erased.start
        if data_bytes := take_number(io.BytesIO(self.properties["rocksdb.data.size"])):
            filters = places["partitionedfilter.rocksdb.BuiltinBloomFilter"]
            self.spots["data"] = 0
            self.spots["filter-partition"] = data_bytes
            self.spots["filter-index"] = filters.start
            self.spots["index-partition"] = filters.stop + TRAILER_BYTES

    def is_compacted(self) -> bool:
        """Whether a compaction wrote it. Only a flush knows the time of its oldest key."""
        return self.properties["rocksdb.oldest.key.time"] == b"\0"

    def is_of_rocksdb_7(self) -> bool:
        return "rocksdb.tail.start.offset" not in self.properties


def tables_in(node: Node, store: str) -> list[Table]:
    """Of a node that was stopped in order; the oldest comes first."""
    return [Table(path) for path in sorted(folder_of(node, store).glob("*.sst"))]
