"""Lets Python programs find names that no resolver here knows: all of them are this machine.

usage: python names.py PROGRAM ARGUMENT...
"""

import runpy
import socket
import sys

resolve = socket.getaddrinfo


def resolve_here(_host, *args, **kwargs):
    return resolve("127.0.0.1", *args, **kwargs)


if __name__ == "__main__":
    socket.getaddrinfo = resolve_here
    del sys.argv[0]
    runpy.run_path(sys.argv[0], run_name="__main__")
