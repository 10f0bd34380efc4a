"""Puts a workload through crashes, moves and power losses, and measures the harm of each from outside the cluster."""
import contextlib
import glob
import itertools
import os
import socket
import threading
import time

from harness import read_file, wait_until, write_file
from harness.lab import SERVICE_ADDRESS, eventually
from harness.sandbox import inside_network

# The seconds that a stack gets to restore the service, and a replica to catch up afterwards.
PATIENCE, CATCH_UP = 75, 30
# How long an event is watched at least. That covers a monitor interval, and the first retry.
OBSERVATION = 10
# Whether an asynchronous replica gets the writes of these last seconds before a fault is a matter of luck.
IN_FLIGHT = 0.5


class Writer:
    """Writes consecutive numbers through the service address. `acknowledged` has the time at which each was confirmed."""

    def __init__(self, node, database):
        self.acknowledged = {}
        threading.Thread(target=self._write, args=[node, database], daemon=True).start()

    def _write(self, node, database):
        for number in itertools.count():
            if node.spawn(["timeout", "2", "sh", "-c", f"exec {database.write}", "sh", str(number)], os.devnull).wait() == 0:
                self.acknowledged[number] = time.monotonic()
            time.sleep(0.1)

    def between(self, begin, end):
        return {number for number, moment in self.acknowledged.copy().items() if begin <= moment <= end}


class StopCounter:
    """Lists in `stopped` the host and the command name of each server whose processes have ended."""

    def __init__(self, hosts, servers):
        self.stopped = []
        threading.Thread(target=self._watch, args=[hosts, servers], daemon=True).start()

    def _watch(self, hosts, servers):
        seen, established = {}, set()
        while True:
            now = {(host.name, name): found for host in hosts for name, found in server_processes(host, servers).items()}
            # An agent also runs a server's program briefly, to check its version or configuration.
            lasting = {key for key, found in now.items() if found & seen.get(key, set())}
            self.stopped += established - lasting
            seen, established = now, lasting
            time.sleep(0.5)


def server_processes(host, servers):
    """Returns the start times and the IDs of the live processes with each of these command names."""
    found = {}
    for directory in glob.glob(f"/proc/{host.pid}/root/proc/[0-9]*"):
        head, _, rest = read_file(f"{directory}/stat").rpartition(") ")
        pid, _, name = head.partition(" (")
        # Some agents have the name of their server.
        if name in servers and (command := read_file(f"{directory}/cmdline")) and "/resource.d/" not in command:
            found.setdefault(name, set()).add((int(rest.split()[19]), int(pid)))
    return found


