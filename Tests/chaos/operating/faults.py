"""The faults that happen while the operator works. Each ends by itself, at the end of the round at the latest."""
import contextlib
import signal
import subprocess
import threading
import time

from harness import read_file
from harness.lab import CLIENTS, CLUSTER
from harness.network import both_ways
from harness.node import send_signal
from operating import processes
from operating.steps import DURATIONS, FREQUENT, USUAL, fault


def victim(step):
    """Returns the host to hit. Two faults in three wait until a start or a stop is in progress, and then hit its host."""
    anyone, action = step.rng.choice(step.installation.hosts), step.rng.choice([None, "start", "stop"])
    restart = threading.Thread(target=step.installation.type, args=(step.host, step.fill("lockstep resource restart RESOURCE")), daemon=True)
    for attempt in range(40 if action else 0):
        if step.wait(0.3):
            break
        latest = {tuple(text.split()[:2]): text for _, text in step.installation.truth.log(time.monotonic() - 2)}
        if busy := sorted(node for (node, _), text in latest.items() if text.endswith(f" {action}")):
            return next(host for host in step.installation.hosts if host.name == busy[0])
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
    return [pid for pid in host.pids() if read_file(f"/proc/{pid}/comm") == "lockstepd\n" and f"\nPPid:\t{host.pid}\n" in read_file(f"/proc/{pid}/status")]


@fault("power-loss")
def power_loss(step):
    hosts = [victim(step)] if step.rng.random() < 0.85 else step.installation.hosts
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


@fault("service-crash")
def service_crash(step):
    step.installation.type(step.target, step.fill("fuser --silent --kill /run/{PRIMITIVE|db.promoted}.pid"))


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
    def freeze(value):
        with contextlib.suppress(OSError), open(f"{host.group.path}/system.slice/cgroup.freeze", "w", encoding="ascii") as file:
            file.write(value)

    host = victim(step)
    freeze("1")
    last(step, f"all services of {host.name} are paused")
    freeze("0")


@fault("partition", FREQUENT)
def partition(step):
    """Cuts a host off from the other nodes. Half of the time, the witness or the fence devices are behind the same switch."""
    installation, host, is_total = step.installation, victim(step), step.rng.random() < 0.5
    others = [other.name for other in installation.hosts + installation.lab.outsiders * is_total if other is not host]
    with contextlib.ExitStack() as outage:
        for other in installation.hosts if is_total and host.bmc else []:
            outage.enter_context(other.bmc.unreachable())
        outage.enter_context(installation.network.dropping(both_ways([host.name], others), links=[CLUSTER, CLIENTS]))
        last(step, f"{host.name} is cut off from {' '.join(others)}{', and no BMC answers' * bool(is_total and host.bmc)}")


@fault("one-way-cut")
def one_way_cut(step):
    sender, receiver = (host.name for host in step.rng.sample(step.installation.hosts, 2))
    with step.installation.network.dropping([(sender, receiver)], links=[CLUSTER, CLIENTS]):
        last(step, f"{receiver} does not hear {sender}")


@fault("fence-device-outage", USUAL, ("device",))
def fence_device_outage(step):
    with step.target.bmc.unreachable():
        last(step, f"the BMC of {step.target.name} does not answer")


@fault("witness-outage", USUAL, ("witness",))
def witness_outage(step):
    witness = step.installation.lab.outsiders[0]
    witness.power_off()
    last(step, "no power at the witness")
    witness.power_on()
