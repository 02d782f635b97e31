"""Lets Python programs find names that no resolver here knows: all of them are this machine."""

import socket

resolve = socket.getaddrinfo


def resolve_here(_host, *args, **kwargs):
    """Takes the place of socket.getaddrinfo."""
    return resolve("127.0.0.1", *args, **kwargs)
