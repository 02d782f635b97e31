"""Starts nodes that form a cluster from one list of peers."""

SECRET = "the-secret-of-these-nodes"


def address(node):
    return f"{node.name}.localhost:{node.listen_port}"


def start(node, peers, *more, secret=SECRET):
    node.prefix = ["env", f"HAMSTER_JOIN_SECRET={secret}"]
    listed = ",".join(address(peer) for peer in peers)
    return node.start("-init", "-peers", listed, "-listen", node.listen, *more, wait=False)


def start_by_name(node, peers, *more, **secret):
    return start(node, peers, "-advertise", address(node), *more, **secret)
