"""Collects violated guarantees, and notes which of them an overloaded host could explain."""
import threading
import time
from dataclasses import dataclass

from host_load import OVERLOADED


@dataclass
class Violation:
    """`doubt` explains why the host rather than the cluster may be at fault, or is None."""
    moment: float
    text: str
    doubt: str | None


class ViolationLog:
    """Thread-safe."""

    def __init__(self, host_load):
        self.host_load = host_load
        self.entries = []
        self.lock = threading.Lock()

    def add(self, text, moment=None, is_timing=False, since=30):
        """Records a violation. With `is_timing`, it is in doubt if the host was overloaded during the last `since` seconds."""
        moment = moment or time.monotonic()
        doubt = None
        if is_timing:
            cpu_pressure = self.host_load.cpu_pressure(moment - since, moment)
            if cpu_pressure > OVERLOADED:
                doubt = f"processes waited for a CPU {cpu_pressure:.0%} of the time"
        with self.lock:
            self.entries.append(Violation(moment, text, doubt))
