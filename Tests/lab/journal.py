"""What the agents were asked, in an order that is the same whenever what depends on something came in the same order."""
import os
from dataclasses import dataclass

# What changes the state of a resource: after it, a recurring monitor is news again.
CHANGES = {"start", "stop", "promote", "demote", "migrate_to", "migrate_from"}
# Which of two things that have nothing to do with each other is told first.
RANK = {operation: rank for rank, operation in enumerate(
    ["reboot", "off", "on", "demote", "stop", "migrate_to", "migrate_from", "start", "promote", "monitor"])}
GOOD = {"0", "8"}


@dataclass
class Call:
    """`begin` and `end` are places in the journal; without an end nobody heard the answer."""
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
        """A line of the scenario."""
        name = "probe" if self.is_probe else f"monitor {self.interval}" if self.is_recurring else self.operation
        # A probe expects that nothing runs.
        usual = {"7"} if self.is_probe else GOOD
        answer = "" if self.status in usual else f": {self.status}" if self.status else ": no answer"
        return f"- {self.node} {name} {self.resource}{self.details}{answer}"


class Journal:
    """Reads what the agents write. `relations` says which resources are ordered (see `Relations`)."""

    def __init__(self, path):
        self.path, self.offset, self.count = path, 0, 0
        self.open, self.calls, self.alerts = {}, [], []
        # The last answer of each recurring monitor since the resource changed: the same again is no news.
        self.known = {}
        self.failed_fencing, self.hopeless = set(), set()
        self.newcomers = set()

    def read(self):
        """Whether anything new happened since the last call."""
        with open(self.path, encoding="utf-8", errors="replace") as file:
            file.seek(self.offset)
            text = file.read()
        text = text[:text.rfind("\n") + 1]
        self.offset += len(text.encode())
        return sum([self._take(line.split(" ", 6)) for line in text.splitlines()]) > 0

    def _take(self, words):
        """Whether this line is news."""
        self.count += 1
        if words[0] == "alert":
            # One node tells of the attributes of all; which one that is means nothing.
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
            # Fencing that fails is tried again and again: only the first time is news.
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
        """Whether agents run that have not answered yet."""
        return bool(self.open)

    def forget(self, node, pid):
        """Who was ended will not answer. `pid` is the node's first process; None: it has no power."""
        if pid:
            for key, call in list(self.open.items()):
                if call.node == node and not os.path.exists(f"/proc/{pid}/root/proc/{key.partition('.')[2]}"):
                    self.read()
                    self.open.pop(key, None)
        else:
            # It may have answered just before.
            self.read()
            self.open = {key: call for key, call in self.open.items() if call.node != node}

    def begin_anew(self, node):
        """The node starts: all there is news."""
        self.known = {place: status for place, status in self.known.items() if place[0] != node}
        self.newcomers.add(node)

    def take(self, relations):
        """The lines of what happened since the last time."""
        calls, self.calls = self.calls, []
        # Whether a monitor still begins before the next change comes is a matter of time.
        changed = {(call.node, call.resource): call.begin for call in calls if call.operation in CHANGES}
        calls = [
            call for call in calls
            if not call.is_recurring or call.status not in GOOD or changed.get((call.node, call.resource), 0) < call.begin]
        # Whether a planned operation is still announced before a new plan comes without it, too.
        calls = [
            call for call in calls
            if " pre-" not in call.details or call.operation != "notify" or any(
                other.operation == call.details.partition("-")[2] and other.resource == call.resource and other.end > call.begin
                for other in calls)]
        # Whether an instance already runs when the start of another is announced in the same step, too.
        started = {(call.node, call.resource) for call in calls if call.operation == "start"}
        calls = [call for call in calls if " pre-start" not in call.details or (call.node, call.resource) not in started]
        # So is whether it is announced again because a new plan came between.
        announced = {(call.node, call.resource, call.details): call for call in calls if " pre-" in call.details}
        calls = [call for call in calls if announced.get((call.node, call.resource, call.details), call) is call]
        # Who has just come is told of the members that were there, or not: with Pacemaker that is a matter of time.
        alerts = sorted(text for text in set(self.alerts) if " member " not in text or text.split()[1] not in self.newcomers)
        self.alerts, self.newcomers = [], set()
        probes = {}
        for call in [call for call in calls if call.is_probe and call.status == "7"]:
            calls.remove(call)
            probes.setdefault(call.resource, set()).add(call.node)
        lines = [f"- {' '.join(sorted(nodes))} probe {resource}" for resource, nodes in sorted(probes.items())]
        for call in told_in_order(calls, relations):
            text = call.text()
            # How often fencing that fails is tried, and when, is a matter of time.
            if call.resource == "fencing" and call.status != "0":
                if text in self.failed_fencing:
                    continue
                self.failed_fencing.add(text)
            lines.append(text)
        return lines + alerts


def told_in_order(calls, relations):
    """What ended before another thing began that has to do with it comes first; of the rest, the alphabet decides."""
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
            if not any(other is not call and (other.end or other.begin) < call.begin and relations.relate(other, call) for other in left)]
        chosen = min(free, key=key)
        left.remove(chosen)
        told.append(chosen)
    return told
