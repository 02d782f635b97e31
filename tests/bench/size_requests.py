"""For size.py: small requests for keys from all over a large store."""

import hashlib
import itertools
import random
import re
import select
import socket
from collections.abc import Iterable, Iterator

from large_store import BODY, BUCKET, key_of
from s3_client import Client

CLIENTS = 64
CONTENT_LENGTH = re.compile(rb"\r\ncontent-length: (\d+)", re.IGNORECASE)


def signed(port: int, method: str, key: str, query: dict[str, str] | None = None) -> bytes:
    body = BODY if method == "PUT" else b""
    target, headers = Client(port).sign(
        method, f"/{BUCKET}/{key}", query or {}, {}, hashlib.sha256(body).hexdigest()
    )
    lines = [f"{method} {target} HTTP/1.1", f"content-length: {len(body)}"]
    lines += [f"{name}: {value}" for name, value in headers.items()]
    return "\r\n".join([*lines, "", ""]).encode() + body


def is_whole(answer: bytearray, has_body: bool) -> bool:
    head_end = answer.find(b"\r\n\r\n")
    if head_end < 0:
        return False
    length = CONTENT_LENGTH.search(answer, 0, head_end) if has_body else None
    return len(answer) == head_end + 4 + (int(length[1]) if length else 0)


def send_all(port: int, requests: list[bytes]) -> None:
    """`hamster bench` cannot do this: it writes and deletes its keys in order."""
    waiting = iter(requests)
    busy: dict[int, tuple[socket.socket, bytes, bytearray]] = {}

    def send(request: bytes, connection: socket.socket | None = None) -> None:
        if connection is None:
            connection = socket.create_connection(("127.0.0.1", port))
            poll.register(connection, select.EPOLLIN)
        connection.sendall(request)
        busy[connection.fileno()] = (connection, request, bytearray())

    with select.epoll() as poll:
        for request in itertools.islice(waiting, CLIENTS):
            send(request)
        while busy:
            for number, _ in poll.poll():
                connection, request, answer = busy[number]
                piece = connection.recv(1 << 16)
                if not piece:
                    raise RuntimeError("the node has closed a connection")
                answer += piece
                if not is_whole(answer, has_body=not request.startswith(b"HEAD")):
                    continue
                del busy[number]
                if answer.startswith(b"HTTP/1.1 503"):  # SlowDown
                    connection.close()
                    send(request)
                elif not answer.startswith(b"HTTP/1.1 2"):
                    raise RuntimeError(answer.decode(errors="replace"))
                elif request := next(waiting, b""):
                    send(request, connection)
                else:
                    connection.close()


def loads(port: int, objects: int, count: int) -> Iterator[tuple[str, list[bytes]]]:
    """Reads take the even keys and writes the odd ones, so that a store can be measured again."""

    def keys(parity: int, so_many: int = count) -> Iterable[str]:
        return map(key_of, random.sample(range(parity, objects, 2), so_many))

    def each(method: str, these: Iterable[str]) -> list[bytes]:
        return [signed(port, method, key) for key in these]

    run = random.randbytes(2).hex()
    yield "GET", each("GET", keys(0))
    yield "HEAD", each("HEAD", keys(0))
    pages = [{"list-type": "2", "start-after": key} for key in keys(0, count // 50)]
    yield "list 1,000 keys", [signed(port, "GET", "", query) for query in pages]
    yield "PUT, keys in order", each("PUT", (f"{run}/{number:010}" for number in range(count)))
    yield "PUT, keys anywhere", each("PUT", (key + run for key in keys(1)))
    yield "DELETE", each("DELETE", keys(1))
