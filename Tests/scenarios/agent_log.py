"""The calls that the agents received, in a canonical order that depends only on the order of related actions."""
import os
from dataclasses import dataclass

# Operations that change a resource's state. After one, the next recurring monitor is reported again.
CHANGES = {"start", "stop", "promote", "demote", "migrate_to", "migrate_from"}
# The order in which unrelated calls are listed.
RANK = {operation: rank for rank, operation in enumerate(
    ["reboot", "off", "on", "demote", "stop", "migrate_to", "migrate_from", "start", "promote", "monitor"])}
GOOD = {"0", "8"}


@dataclass
class Call:
    """`begin` and `end` are positions in the log. A call without an `end` never returned."""
    node: str
    resource: str
    operation: str
    interval: str
    details: str
    begin: int
    end: int = 0
    status: str = ""

    @property
    def is_recurring(self):
        return self.operation == "monitor" and self.interval != "0"

    @property
    def is_probe(self):
        return self.operation == "monitor" and self.interval == "0"

    def text(self):
        """Returns the call as a result line of a scenario."""
        name = "probe" if self.is_probe else f"monitor {self.interval}" if self.is_recurring else self.operation
        # A probe normally finds the resource stopped.
        usual = {"7"} if self.is_probe else GOOD
        answer = "" if self.status in usual else f": {self.status}" if self.status else ": no answer"
        return f"- {self.node} {name} {self.resource}{self.details}{answer}"


class AgentLog:
    """Reads the log that the test agents append to."""

    def __init__(self, path):
        self.path, self.offset, self.count = path, 0, 0
        self.open, self.calls, self.alerts = {}, [], []
        # The last result of each recurring monitor since its resource changed. A repeated result is not reported.
        self.known = {}
        self.failed_fencing, self.hopeless = set(), set()
        self.newcomers = set()

    def read(self):
        """Reads new log lines, and returns whether any of them is worth reporting."""
        with open(self.path, encoding="utf-8", errors="replace") as file:
            file.seek(self.offset)
            text = file.read()
        text = text[:text.rfind("\n") + 1]
        self.offset += len(text.encode())
        return sum([self._take(line.split(" ", 6)) for line in text.splitlines()]) > 0

    def _take(self, words):
        """Processes one log line, and returns whether it is worth reporting."""
        self.count += 1
        if words[0] == "alert":
            # One node sends the attribute alerts for all nodes, and it does not matter which.
            teller = ["one"] if words[2] == "attribute:" else [words[1]]
            self.alerts.append(" ".join(["!", *teller, *words[2:]]))
            return True
        if words[0] == "begin":
            _, key, node, resource, operation, interval, *details = words
            call = Call(node, resource, operation, interval, f" {details[0]}" if details else "", self.count)
            self.open[key] = call
            if operation in CHANGES:
                self.known = {place: status for place, status in self.known.items() if place[:2] != (node, resource)}
            if call.is_recurring:
                return False
            self.calls.append(call)
            # Failed fencing is retried repeatedly. Only the first attempt is reported.
            return (node, operation, call.details) not in self.hopeless
        call = self.open.pop(words[1], None)
        if not call:
            return False
        call.end, call.status = self.count, words[2]
        if call.resource == "fencing" and call.status != "0":
            is_news = (call.node, call.operation, call.details) not in self.hopeless
            self.hopeless.add((call.node, call.operation, call.details))
            return is_news
        place = (call.node, call.resource, call.interval)
        if call.is_recurring:
            if self.known.get(place) == call.status:
                return False
            self.known[place] = call.status
            self.calls.append(call)
        return True

    def is_busy(self):
        """Returns whether any agent is still running."""
        return bool(self.open)

    def forget(self, node, pid):
        """Stops waiting for agents that were killed. `pid` is the node's init process, or None if it is powered off."""
        if pid:
            for key, call in list(self.open.items()):
                if call.node == node and not os.path.exists(f"/proc/{pid}/root/proc/{key.partition('.')[2]}"):
                    self.read()
                    self.open.pop(key, None)
        else:
            # The agent may have finished just before.
            self.read()
            self.open = {key: call for key, call in self.open.items() if call.node != node}

    def node_restarted(self, node):
        """Makes all monitors on a restarted node worth reporting again."""
        self.known = {place: status for place, status in self.known.items() if place[0] != node}
        self.newcomers.add(node)

    def take(self, dependencies):
        """Returns the result lines for the calls since the last time."""
        calls, self.calls = self.calls, []
        # Whether a monitor still starts before the next change depends on timing.
        changed = {(call.node, call.resource): call.begin for call in calls if call.operation in CHANGES}
        calls = [
            call for call in calls
            if not call.is_recurring or call.status not in GOOD or changed.get((call.node, call.resource), 0) < call.begin]
        # So does whether an operation is still notified before a new transition drops it.
        calls = [
            call for call in calls
            if " pre-" not in call.details or call.operation != "notify" or any(
                other.operation == call.details.partition("-")[2] and other.resource == call.resource and other.end > call.begin
                for other in calls)]
        # So does whether an instance is already running when another's start is notified in the same step.
        started = {(call.node, call.resource) for call in calls if call.operation == "start"}
        calls = [call for call in calls if " pre-start" not in call.details or (call.node, call.resource) not in started]
        # So does whether a new transition causes a repeated notification.
        announced = {(call.node, call.resource, call.details): call for call in calls if " pre-" in call.details}
        calls = [call for call in calls if announced.get((call.node, call.resource, call.details), call) is call]
        # With Pacemaker, whether a joining node gets alerts about the existing members depends on timing.
        alerts = sorted(text for text in set(self.alerts) if " member " not in text or text.split()[1] not in self.newcomers)
        self.alerts, self.newcomers = [], set()
        probes = {}
        for call in [call for call in calls if call.is_probe and call.status == "7"]:
            calls.remove(call)
            probes.setdefault(call.resource, set()).add(call.node)
        lines = [f"- {' '.join(sorted(nodes))} probe {resource}" for resource, nodes in sorted(probes.items())]
        return lines + [call.text() for call in in_canonical_order(self._without_retries(calls), dependencies)] + alerts

    def _without_retries(self, calls):
        """How often and when failed fencing is retried depends on timing, so a retry must not order the calls around it."""
        for call in calls:
            if call.resource == "fencing" and call.status != "0":
                if call.text() in self.failed_fencing:
                    continue
                self.failed_fencing.add(call.text())
            yield call


def in_canonical_order(calls, dependencies):
    """A call comes first if it ended before a related call began. Unrelated calls are sorted by name."""
    def key(call):
        if call.operation == "notify":
            return (-1 if "pre-" in call.details else len(RANK), call.resource, call.node, call.interval, call.details)
        if call.is_probe:
            return (-2, call.resource, call.node, call.interval, call.details)
        return (RANK.get(call.operation, len(RANK)), call.resource, call.node, call.interval, call.details)

    left, told = list(calls), []
    while left:
        free = [
            call for call in left
            if not any(other is not call and (other.end or other.begin) < call.begin and dependencies.relate(other, call) for other in left)]
        chosen = min(free, key=key)
        left.remove(chosen)
        told.append(chosen)
    return told
