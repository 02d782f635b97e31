"""Reads the alerts that a receiver (webhook_receiver.py) has taken in the format `json`."""

from hamster_process import wait_for
from webhook_receiver import LIMIT_S


def messages(receiver, kind):
    return [request.json for request in list(receiver.taken) if request.json["kind"] == kind]


def told(receiver, event, *names):
    """The items of all messages that report this event for an alarm with one of these names."""
    items = (item for message in messages(receiver, "alarms") for item in message["alarms"])
    return [item for item in items if item["event"] == event and item["name"] in names]


def hears(receiver, event, *names):
    """Waits for the first such item."""
    return wait_for(
        lambda: f"{event} of {names}, among {[one.body for one in receiver.taken]}",
        lambda: told(receiver, event, *names),
        LIMIT_S,
    )[0]
