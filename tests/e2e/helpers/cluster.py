"""A cluster of real hamster processes on loopback, for tests.

Every node has its own directory, log and ports below one home directory, and only processes that
were started here are signalled. Not thread-safe, except for `Node.client()`.
"""
import os

from hamster_process import BINARY, CLI_LIMIT_S, LIMIT_S, Node, environment, hamster, wait_for  # noqa: F401


def all_there(node, stored):
    """Every body of {path: body} reads back equal through the node."""
    client = node.client(30)
    for path, body in stored.items():
        status, _, got = client.request("GET", path)
        assert (status, got) == (200, body), (node.name, path, status, got[:200])


def counts_of(node):
    """What survives how many more failures, once the leader knows it."""

    def known():
        told = ((node.status() or {}).get("cluster") or {}).get("durability") or {}
        return told if "nodes" in told else None

    return wait_for("the counts of what survives", known)


class Cluster:
    """n1 founds it, the others join. Use as a context manager: it begins once the layout has all
    nodes."""

    node_type = Node

    def __init__(self, home, size=3, binary=BINARY):
        self.binary = binary     # of new nodes
        self.flags = []          # the same
        self.home = str(home)
        os.makedirs(self.home, exist_ok=True)
        self.nodes = []
        self.made = 0
        self.size = size

    def __enter__(self):
        return self.start()

    def start(self):
        try:
            self.found()
            while len(self.nodes) < self.size:
                self.grow()
            self.wait_voters({1: 1, 2: 2, 3: 3, 4: 3}.get(self.size, 5))
            if self.size > 1:
                self.wait_placed()
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        for node in self.nodes:
            node.close()

    def new_node(self, name=None):
        self.made += 1  # names of nodes that have left are not used again
        node = self.node_type(self.home, name or f"n{self.made}")
        node.binary, node.flags = self.binary, list(self.flags)
        self.nodes.append(node)
        return node

    def found(self):
        return self.new_node().init().start()

    def grow(self, *extra):
        node = self.new_node()
        return node.start(*extra, token=self.any().token())

    def node(self, name):
        return next(n for n in self.nodes if n.name == name)

    def running(self):
        return [n for n in self.nodes if n.is_running() and not n.stopped]

    def any(self):
        return self.running()[0]

    def members(self, of=None):
        return wait_for("a status of the cluster", (of or self.any()).members)

    def leader(self, of=None):
        """The node that leads, as `of` or a running node is told by it."""
        return self.node(next(m["node"] for m in self.members(of).values() if m["leader"]))

    def followers(self):
        leader = self.leader()
        return [n for n in self.running() if n is not leader]

    def wait_voters(self, count, lag=0, limit_s=LIMIT_S, of=None, every_s=None):
        """Until so many voters are up and at most `lag` entries behind."""
        def enough():
            members = (of or self.any()).members()
            fit = [m for m in (members or {}).values()
                   if m["role"] in ("leader", "voter") and m["state"] == "up" and m["lag"] <= lag]
            return members if len(fit) == count else None
        return wait_for(f"{count} voters that are up and caught up", enough, limit_s, every_s)

    def layout(self, of=None):
        """What the leader says of the layout; None while there is no leader."""
        status = (of or self.any()).status()
        return ((status or {}).get("cluster") or {}).get("layout")

    def wait_placed(self):
        """Until every node has slots, and none moves. The layout follows the voters a moment later:
        three nodes may still have that of two, which takes no write while one of these is down."""
        told = {}
        def placed():
            told.update((self.any().status() or {}).get("cluster") or {})
            layout, members = told.get("layout"), told.get("members")
            return (layout and members and layout["slots_moving"] == 0
                    and all(m["slots"] for m in members))
        wait_for(lambda: f"slots on all nodes: {told}", placed)

    def wait_profile(self, profile, limit_s=LIMIT_S):
        """Until new bodies get this profile, and every shard is where the layout has it."""
        told = {}
        def there():
            told.update(self.layout() or {})
            return told.get("profile") == profile and told.get("slots_moving") == 0
        wait_for(lambda: f"the layout of {profile}: {told}", there, limit_s)

    def wait_redundant(self, limit_s=LIMIT_S, every_s=None):
        """Until every node is up and status says that no shard is missing, moving or damaged."""
        told = {}
        def whole():
            status = self.any().status() or {}
            told.update(status.get("cluster") or {})
            layout, members = told.get("layout"), told.get("members")
            return (layout and members and layout["slots_moving"] == 0 and not layout["degraded"]
                    and all(m["state"] in ("up", "drained") and is_whole(m["repair"])
                            for m in members))
        wait_for(lambda: f"redundancy: {told}", whole, limit_s, every_s)

    def forget(self, node):
        """Of a node that left: no test asks it any more."""
        self.nodes.remove(node)


def is_whole(repair):
    return repair is not None and not any(repair[kind]["shards"] for kind in ("missing", "moving", "damaged"))
