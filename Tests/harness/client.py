"""An HTTP client that measures outages as a user of the service sees them.

It runs as a program in the client's network namespace, and prints the time of each successful request: client.py ADDRESS PORT
"""
import http.client
import sys
import threading
import time

# The seconds between two requests, which is the resolution of a measurement.
INTERVAL = 0.02
# A connection attempt to a silent host is given up early. TCP would repeat it only after a second, and so lengthen the outage.
CONNECT_TIMEOUT = 0.1


class Client:
    """Requests a page continuously from `node`, which is a `Node` of the harness."""

    def __init__(self, node, address, port=80):
        self._successes, self._since = [], 0
        self._process = node.spawn([sys.executable, "-I", "-S", "-u", __file__, address, str(port)])
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self._process.stdout:
            self._successes.append(float(line))

    def wait_for_service(self, seconds=120):
        """Returns once a request that began after this call has succeeded."""
        begin = time.monotonic()
        while not self._successes or self._successes[-1] < begin:
            assert self._process.poll() is None, "the client has exited"
            assert time.monotonic() < begin + seconds, f"the service did not answer within {seconds} s"
            time.sleep(INTERVAL)

    def start_measuring(self):
        """Waits for the service, and forgets earlier outages."""
        self.wait_for_service()
        self._since = len(self._successes) - 1

    def outage(self):
        """Waits for the service, and returns the longest time in seconds between two successful requests since `start_measuring`."""
        self.wait_for_service()
        times = self._successes[self._since:]
        return max((later - earlier for earlier, later in zip(times, times[1:])), default=0)


def _is_served(address, port):
    connection = http.client.HTTPConnection(address, port, timeout=CONNECT_TIMEOUT)
    try:
        connection.connect()
        connection.sock.settimeout(1)
        connection.request("GET", "/")
        response = connection.getresponse()
        response.read()
        return response.status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


if __name__ == "__main__":
    while True:
        began = time.monotonic()
        if _is_served(sys.argv[1], int(sys.argv[2])):
            print(began)
        time.sleep(INTERVAL)
