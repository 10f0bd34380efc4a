"""The kinds of routine events, and the plan that a seed makes of them. The plan does not depend on what the cluster does."""
import random
import threading
import time
from collections import Counter
from dataclasses import dataclass, field

from harness import wait_until
from harness.lab import CLIENTS, CLUSTER
from week import debs
from week.checker import STOPPED, STUCK, WRONG
from week.pair import Snapshot
from week.services import PACKAGES

# The number of events in a day. Those that affect a whole host come at its end, one at a time.
DAY = 43
KINDS = {}


@dataclass
class Kind:
    """`weight` is roughly its share of 300 events. `suits` selects the services that it can happen to; without it, it happens to a host."""
    name: str
    act: object
    weight: int
    suits: object = None
    starts: bool = False


@dataclass
class Event:
    """It waits for earlier events that share one of its `locks`, then for `rest` seconds, and then until its `services` have settled."""
    number: int
    kind: Kind
    service: object
    services: list
    locks: set
    rest: float
    random: random.Random
    began: float = None
    is_over: threading.Event = field(default_factory=threading.Event)

    def __str__(self):
        return f"event {self.number} ({self.kind.name}{f' of {self.service.name}' if self.service else ''})"


def kind(weight, suits=None, starts=False):
    def register(act):
        name = act.__name__.replace("_", "-")
        KINDS[name] = Kind(name, act, weight, suits, starts)
    return register


def _has_package(service):
    return service.server in PACKAGES and service.agent.startswith("systemd:")


def _reinstall(week, event, host):
    files = " ".join(f"{debs.DIRECTORY}/{name}.deb" for name in PACKAGES[event.service.server])
    if not week.type(event, host, f"dpkg --force-confold --install {files}"):
        week.type(event, host, "dpkg --force-confold --configure --pending")


@kind(16, _has_package, starts=True)
def reinstall(week, event):
    _reinstall(week, event, week.host_of(event))


@kind(8, _has_package, starts=True)
def reinstall_on_standby(week, event):
    _reinstall(week, event, week.pair.other(week.host_of(event)))


@kind(50, lambda service: service.logrotate)
def logrotate(week, event):
    file = event.service.logrotate
    week.type(event, week.host_of(event), f"flock /run/lock/{file} logrotate --force --state /dev/null /etc/logrotate.d/{file}")


@kind(40, lambda service: service.reload)
def reload(week, event):
    week.type(event, week.host_of(event), event.service.reload)


@kind(60, lambda service: True, starts=True)
def restart(week, event):
    week.type(event, week.host_of(event), event.service.restart)


@kind(26, lambda service: service.server in ("nginx", "haproxy"), starts=True)
def certificate_hook(week, event):
    """An ACME client needs the port for a few seconds."""
    week.type(event, week.host_of(event), f"{event.service.stop}; sleep {event.random.uniform(1, 5):.1f}; {event.service.start}")


@kind(26, lambda service: service.worker)
def kill_worker(week, event):
    service = event.service
    week.type(event, week.host_of(event), f"pkill -KILL --newest --parent $(head -n 1 {service.pid_file}) --full {service.worker}")


@kind(30, lambda service: True)
def kill_main(week, event):
    week.type(event, week.host_of(event), f"kill -KILL $(head -n 1 {event.service.pid_file})")


@kind(5, lambda service: service.name == "shop")
def backend_outage(week, event):
    seconds = event.random.uniform(5, 25)
    week.log(f"{event}: the backend is away for {seconds:.1f} s")
    week.pair.stop_backend()
    time.sleep(seconds)
    week.pair.start_backend()


def _is_protected(service):
    return bool(service.protect)


def _require(week, event, host, command):
    if not week.type(event, host, command):
        week.checker.add(WRONG, event.service, f"{event}: this failed on {host.name}: {command}", event.began)


@kind(6, _is_protected)
def unhealthy(week, event):
    """Only the health check can notice this. The administrator looks into it from the other host."""
    service, host = event.service, week.host_of(event)
    pid = Snapshot(host).main_process(service)
    week.type(event, host, f"kill -USR1 {pid}")
    _require(week, event, week.pair.other(host), f"crm resource log {service.name} | grep 'process {pid} is listening'")


@kind(4, _is_protected)
def edit_file(week, event):
    host, name = event.random.choice(week.pair.hosts), event.service.name
    _require(week, event, host, f"echo {event.number} >/etc/{name}.conf && crm --force resource sync {name}")
    _require(week, event, week.pair.other(host), f"grep -x {event.number} /etc/{name}.conf")


@kind(2, _is_protected)
def protect_again(week, event):
    """systemd gets the service back, and the cluster adopts it from there."""
    service = event.service
    _require(week, event, week.host_of(event),
             f"crm unprotect {service.name} && curl --silent --retry 30 --retry-connrefused --retry-delay 1 localhost:{service.port} && {service.protect}")


