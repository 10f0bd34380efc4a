"""The faults that happen while the operator works. Each ends by itself, at the end of the round at the latest."""
import contextlib
import signal
import subprocess
import threading
import time

from harness import read_file, wait_until
from harness.lab import CLIENTS, CLUSTER
from harness.network import both_ways
from harness.node import send_signal
from operating import commands, processes
from operating.steps import DURATIONS, FREQUENT, USUAL, fault

# By how many seconds a clock may be fast.
CLOCK_ERRORS = (-10800, -400, -20, 20, 400, 10800)
# What the operator may type while a node is absent, besides a rename.
CHANGES = ("resource param PRIMITIVE set duration {400|2000}", "resource {unmanage|cleanup|stop} RESOURCE", "node {standby|maintenance} ANYWHERE")


def victim(step):
    """Returns the host to hit. Two faults in three wait until a start or a stop is in progress, and then hit its host."""
    anyone, action = step.rng.choice(step.installation.nodes), step.rng.choice([None, "start", "stop"])
    restart = threading.Thread(target=step.installation.type, args=(step.host, step.fill("lockstep resource restart RESOURCE")), daemon=True)
    for attempt in range(40 if action else 0):
        if step.wait(0.3):
            break
        latest = {tuple(text.split()[:2]): text for _, text in step.installation.truth.log(time.monotonic() - 2)}
        if busy := sorted(node for (node, _), text in latest.items() if text.endswith(f" {action}")):
            return next(host for host in step.installation.nodes if host.name == busy[0])
        if attempt == 5:  # The cluster is idle, so give it something to do.
            restart.start()
    return anyone


def last(step, what):
    seconds = step.rng.choice(DURATIONS)
    step.note(f"{what} for {seconds} s")
    step.wait(seconds)
    step.note(f"over: {what}")


def daemons(host):
    """The scheduler's process has the same name, but is a child of the daemon."""
    return [pid for pid in host.pids()
            if read_file(f"/proc/{pid}/comm") in ("lockstepd\n", "pacemaker-remot\n") and f"\nPPid:\t{host.pid}\n" in read_file(f"/proc/{pid}/status")]


@contextlib.contextmanager
def crashed(host):
    """Kills the daemon, and keeps systemd from restarting it for the duration of a `with` block."""
    with host.paused("init.scope"):
        send_signal(daemons(host), signal.SIGKILL)
        yield


def is_lost(host, observer):
    return observer.status().find(f"nodes/node[@name='{host.name}'][@unclean='true']") is not None


@fault("power-loss")
def power_loss(step):
    hosts = [victim(step)] if step.rng.random() < 0.85 else step.installation.nodes
    for host in hosts:
        host.power_off()
    last(step, f"no power at {' '.join(host.name for host in hosts)}")
    for host in hosts:
        host.power_on()


@fault("daemon-crash", FREQUENT)
def daemon_crash(step):
    host = victim(step)
    step.note(f"SIGKILL for the daemon of {host.name}")
    send_signal(daemons(host), signal.SIGKILL)