class Trial:
    def __init__(self, lab, workload):
        self._lab, self._workload, self._harm, self._excused = lab, workload, {}, set()
        self._stops = StopCounter(lab.hosts, workload.servers)
        self._writer = workload.database and Writer(lab.client_node, workload.database)

    def run(self):
        """Returns, for each event, the amount of each kind of harm."""
        workload = self._workload
        eventually(self._is_whole, "the workload to start", 180)
        for server in workload.servers:
            self._crash(f"crash of {server}", self._roles()[0], server)
        if workload.database:
            self._crash("crash of the replica", self._roles()[1], *workload.servers)
        with self._event("move", active := self._roles()[0]):
            active.sh(f"crm_standby --node {active.name} --update on")
            wait_until(PATIENCE, lambda: self._roles()[0] is not active and self._is_served(), 1)
            active.sh(f"crm_standby --node {active.name} --delete")
        for index, role in enumerate(("active", "standby")):
            self._cut_power(f"power loss of the {role} node", self._roles()[index])
        if workload.fragile:
            self._break(workload.fragile)
        return self._harm

    # Events.

    def _crash(self, name, host, server):
        with self._event(name, host, server):
            host.sh(f"kill -9 {min(server_processes(host, [server])[server])[1]}")

    def _cut_power(self, name, host):
        with self._event(name, host):
            host.waits_in_firmware = True
            host.power_off()
            wait_until(PATIENCE, lambda: host.is_powered and self._is_served(), 1)
            host.waits_in_firmware = False
            host.power_on()

    def _break(self, server):
        host = self._roles()[0]
        with self._event(f"lasting failure of {server}", host, server):
            write_file(f"{self._lab.shared}/broken", "")
            host.sh(f"pkill -KILL -x {server}")
            time.sleep(PATIENCE)
            os.unlink(f"{self._lab.shared}/broken")

    @contextlib.contextmanager
    def _event(self, name, host, server=None):
        """Measures the harm beyond the loss of that server, or of all servers on that host. Then repairs the pair."""
        time.sleep(2)  # The counter has to see the servers that have just started.
        self._stops.stopped.clear()
        for each in self._lab.hosts:
            each.bmc.commands.clear()
        print(f"{time.strftime('%T')} {name} on {host.name}", flush=True)
        begin = time.monotonic()
        yield
        time.sleep(OBSERVATION)
        wait_until(PATIENCE, self._is_served, 1)
        is_whole = wait_until(CATCH_UP if self._writer else 0, self._is_whole, 1)
        self._harm[name] = harm = {
            "nodes fenced": sum(each.bmc.commands.count("off") for each in self._lab.hosts),
            "healthy servers stopped": sum(where != host.name or server not in (None, what) for where, what in self._stops.stopped),
            "servers left down": len(self._silent_servers())}
        if not is_whole:
            self._repair()
        if self._writer:
            if name != "move":
                self._excused |= self._writer.between(begin - IN_FLIGHT, begin + IN_FLIGHT)
            expected = self._writer.between(0, time.monotonic()) - self._excused
            eventually(self._is_whole, "the replica to catch up")
            lost, holes = (expected - self._rows(each) for each in self._roles())
            harm |= {"writes lost": len(lost), "writes missing on the replica": len(holes - lost)}
            self._excused |= lost | holes
        print(harm, self._stops.stopped, flush=True)

    def _repair(self):
        for _ in range(4):
            self._lab.wait_until_online()
            active, standby = self._roles()
            for host in [standby] if self._is_served() else self._lab.hosts:
                host.sh(f"({self._workload.repair}) || true")
            active.sh("crm_resource --cleanup")
            if wait_until(CATCH_UP, self._is_whole, 1):
                return
        raise TimeoutError("the workload could not be repaired")

    # Observations.

    def _roles(self):
        """Returns the host that has the service address, and the other."""
        return sorted(self._lab.hosts, key=lambda host: f"-- {SERVICE_ADDRESS}\n" not in read_file(f"/proc/{host.pid}/net/fib_trie"))

    def _silent_servers(self):
        if self._writer:
            return [] if self._writer.between(time.monotonic() - 2, float("inf")) else list(self._workload.servers)
        silent = []
        for server, port in self._workload.servers.items():
            with inside_network(self._lab.network.namespace_path("client")), socket.socket() as connection:
                connection.settimeout(1)
                silent += [server] * bool(connection.connect_ex((SERVICE_ADDRESS, port)))
        return silent

    def _is_served(self):
        """Also requires that the cluster has nothing left to do."""
        host = next((host for host in self._roles() if host.is_up()), None)
        return host and not self._silent_servers() and host.run("crm_resource", "--wait", "--timeout=20s").returncode == 0

    def _is_whole(self):
        """Returns whether the service works, and both nodes could take it over."""
        if not self._is_served():
            return False
        status = self._roles()[0].status()
        obstacles = ("resource[@active='false']", "resource_history[@fail-count='1000000']", "attribute[@value='-INFINITY']")
        if any(status.findall(f".//{each}") for each in obstacles) or len(status.findall("nodes/node[@online='true']")) < 2:
            return False
        latest = self._writer and max(self._writer.between(0, float("inf")))
        return not self._writer or wait_until(1, lambda: latest in self._rows(self._roles()[1]), 0.5)

    def _rows(self, host):
        return {int(word) for word in host.run("sh", "-c", self._workload.database.read, limit=10).stdout.split() if word.isdigit()}
