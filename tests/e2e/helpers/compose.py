"""A folder with a Compose file on the machine of guides/engine.py."""

import shlex

from node_faults import FAULT


class Project:
    def __init__(self, engine, name):
        self.engine, self.folder = engine, f"/root/{name}"
        engine.run(f"mkdir {shlex.quote(self.folder)}")

    def write(self, name, text):
        self.engine.write(f"{self.folder}/{name}", text)

    def edit(self, name, old, new):
        text = self.engine.read(f"{self.folder}/{name}")
        assert old in text
        self.write(name, text.replace(old, new))

    def run(self, text, **more):
        return self.engine.run(f"cd {shlex.quote(self.folder)}\n{text}", **more)

    def compose(self, words, **more):
        return self.run(f"docker compose --progress quiet {words}", **more)

    def up(self, *services):
        self.compose(f"up -d --wait --pull never {' '.join(services)}")

    def containers(self, *services):
        return self.compose(f"ps -aq {' '.join(services)}").split()

    def inspect(self, service):
        return self.engine.inspect(*self.containers(service))

    def log(self, *services):
        return "".join(map(self.engine.log, self.containers(*services)))

    def execute(self, service, *words):
        return self.engine.attempt("podman", "exec", *self.containers(service), *words)

    def stop(self, *services, code=0):
        """Each must end by itself: Podman reports 137 for one that it had to kill."""
        self.compose(f"stop {' '.join(services)}")
        for container in self.containers(*services):
            log = self.engine.log(container)
            assert self.engine.inspect(container)["State"]["ExitCode"] == code, log
            assert not FAULT.findall(log)

    def down(self, *services):
        self.stop(*services)
        self.compose(f"rm -f {' '.join(services)}" if services else "down")

    def close(self):
        """Makes room for the next project on the same machine."""
        self.run("test ! -e compose.yaml || { docker compose logs; docker compose down -v -t 0; }")
