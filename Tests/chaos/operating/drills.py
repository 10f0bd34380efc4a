"""A drill is one fault in a healthy cluster. Only then is it certain what `check survive`, the history and the notifications must say."""
import collections
import contextlib
import json
import math
import threading
import time
from dataclasses import dataclass

from harness import wait_until
from harness.lab import CLUSTER
from harness.network import both_ways
from operating import faults, repair, reports
from operating.layer import REMOTE

# By how many seconds a reported outage may differ from the client's.
TOLERANCE = 3
# How many seconds a notification may take. One that says "down" is sent after 30 s.
REPORT_LIMIT = 50


@dataclass
class Drill:
    """`survivors` are the services that must run afterwards. The cluster may take `unnoticed` seconds to learn of the fault."""
    what: str
    survivors: set
    unnoticed: float = 0


class Client:
    """Tries every service ten times a second until it is closed."""

    def __init__(self, truth):
        self.began, self._truth, self._closed = time.monotonic(), truth, threading.Event()
        self.services = self.available()
        # These are out of the cluster's sight for a moment when the member that connects to their node is lost.
        self._remote = {name for name, node in reports.clients_view(truth.serving()) if node == REMOTE}
        self.downtimes, self._last_failures = collections.Counter(), {}
        threading.Thread(target=self._run, daemon=True).start()

    def available(self):
        return {name for name, _ in reports.clients_view(self._truth.serving())}

    def _run(self):
        previous = self.began
        while not self._closed.wait(0.1):
            now = time.monotonic()
            for name in self.services - self.available():
                self.downtimes[name] += now - previous
                self._last_failures[name] = now
            previous = now

    def close(self):
        self._closed.set()

    def objections(self, source, reported, drill):
        """Compares with `reported`, which has the seconds for each service that is said to have been down, or None if they are unknown."""
        for name in sorted(self.services):
            seen, said = self.downtimes[name], reported.get(name)
            # The cluster also counts the time for which it could not know whether the service was running.
            longest = self._last_failures.get(name, self.began) - self.began
            if name not in reported and seen:
                yield f"{source} omits that {name} was down for {seen:.1f} s"
            elif said is None:
                if name in reported and name in drill.survivors and drill.unnoticed < math.inf and (seen or name not in self._remote):
                    yield f"{source} does not say for how long {name} was down, although a member saw it"
            elif not seen - drill.unnoticed - TOLERANCE <= said <= longest + TOLERANCE:
                yield f"{source} says that {name} was down for {said:.1f} s, but the client saw {seen:.1f} s"


def predicted_survivors(step, client, includes_bmc=False, **loss):
    """Asks `check survive` which services outlive a loss, whoever wins a race."""
    predictions = json.loads(step.installation.ask(step.host, "lockstep check survive --output-as=json").stdout)
    matching = [each for each in predictions if loss.items() <= each.items()]
    # A loss of the BMC has its own prediction only if the outcome differs.
    ends = next((each for each in matching if includes_bmc and each.get("power_loss")), matching[0])["ends"]
    return {name for name in client.services if all(end["services"].get(name) for end in ends)}


def service_crash(step, client, _):
    name, host = faults.service_crash(step)
    return Drill(f"the crash of {name} on {host.name}", client.services, unnoticed=11)


def power_loss(step, client, _):
    _, host = faults.any_service(step)
    if host is step.installation.remote:  # `check survive` does not simulate this.
        drill = Drill(f"a power loss of {host.name}", client.services, unnoticed=45)
    else:
        drill = Drill(f"a power loss of {host.name}", predicted_survivors(step, client, node=host.name))
    host.power_off()
    return drill


def pulled_power_cord(step, client, until_end):
    host = host if (host := faults.any_service(step)[1]) in step.installation.hosts else step.target
    drill = Drill(f"a power loss of {host.name} and its BMC", predicted_survivors(step, client, includes_bmc=True, node=host.name))
    until_end.enter_context(step.installation.unfenceable(host))
    host.power_off()
    return drill


