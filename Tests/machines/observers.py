"""Observes the service from outside the cluster, without relying on what Lockstep reports."""
import itertools
import socket
import subprocess
import threading
import time
import uuid

from checks import expect, wait_for
from machine import MANAGEMENT

SERVICE_ADDRESS = "10.0.0.10"


def request(path="/", method="GET", host=SERVICE_ADDRESS):
    """Returns the body of a successful HTTP response, or None."""
    result = subprocess.run(["curl", "-sf", "-m", "3", "--noproxy", "*", "-X", method, host + path], capture_output=True, text=True)
    return None if result.returncode else result.stdout


def web_server_answers():
    return "Apache" in (request() or "")


class AddressObserver:
    """Asks ten times a second which machines have the service address.

    Linux answers ARP requests on any interface, so a machine whose cable is pulled still answers on the management link.
    """

    def __init__(self, network):
        # The name of the machine that answered last, and the times at which two machines answered the same request.
        self.holder, self.conflicts = None, []
        self._names = {network.mac(name, MANAGEMENT): name for name in network.hosts}
        self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
        self._socket.bind((network.bridge(MANAGEMENT), 0x0806))
        self._answers = {}
        for work in (self._ask, self._listen):
            threading.Thread(target=work, daemon=True).start()

    def _ask(self):
        interface, protocol, _, _, mac = self._socket.getsockname()
        # The sender's address identifies the request.
        for number in itertools.cycle(range(150, 250)):
            self._answers.pop(number, None)
            request = bytes.fromhex("0001 0800 06 04 0001") + mac + bytes([10, 0, 9, number]) + bytes(6) + socket.inet_aton(SERVICE_ADDRESS)
            self._socket.sendto(request, (interface, protocol, 0, 0, b"\xff" * 6))
            time.sleep(0.1)

    def _listen(self):
        while True:
            packet = self._socket.recv(100)
            if packet[7] == 2 and packet[14:18] == socket.inet_aton(SERVICE_ADDRESS):
                self.holder = self._names[packet[8:14].hex(":")]
                if self._answers.setdefault(packet[27], self.holder) != self.holder:
                    self.conflicts.append(time.strftime("%T"))


class Writer:
    """Appends records to a file on a machine, and adds each acknowledged record to a set on the host."""

    def __init__(self, machine, path, acknowledged):
        self._name, self._count = machine.name, 0
        command = f"./write-records {path} {machine.name}-{uuid.uuid4().hex[:8]}"
        self._process = subprocess.Popen([*machine.ssh(), command], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self._reader = threading.Thread(target=self._read, args=[acknowledged], daemon=True)
        self._reader.start()
        self.wait_for_progress()

    def wait_for_progress(self):
        goal = self._count + 20
        wait_for(f"writes on {self._name}", lambda: self._count >= goal or not self._reader.is_alive())
        expect(self._count >= goal, f"the writer on {self._name} has failed")

    def stop(self):
        self._process.stdin.close()
        wait_for(f"the writer on {self._name} to stop", lambda: not self._reader.is_alive())

    def _read(self, acknowledged):
        for line in self._process.stdout:
            acknowledged.add(line.strip())
            self._count += 1
