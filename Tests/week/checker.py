"""Watches what really runs on the hosts, records violations, and repairs what the cluster has left broken, as an administrator would."""
import threading
import time
from dataclasses import dataclass

from week.pair import Snapshot, run_as_administrator

# A service has settled when it has been healthy for this many seconds.
SETTLED = 1.5
# No cluster can keep a command from starting a second copy of a service that has just moved. It has this many seconds to stop one of them.
SECOND_COPY = 20
# The run is abandoned if a service is still broken after this many repairs in a row.
REPAIRS = 5
FENCED, TWICE, STOPPED, STUCK, WRONG = "fenced", "running twice", "left stopped", "cannot move", "wrong result"


class Abandoned(Exception):
    pass


@dataclass
class Violation:
    """It began at `since` and was established at `moment`. `service` is None if it concerns a node."""
    kind: str
    service: object
    text: str
    since: float
    moment: float


@dataclass
class _Watch:
    host: object = None
    healthy_since: float = None
    # When the service last was settled, worked on or repaired.
    excused_at: float = 0
    twice_since: float = None
    twice_limit: float = 0
    repairs: int = 0
    is_settled: bool = False
    is_worked_on: bool = False
    started_by_hand_until: float = 0


class Checker:
    """`patience` is the number of seconds after which a broken service counts as left that way, and is repaired."""

    def __init__(self, pair, patience, log):
        self.violations, self.patience, self.is_repairing = [], patience, True
        # The number of second copies that a command started, and that were gone in time.
        self.brief_second_copies = 0
        # The host on which all services must run, and the one that is being rebooted on purpose.
        self.required_host = self.rebooting = None
        self._pair, self._log, self._failure, self._is_stopped = pair, log, None, False
        self._watches = {service: _Watch(excused_at=time.monotonic()) for service in pair.clients}
        self._boots = {host: host.pid for host in pair.hosts}
        for host in pair.hosts:
            host.bmc.on_command = lambda command, host=host: self._on_power_command(host, command)
        threading.Thread(target=self._run, daemon=True).start()

    def stop(self):
        self._is_stopped = True

    def abandon(self, reason):
        self._failure = self._failure or reason

    def add(self, kind, service, text, since=None):
        self.violations.append(Violation(kind, service, text, since or time.monotonic(), time.monotonic()))
        self._log(f"VIOLATION: {text}")

    def host_of(self, service):
        """Returns the host on which the service was last seen healthy."""
        return self._watches[service].host

    def set_worked_on(self, services, is_worked_on, starts=False):
        """A service may be down while a command works on it. `starts` says that the command may start it."""
        for watch in map(self._watches.get, services):
            watch.is_worked_on, watch.healthy_since, watch.is_settled = is_worked_on, None, False
            if starts:
                # A server listens a while after the command that started it has returned.
                watch.started_by_hand_until = float("inf") if is_worked_on else time.monotonic() + 5

    def wait_until_settled(self, services):
        while not self._failure:
            if all(self._watches[service].is_settled for service in services):
                return
            time.sleep(0.1)
        raise Abandoned(self._failure)

    def _on_power_command(self, host, command):
        if command == "off":
            self.add(FENCED, None, f"{host.name} was fenced")

    def _run(self):
        try:
            while not self._is_stopped:
                self._check_boots()
                # A service that moves between two snapshots must not seem to be on both hosts, so the first host is looked at twice.
                snapshots = [Snapshot(host) for host in (*self._pair.hosts, self._pair.hosts[0])]
                for service, watch in self._watches.items():
                    self._check_copies(service, watch, snapshots)
                    self._check_health(service, watch, snapshots[:2])
                time.sleep(0.2)
        finally:
            self.abandon("the checker has stopped")

    def _check_boots(self):
        for host, pid in self._boots.items():
            if pid and host.pid != pid and host is not self.rebooting and host.bmc.commands[-1:] != ["off"]:
                self.add(FENCED, None, f"{host.name} has reset itself")
            self._boots[host] = host.pid

    def _check_copies(self, service, watch, snapshots):
        now, listens = time.monotonic(), all(each.listens(service) for each in snapshots)
        if not listens and not all(each.has_address(service) for each in snapshots):
            if watch.twice_since and watch.twice_limit != float("inf"):
                self.brief_second_copies += 1
                self._log(f"the second copy of {service.name} is gone after {now - watch.twice_since:.1f} s")
            watch.twice_since = None
            return
        if not watch.twice_since:
            watch.twice_since, watch.twice_limit = now, SECOND_COPY if listens and now < watch.started_by_hand_until else 0
        if now >= watch.twice_since + watch.twice_limit:
            text = f"{service.name} runs on both hosts" if listens else f"the address of {service.name} is on both hosts"
            self.add(TWICE, service, text + f", {SECOND_COPY} s after a command started it" * bool(watch.twice_limit), watch.twice_since)
            watch.twice_limit = float("inf")

    def _check_health(self, service, watch, snapshots):
        now, seen = time.monotonic(), dict(zip(self._pair.hosts, snapshots))
        hosts = [host for host, snapshot in seen.items() if snapshot.listens(service) or snapshot.has_address(service)]
        works = len(hosts) == 1 and self._pair.clients[service].is_served() and seen[hosts[0]].main_process(service)
        if works and not watch.is_worked_on and self.required_host in (None, hosts[0]):
            watch.host, watch.healthy_since = hosts[0], watch.healthy_since or now
        else:
            watch.healthy_since = None
        watch.is_settled = now > (watch.healthy_since or now) + SETTLED
        if watch.is_worked_on or watch.is_settled:
            watch.excused_at, watch.repairs = now, 0
        elif not watch.healthy_since and now > watch.excused_at + self.patience:
            state = "; ".join(_describe(service, host, snapshot) for host, snapshot in seen.items())
            if self.required_host and not watch.repairs:
                self.add(STUCK, service, f"{service.name} has not moved to {self.required_host.name} in {self.patience:g} s ({state})", watch.excused_at)
            elif not watch.twice_since and not watch.repairs:
                self.add(STOPPED, service, f"{service.name} has not recovered in {self.patience:g} s ({state})", watch.excused_at)
            watch.excused_at, watch.repairs = now, watch.repairs + 1
            if self.is_repairing and watch.repairs > REPAIRS:
                self.abandon(f"{REPAIRS} repairs have not brought {service.name} back ({state})")
            elif self.is_repairing:
                threading.Thread(target=self._repair, args=[service, seen], daemon=True).start()

    def _repair(self, service, seen):
        self._log(f"the administrator repairs {service.name}")
        for host, snapshot in seen.items():
            if snapshot.listens(service) and not snapshot.main_process(service):
                run_as_administrator(host, f"fuser --kill {service.port}/tcp")
            # A node that learns that it has been fenced stops its daemons for good.
            run_as_administrator(host, "systemctl reset-failed; systemctl start pacemaker")
        run_as_administrator(self._pair.hosts[0], f"crm_resource --refresh --resource {service.group}")


def _describe(service, host, snapshot):
    parts = {"the address": snapshot.has_address(service), "the main process": snapshot.main_process(service), "the open port": snapshot.listens(service)}
    return f"{host.name} has {' and '.join(name for name, exists in parts.items() if exists) or 'nothing'}"