def link_failure(step, client, until_end):
    installation = step.installation
    drill = Drill("a failure of the cluster's link", predicted_survivors(step, client, link=0))
    until_end.enter_context(installation.network.dropping(both_ways(["n1"], ["n2"]), links=[CLUSTER]))
    wait_until(repair.LIMIT, lambda: not all(host.pid for host in installation.hosts))
    return drill


def site_power_cut(step, client, _):
    for host in step.installation.nodes:
        host.power_off()
    time.sleep(5)
    for host in step.installation.nodes:
        host.waits_in_firmware = False
        host.power_on()
    return Drill("a power cut of all nodes", client.services, unnoticed=math.inf)


COMMON = [service_crash, service_crash, power_loss, site_power_cut]
KINDS = {"device": [*COMMON, link_failure, pulled_power_cord], "remote": [*COMMON, power_loss, pulled_power_cord],
         "witness": [*COMMON, link_failure], "watchdog": COMMON}


def perform(step, kind=None, limit=None):
    """Records a violation unless the cluster does what it has predicted, and reports what a client saw. It needs a repair afterwards."""
    installation = step.installation
    kind = kind or step.rng.choice(KINDS[installation.fencing])
    faults.draw_conditions(step)
    time.sleep(4)  # An incident of the repair ends when nothing has happened for a moment.
    histories, incidents = {host: reports.outages(installation, host) for host in installation.hosts}, installation.inbox.incidents()
    for host in installation.nodes:
        host.waits_in_firmware = True
    with contextlib.closing(Client(installation.truth)) as client, contextlib.ExitStack() as until_end:
        drill = kind(step, client, until_end)
        step.note(f"drill: {drill.what}, which {' '.join(sorted(drill.survivors)) or 'nothing'} must survive")
        time.sleep(8)  # The cluster's reaction could stop what the fault has left running.

        def wrong_outcome():
            available = client.available()
            return [f"{name} {'runs, although its loss was predicted' if name in available else 'does not run, although it should survive'}"
                    for name in sorted(available ^ drill.survivors)]

        def wrong_reports():
            return (wrong_outcome() + _wrong_histories(installation, histories, client, drill)
                    + _wrong_messages(installation, incidents, client, drill))

        for seconds, problems in ((limit or repair.LIMIT, wrong_outcome), (limit or REPORT_LIMIT, wrong_reports)):
            if not wait_until(seconds, lambda: installation.has_failed() or not problems(), 1):
                return installation.violations.add(f"{seconds} s after {drill.what}: {'; '.join(problems())}")
    print(f"  drill: {drill.what}; {len(client.downtimes)} services were down, for up to {max(client.downtimes.values(), default=0):.0f} s", flush=True)


def _wrong_histories(installation, earlier, client, drill):
    found = []
    for host in (host for host in installation.hosts if host.pid):
        lengths = collections.defaultdict(list)
        for name, length in (reports.outages(installation, host) - earlier[host]).elements():
            lengths[name].append(reports.seconds(length))
        reported = {name: None if None in each else sum(each) for name, each in lengths.items()}
        found += client.objections(f"the history of {host.name}", reported, drill)
    return found


def _wrong_messages(installation, earlier, client, drill):
    # After a message with this state, further failures of the same thing are summarized only minutes later.
    if any(message["state"] == "unstable" for message in earlier.values()):
        return []
    reported, is_up = collections.defaultdict(float), {}
    for message in (message for incident, message in installation.inbox.incidents().items() if incident not in earlier):
        for resource in message["resources"]:
            name, seconds = resource["id"], resource["down_seconds"] if resource.get("certainty", "exact") == "exact" else None
            is_up[name] = bool(resource["nodes"])
            reported[name] = reported[name] + seconds if is_up[name] and None not in (seconds, reported[name]) else None
    return [*client.objections("the notification", reported, drill),
            *(f"the last notification says that {name} is {'up' if is_up[name] else 'down'}"
              for name in sorted(client.services & is_up.keys()) if is_up[name] != (name in drill.survivors))]
