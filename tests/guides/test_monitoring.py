import pytest
from alert_checks import hears, messages
from webhook_receiver import Receiver

from . import first_pages

pytestmark = pytest.mark.full


@pytest.mark.long
def test_monitoring(page, server):
    with server.network.within(Receiver) as alerts, server.network.within(Receiver) as beats:
        first_pages.add_destinations(server, page, alerts, beats)
        assert len(messages(alerts, "test")) == 1 and beats.taken

        server.follow(page["photos 1s"])
        assert hears(alerts, "began", "write_overdue")["action"]
        server.follow(page["photos off"])
        hears(alerts, "ended", "write_overdue")
        server.run("hamster status -check")
