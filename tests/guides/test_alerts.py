import contextlib
import email
import socketserver
import threading

import pytest
from alert_checks import messages
from hamster_process import wait_for
from webhook_receiver import LIMIT_S, Receiver

from . import first_pages

pytestmark = pytest.mark.full


class SmtpSession(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 ready\r\n")
        while (line := self.rfile.readline()) and line != b"QUIT\r\n":
            if line == b"DATA\r\n":
                self.wfile.write(b"354 go on\r\n")
                lines = []
                while (line := self.rfile.readline()) not in (b".\r\n", b""):
                    lines.append(line)
                self.server.mails.append(email.message_from_bytes(b"".join(lines)))
            self.wfile.write(b"250 ok\r\n")
        self.wfile.write(b"221 bye\r\n")


@contextlib.contextmanager
def mail_server(machine):
    """On the machine's loopback, without TLS and accounts. Yields its URL and its mails."""
    address = "127.0.0.1", 0
    with machine.network.within(lambda: socketserver.TCPServer(address, SmtpSession)) as smtp:
        smtp.mails = []
        threading.Thread(target=smtp.serve_forever, daemon=True).start()
        try:
            yield f"smtp://127.0.0.1:{smtp.server_address[1]}", smtp.mails
        finally:
            smtp.shutdown()


@pytest.mark.long
def test_alerts(page, server):
    with server.network.within(Receiver) as alerts, server.network.within(Receiver) as beats:
        first_pages.add_destinations(server, page, alerts, beats)
        server.follow(page["bucket expect"], page["alert list"], page["alert remove"])
        assert [len(messages(alerts, kind)) for kind in ("test", "change")] == [2, 1]
        server.run("hamster alert remove pulse")

    with mail_server(server) as (url, mails):
        server.write("/usr/local/bin/hamster-mail", page["#!/bin/sh"])
        server.write("/etc/hamster/mail.curlrc", page["url ="], {"smtps://mail.example.com": url})
        server.follow(page["HAMSTER_ALERT="], page["alert test node"])
        assert (mails[0]["To"], mails[0]["Subject"]) == ("you@example.com", "Hamster n1: test")

        server.run("hamster bucket expect photos 1s")
        wait_for("the mail of the alarm", lambda: len(mails) > 1, LIMIT_S)
        assert "WARNING" in mails[1]["Subject"] and "What to do: " in mails[1].get_payload()