@fault("signal")
def other_signal(step):
    host, number = victim(step), step.rng.choice([signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
    step.note(f"{number.name} for the daemon of {host.name}")
    send_signal(daemons(host), number)


@fault("reboot")
def reboot(step):
    step.installation.type(victim(step), "systemctl start --no-block --job-mode=replace-irreversibly reboot.target")


def any_service(step):
    """Returns the name and the host of a running service of the test's agent, or of one that does not exist if none is running."""
    places = sorted(place for place in step.installation.truth.serving() if place[0] not in ("app", "db", "job"))
    name, node = step.rng.choice(places or [("none", step.target.name)])
    return name, next(host for host in step.installation.nodes if host.name == node)


@fault("service-crash", FREQUENT)
def service_crash(step):
    name, host = any_service(step)
    step.installation.type(host, f"fuser --silent --kill /run/{name}.pid")
    return name, host


@fault("application-failure")
def application_failure(step):
    """The protected application crashes, or fails its health check for a while. The operator then reads its log."""
    host = step.rng.choice(step.installation.address_holders() or [step.target])
    if step.rng.random() < 0.5:
        step.installation.type(host, "pkill -KILL --full '^[^ ]*/Process --job app'")
    else:
        step.installation.type(host, f"touch {processes.SICK}")
        last(step, f"app is unhealthy on {host.name}")
        step.installation.type(host, f"rm {processes.SICK}")
    step.type("lockstep resource log app")


@fault("service-cable", FREQUENT)
def service_cable(step):
    """Usually the host with the address loses the carrier of the clients' link. The shortest durations are flaps."""
    installation = step.installation
    hosts = step.rng.choice([installation.address_holders()] * 2 + [[step.target], installation.hosts])

    def set_cables(is_plugged):
        for host in hosts:
            # A host that is off has no cables.
            with contextlib.suppress(subprocess.CalledProcessError):
                installation.network.set_cable(host.name, is_plugged, CLIENTS)

    set_cables(False)
    last(step, f"no carrier on the clients' link of {' '.join(host.name for host in hosts) or 'any host'}")
    set_cables(True)


@fault("daemon-pause")
def daemon_pause(step):
    pids = daemons(host := victim(step))
    send_signal(pids, signal.SIGSTOP)
    last(step, f"the daemon of {host.name} is paused")
    send_signal(pids, signal.SIGCONT)


@fault("host-pause")
def host_pause(step):
    """The watchdog keeps running. One that is paused with its host guarantees nothing; see docs/how-to/witness.md."""
    with (host := victim(step)).paused():
        last(step, f"all services of {host.name} are paused")


@fault("absence", FREQUENT)
def absence(step):
    """A member is paused, or its daemon is down, until it has been missed and the operator has changed something. Its BMC is too late."""
    installation = step.installation
    host = host if (host := step.rng.choice([victim, lambda _: any_service(step)[1]])(step)) in installation.hosts else step.target
    step.host = step.rng.choice([other for other in installation.hosts if other is not host])
    away, what = step.rng.choice([(host.paused(), "is paused"), (crashed(host), "has no daemon")])
    with installation.unfenceable(host), away:
        step.note(f"{host.name} {what}")
        wait_until(10, lambda: is_lost(host, step.host) or step.wait(0.5))
        if step.rng.random() < 0.5:
            commands.rename(step)
        step.type(f"lockstep {step.rng.choice(CHANGES)}")
        step.note(f"over: {host.name} {what}")


@fault("clock-step")
def clock_step(step):
    step.installation.set_clock(step.target, step.rng.choice(CLOCK_ERRORS))


def draw_conditions(step):
    """Sets the error of each member's clock, and how soon failures expire."""
    step.type("lockstep configure rsc_defaults failure-timeout={2s|5s|5min|1h}")
    for host in step.installation.hosts:
        step.installation.set_clock(host, step.rng.choice([0, step.rng.choice(CLOCK_ERRORS)]))


@fault("partition", FREQUENT)
def partition(step):
    """Cuts a host off from the other nodes. Half of the time, the witness or the fence devices are behind the same switch."""
    installation, host, is_total = step.installation, victim(step), step.rng.random() < 0.5
    others = [other.name for other in installation.nodes + installation.lab.outsiders * (is_total and not host.bmc) if other is not host]
    with contextlib.ExitStack() as outage:
        for other in installation.nodes if is_total and host.bmc else []:
            outage.enter_context(other.bmc.unreachable())
        outage.enter_context(installation.network.dropping(both_ways([host.name], others), links=[CLUSTER, CLIENTS]))
        last(step, f"{host.name} is cut off from {' '.join(others)}{', and no BMC answers' * bool(is_total and host.bmc)}")


@fault("one-way-cut")
def one_way_cut(step):
    sender, receiver = (host.name for host in step.rng.sample(step.installation.nodes, 2))
    with step.installation.network.dropping([(sender, receiver)], links=[CLUSTER, CLIENTS]):
        last(step, f"{receiver} does not hear {sender}")


@fault("fence-device-outage", USUAL, ("device", "remote"))
def fence_device_outage(step):
    with step.target.bmc.unreachable():
        last(step, f"the BMC of {step.target.name} does not answer")


@fault("witness-outage", USUAL, ("witness",))
def witness_outage(step):
    witness = step.installation.lab.outsiders[0]
    witness.power_off()
    last(step, "no power at the witness")
    witness.power_on()