@kind(3, _is_protected)
def cable_pull(week, event):
    """The clients' cable stays out until the other host serves them. The services with IPaddr2 just wait."""
    service, host, network = event.service, week.host_of(event), week.pair.lab.network
    week.log(f"{event}: eth{CLIENTS} of {host.name} has no carrier")
    network.set_cable(host.name, False, CLIENTS)
    if not wait_until(week.checker.patience, lambda: Snapshot(week.pair.other(host)).listens(service) and week.pair.clients[service].is_served()):
        week.checker.add(STUCK, service, f"{service.name} has not left the dead link of {host.name}", event.began)
    network.set_cable(host.name, True, CLIENTS)


@kind(18)
def daemon_reexec(week, event):
    week.type(event, week.active_host(), "systemctl daemon-reexec")


@kind(6)
def network_reload(week, event):
    """Either the clients' interface is down for a while, or all are restarted without a pause."""
    interfaces, pause = event.random.choice([("eth1", event.random.uniform(0.5, 4))] * 2 + [("eth0 eth1 eth2", 0)])
    week.type(event, week.active_host(), f"ifdown --force {interfaces}; sleep {pause:.1f}; ifup {interfaces}")


@kind(6)
def firewall_reload(week, event):
    """Until the rules are complete, packets are rejected. The kernel ends that period, so a busy machine does not lengthen it."""
    timeout = f"timeout {event.random.randrange(200, 1000)}ms"
    rules = ("flush ruleset; table inet filter { set closed { type inet_proto; flags timeout; "
             f"elements = {{ tcp {timeout}, udp {timeout} }}; }}; "
             "chain input { type filter hook input priority 0; iif != lo meta l4proto @closed reject; }; }")
    # Configuration management reloads both hosts at once.
    hosts = event.random.choice([[week.active_host()], week.pair.hosts])
    threads = [threading.Thread(target=week.type, args=[event, host, f"nft '{rules}' && sleep 1"]) for host in hosts]
    for step in (threading.Thread.start, threading.Thread.join):
        for thread in threads:
            step(thread)


@kind(6)
def link_flap(week, event):
    """A flap of the cluster's only link is shorter than the token timeout. After a longer one, fencing would be right."""
    link, seconds = event.random.choice([(CLIENTS, event.random.uniform(0.5, 4)), (CLUSTER, event.random.uniform(0.2, 1))])
    host = week.active_host()
    week.log(f"{event}: eth{link} of {host.name} has no carrier for {seconds:.1f} s")
    week.pair.lab.network.set_cable(host.name, False, link)
    time.sleep(seconds)
    week.pair.lab.network.set_cable(host.name, True, link)


@kind(3)
def reboot_standby(week, event):
    """Services that have failed over to the standby must move back when it shuts down."""
    host = week.checker.rebooting = week.pair.other(week.active_host())
    boot = host.pid
    week.type(event, host, "systemctl --no-block reboot", may_fail=True)
    if not wait_until(300, lambda: host.pid not in (boot, None) and week.pair.are_both_online(), 1):
        week.checker.add(STOPPED, None, f"{host.name} has not rejoined the cluster 300 s after the command to reboot", event.began)
    week.checker.rebooting = None


def plan(seed, count, names, services, longest_rest):
    """Returns `count` events of the named kinds. Every kind occurs if the count allows it."""
    chance = random.Random(seed)
    kinds = [each for each in map(KINDS.get, names) if not each.suits or any(map(each.suits, services))]
    if not kinds:
        return []
    drawn = chance.sample(kinds, min(count, len(kinds)))
    drawn += chance.choices(kinds, [each.weight for each in kinds], k=count - len(drawn))
    chance.shuffle(drawn)
    events, everything = [], {*services, "dpkg", "systemd"}
    for first in range(0, count, DAY):
        load = Counter()
        for each in sorted(drawn[first:first + DAY], key=_is_exclusive):
            service, affected, locks = None, *((services, everything) if _is_exclusive(each) else ([], {"systemd"}))
            if each.suits:
                # Preferring the less busy of two keeps a day short.
                service = min(chance.choices([one for one in services if each.suits(one)], k=2), key=load.__getitem__)
            if each.suits and not _is_exclusive(each):
                is_package = each.suits is _has_package
                affected = [one for one in services if one is service or is_package and one.server == service.server]
                locks = {*affected, *["dpkg"] * is_package}
                load.update(affected)
            events.append(Event(len(events) + 1, each, service, affected, locks, chance.uniform(0, longest_rest), random.Random(chance.random())))
    return events


def _is_exclusive(each):
    """A re-execution of systemd should disturb no service, and is the more interesting the more is going on."""
    return each.name == "cable-pull" or not each.suits and each.name != "daemon-reexec"
