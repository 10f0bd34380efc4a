"""Measures whether the host was too busy for a timeout to mean anything."""
import threading
import time

# Above this CPU pressure (the share of time in which some process waited for a CPU), a timeout proves nothing.
OVERLOADED = 0.5


class HostLoad:
    """Tracks CPU pressure, and the periods in which a node got no CPU time."""

    def __init__(self, directory):
        self.late = f"{directory}/late.log"
        # (time, total seconds since boot in which some process waited for a CPU)
        self.samples = []
        threading.Thread(target=self._sample, daemon=True).start()

    def _sample(self):
        while True:
            try:
                with open("/proc/pressure/cpu", encoding="ascii") as pressure:
                    self.samples.append((time.monotonic(), int(pressure.readline().rpartition("=")[2]) / 1e6))
            except OSError:  # The kernel has no pressure stall information, so only the heartbeats are available.
                return
            time.sleep(1)

    def standstills(self):
        """Returns (node, begin, end) for each period in which a node's heartbeat did not run, including injected freezes."""
        try:
            with open(self.late, encoding="ascii") as lines:
                return [(node, float(begin), float(end)) for begin, end, node in map(str.split, lines)]
        except FileNotFoundError:
            return []

    def cpu_pressure(self, begin, end):
        """Returns the share of the period in which some process waited for a CPU."""
        inside = [sample for sample in self.samples if begin - 1 <= sample[0] <= end + 1]
        if len(inside) < 2:
            return 0.0
        (first, before), (last, after) = inside[0], inside[-1]
        return (after - before) / (last - first)
