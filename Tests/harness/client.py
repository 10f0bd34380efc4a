"""A client of a web or database server that measures outages as a user of the service sees them.

It runs as a program in the client's network namespace, and prints the time and the result of each request:
client.py ADDRESS PORT PROTOCOL INTERVAL TIMEOUT
"""
import http.client
import socket
import struct
import sys
import threading
import time

# The default for the seconds between two requests, which is the resolution of a measurement.
INTERVAL = 0.02
# A connection attempt to a silent host is given up early. TCP would repeat it only after a second, and so lengthen the outage.
CONNECT_TIMEOUT = 0.1


class Client:
    """Sends requests continuously from `node`, which is a `Node` of the harness. A database must admit the user "client" without a password.

    With a `timeout`, no step of a request may take longer than that many seconds, so that very short outages can be measured.
    """

    def __init__(self, node, address, port=80, protocol="http", interval=INTERVAL, timeout=0):
        self._successes, self._since, self._outages, self._failing_since = [], 0, [], None
        self._process = node.spawn([sys.executable, "-I", "-S", "-u", __file__, address, str(port), protocol, str(interval), str(timeout)])
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self._process.stdout:
            began, is_served = map(float, line.split())
            if is_served:
                self._successes.append(began)
                if self._failing_since:
                    self._outages.append((self._failing_since, began))
            self._failing_since = None if is_served else self._failing_since or began

    def stop(self):
        self._process.kill()

    def is_served(self):
        """Returns whether the latest request has succeeded."""
        return bool(self._successes) and not self._failing_since

    def outages(self):
        """Returns the begin and the end, on the monotonic clock, of each series of failed requests. One that still lasts ends now."""
        return self._outages + ([(since, time.monotonic())] if (since := self._failing_since) else [])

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


def _ask_http(connection, _):
    connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
    response = http.client.HTTPResponse(connection)
    response.begin()
    response.read()
    return response.status == 200


def _ask_mysql(connection, stream):
    """Logs in with the 4.1 protocol, and logs out."""
    def is_error():
        return stream.read(int.from_bytes(stream.read(4)[:3], "little"))[:1] in (b"", b"\xff")

    if is_error():
        return False
    login = struct.pack("<IIB23x", 0x8200, 1 << 16, 8) + b"client\0\0"
    connection.sendall(struct.pack("<I", len(login) | 1 << 24) + login)
    if is_error():
        return False
    connection.sendall(b"\1\0\0\0\1")
    return True


def _ask_postgresql(connection, stream):
    """Logs in, waits until the server is ready for a query, and logs out."""
    login = b"\0\3\0\0user\0client\0database\0postgres\0\0"
    connection.sendall(struct.pack(">I", len(login) + 4) + login)
    while (kind := stream.read(1)) not in (b"", b"E"):
        stream.read(int.from_bytes(stream.read(4), "big") - 4)
        if kind == b"Z":
            connection.sendall(b"X\0\0\0\4")
            return True
    return False


def _is_served(address, port, protocol, timeout):
    try:
        with socket.create_connection((address, port), timeout or CONNECT_TIMEOUT) as connection, connection.makefile("rb") as stream:
            connection.settimeout(timeout or 1)
            return {"http": _ask_http, "mysql": _ask_mysql, "postgresql": _ask_postgresql}[protocol](connection, stream)
    except (OSError, ValueError, http.client.HTTPException):
        return False


if __name__ == "__main__":
    while True:
        print(f"{time.monotonic()} {int(_is_served(sys.argv[1], int(sys.argv[2]), sys.argv[3], float(sys.argv[5])))}")
        time.sleep(float(sys.argv[4]))
