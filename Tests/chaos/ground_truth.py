"""What really happened, recorded outside the nodes: the agents' marker files and log. It also holds the switches that make agents fail."""
import contextlib
import os
import re


class GroundTruth:
    """The directory that `programs/ground_truth.h` describes."""

    def __init__(self, directory):
        self.directory = directory
        for name in ("active", "ghost", "fenced", "control"):
            os.makedirs(f"{directory}/{name}")
        open(f"{directory}/agents.log", "wb").close()

    def active(self):
        """Returns where each resource is running: {resource: {node, …}}."""
        services = {}
        for mark in os.listdir(f"{self.directory}/active"):
            service, node = mark.rsplit("@", 1)
            services.setdefault(service, set()).add(node)
        return services

    def active_on(self, node):
        return sorted(service for service, nodes in self.active().items() if node in nodes)

    def lose_power(self, node):
        """Marks the node's resources as dead, although the cluster cannot know that yet."""
        for service in self.active_on(node):
            with contextlib.suppress(FileNotFoundError):  # The node was fenced at this very moment.
                os.rename(f"{self.directory}/active/{service}@{node}", f"{self.directory}/ghost/{service}@{node}")

    def boot(self, node):
        """Records that the node is booting, so none of its resources can still be running."""
        self.take_fenced(node)
        for mark in os.listdir(f"{self.directory}/ghost"):
            if mark.endswith(f"@{node}"):
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(f"{self.directory}/ghost/{mark}")

    def take_fenced(self, node):
        """Returns whether the node was fenced since the last call."""
        try:
            os.unlink(f"{self.directory}/fenced/{node}")
            return True
        except FileNotFoundError:
            return False

    def set(self, control, value=1):
        with open(f"{self.directory}/control/{control}", "w", encoding="ascii") as file:
            file.write(str(value))

    def unset(self, control):
        with contextlib.suppress(FileNotFoundError):
            os.unlink(f"{self.directory}/control/{control}")

    def unset_all(self):
        for control in os.listdir(f"{self.directory}/control"):
            self.unset(control)

    def log(self, since=0.0):
        """Yields the agents' log as (time, text)."""
        with open(f"{self.directory}/agents.log", encoding="utf-8", errors="replace") as lines:
            for line in lines:
                moment, _, text = line.rstrip("\n").partition(" ")
                if float(moment) >= since:
                    yield float(moment), text

    def fencings(self, since=0.0, state="begins"):
        """Yields (time, target, fencer) for each fencing action that reached the state `begins`, `done` or `failed`."""
        for moment, text in self.log(since):
            found = re.match(rf"FENCE {state} (\w+) by (\w+)", text)
            if found:
                yield moment, found[1], found[2]
