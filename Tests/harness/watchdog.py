"""A simulated hardware watchdog, which keeps running whatever happens to its machine's processes."""
import os
import select
import threading
import time

# A byte above this value sets the timeout to the difference, in seconds; see watchdog-driver.c.
SET_TIMEOUT = 128


class Watchdog:
    """The device is a FIFO at `path`. A "V" disarms it, and any other byte is a ping.

    `reset` is called once the container `node` has not pinged for `timeout` seconds. Powering the node off also disarms the watchdog.
    """

    def __init__(self, node, path, timeout, reset):
        self._node, self._timeout, self._reset = node, timeout, reset
        os.makedirs(os.path.dirname(path), exist_ok=True)
        os.mkfifo(path)
        threading.Thread(target=self._run, args=[os.open(path, os.O_RDWR)], daemon=True).start()

    def _run(self, device):
        boot = deadline = None
        while True:
            if select.select([device], [], [], deadline and max(0, deadline - time.monotonic()))[0]:
                for byte in os.read(device, 4096):
                    if byte > SET_TIMEOUT:
                        self._timeout = byte - SET_TIMEOUT
                    boot, deadline = self._node.pid, None if byte == ord("V") else time.monotonic() + self._timeout
            else:
                deadline = None
                if boot and boot == self._node.pid:
                    self._reset()
