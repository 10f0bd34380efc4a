"""Works out from a CIB which resources depend on each other. The order of actions is compared only between those."""
import itertools
from xml.etree import ElementTree

from agent_log import GOOD

KINDS = {"primitive", "group", "clone", "master", "bundle"}


class Dependencies:
    """Reads groups, clones and ordering constraints. Rules and scores are ignored."""

    def __init__(self, cib=None):
        self.clones, self.successors, self.one_way = set(), {}, {}
        # (first, then) pairs in which `then` waits for the promotion of `first`, and therefore not for the start of another instance.
        self.after_promotion = set()
        self.optional = set()
        if cib is None:
            return
        members = {}
        for element in cib.iter():
            if element.tag in KINDS:
                members[element.get("id")] = [primitive.get("id") for primitive in element.iter("primitive")]
                if element.tag in ("clone", "master"):
                    self.clones.update(members[element.get("id")])
                if element.tag == "group":
                    self._chain([[member] for member in members[element.get("id")]])
        for order in cib.iter("rsc_order"):
            if order.get("kind") == "Optional" and order.get("first-action") == "promote":
                # Promotions are scheduled after all instances have started. Whether other actions wait for that depends on timing.
                continue
            successors = self.one_way if order.get("symmetrical") == "false" or order.get("first-action") else self.successors
            sets = [[reference.get("id") for reference in group.iter("resource_ref")] for group in order.iter("resource_set")]
            steps = sets or [[order.get("first")], [order.get("then")]]
            self._chain([[member for name in step for member in members.get(name, [])] for step in steps], successors)
            pairs = set(itertools.product(members.get(order.get("first"), []), members.get(order.get("then"), [])))
            if order.get("first-action") == "promote":
                self.after_promotion |= pairs
            if order.get("kind") == "Optional":
                self.optional |= pairs
            for step, group in zip(steps, order.iter("resource_set")):
                if group.get("sequential", "true") == "true":
                    self._chain([members.get(name, []) for name in step], successors)

    @classmethod
    def read(cls, text):
        """Parses a CIB. Text that is not XML gives no dependencies."""
        try:
            return cls(ElementTree.fromstring(text))
        except ElementTree.ParseError:
            return cls()

    def _chain(self, steps, successors=None):
        successors = self.successors if successors is None else successors
        for first, then in zip(steps, steps[1:]):
            for name in first:
                successors.setdefault(name, set()).update(then)

    def _follows(self, first, then, is_one_way, is_promoted=False):
        """Returns whether `then` waits for `first`, directly or indirectly. With `is_promoted`, it must wait for the promotion."""
        found = set(self.one_way.get(first, set())) if is_promoted else set()
        waiting = list(found) if is_promoted else [first]
        while waiting:
            name = waiting.pop()
            for name in self.successors.get(name, set()) | (self.one_way.get(name, set()) if is_one_way else set()):
                if name not in found:
                    found.add(name)
                    waiting.append(name)
        return then in found

    def relate(self, one, other):
        """Returns whether the order of two calls matters."""
        if "fencing" in (one.resource, other.resource):
            fencing, call = (one, other) if one.resource == "fencing" else (other, one)
            is_ending = call.operation in ("stop", "demote") or call.operation == "notify" and call.details.startswith((" pre-stop", " pre-demote"))
            if (is_ending or call.is_probe) and call.node not in fencing.details.split():
                # Stops and probes on other nodes are not ordered with fencing.
                return False
            if call.resource != "fencing" and call.status in GOOD and fencing.operation in ("reboot", "off") and fencing.status != "0":
                # Nothing waits for fencing that fails. A start that should have waited shows beside the attempt that succeeds, or by being there.
                return False
            if one.resource == other.resource and one.node != other.node and "0" not in (one.status, other.status):
                # Which node fails to fence first depends on timing.
                return False
            return one.resource != other.resource or one.details.split()[:1] == other.details.split()[:1]
        if one.node != other.node and {"monitor"} & {one.operation, other.operation}:
            return False
        if one.is_probe and other.is_probe:
            return False
        names = one.resource.partition(":")[0], other.resource.partition(":")[0]
        if names[0] == names[1]:
            if one.node == other.node:
                # Numbered instances run in parallel.
                return one.resource == other.resource
            if names[0] not in self.clones:
                return one.operation != other.operation
            if "notify" in (one.operation, other.operation):
                return one.details != other.details
            return {one.operation, other.operation} == {"demote", "promote"}
        if one.is_recurring or other.is_recurring or {"notify", "reload", "reload-agent"} & {one.operation, other.operation}:
            return False
        if {one.operation, other.operation} == {"stop", "migrate_to"} and self.optional & {names, names[::-1]}:
            # After a migration, the stop only cleans up.
            return False
        is_one_way = not {"stop", "demote"} & {one.operation, other.operation}
        changes = [call.operation in ("promote", "demote") for call in (one, other)]
        if changes[0] != changes[1]:
            first, then = names if changes[0] else reversed(names)
            if not is_one_way or not self._follows(first, then, is_one_way, is_promoted=True):
                return False
        elif is_one_way and not changes[0] and self.after_promotion & {names, names[::-1]}:
            return False
        elif not self._follows(*names, is_one_way) and not self._follows(*reversed(names), is_one_way):
            return False
        return one.node == other.node or not self.clones.intersection(names)
