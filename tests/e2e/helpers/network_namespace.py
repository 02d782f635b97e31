"""A network of a test's own, from which nothing leads out. Needs root."""

import ctypes
import os
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

CLONE_NEWNET = 0x40000000


class NetworkNamespace:
    def __init__(self):
        # It ends with its input, so also when the test is killed.
        self.keeper = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,  # Ctrl-C leaves it for those who clean up
        )
        assert self.keeper.stdout.readline() == b"up\n"
        self.pid = self.keeper.pid
        self.enter = ["nsenter", f"--target={self.pid}", "--net"]  # before a command

    def ip(self, *lines):
        command = [*self.enter, "ip", "-batch", "-"]
        subprocess.run(command, input="\n".join(lines), text=True, check=True)

    def connect(self, address, timeout=None, _source=None):
        """As socket.create_connection(), from within."""
        return self.within(lambda: socket.create_connection(address, timeout))

    def within(self, work):
        """The sockets and threads that `work` makes are in this network."""

        def entered():  # only this thread changes its network
            with open(f"/proc/{self.pid}/ns/net") as network:
                if ctypes.CDLL(None, use_errno=True).setns(network.fileno(), CLONE_NEWNET) != 0:
                    raise RuntimeError("setns: " + os.strerror(ctypes.get_errno()))
            return work()

        with ThreadPoolExecutor(1) as thread:
            return thread.submit(entered).result()

    def close(self):
        self.keeper.communicate()
