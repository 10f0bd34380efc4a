"""Tracks the memory usage of the daemons over their lifetimes."""
import re
import threading
import time

# After this many seconds, a daemon has read its configuration and joined the cluster.
SETTLED = 15


class Memory:
    """Samples of the resident memory of each daemon, in KiB."""

    def __init__(self, machines):
        self.machines = machines
        # {(node, start): [(age, KiB), …]}
        self.lives = {}
        threading.Thread(target=self._sample, daemon=True).start()

    def _sample(self):
        while True:
            for machine in self.machines:
                size = resident(machine.pid())
                if size:
                    age = time.monotonic() - machine.started
                    self.lives.setdefault((machine.name, machine.started), []).append((age, size))
            time.sleep(2)

    def most(self):
        """Returns the peak usage of any daemon."""
        return max((size for life in list(self.lives.values()) for _, size in life), default=0)

    def growth(self):
        """Returns the largest growth of any daemon after startup, in KiB, and that daemon's age."""
        grown = [(0, 0.0)]
        for life in list(self.lives.values()):
            settled = [sample for sample in life if sample[0] >= SETTLED]
            if settled:
                grown.append((settled[-1][1] - settled[0][1], settled[-1][0]))
        return max(grown)


def resident(pid):
    """Returns the resident memory of a process in KiB, or 0 if it does not exist."""
    try:
        with open(f"/proc/{pid}/status", encoding="ascii", errors="replace") as status:
            found = re.search(r"VmRSS:\s+(\d+)", status.read())
            return int(found[1]) if found else 0
    except (OSError, ProcessLookupError):
        return 0
