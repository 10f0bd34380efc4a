"""Which resources have to do with each other, by a CIB: only between them the order of actions means something."""
import itertools
from xml.etree import ElementTree

KINDS = {"primitive", "group", "clone", "master", "bundle"}


class Relations:
    """Reads groups, clones and orderings; rules and scores do not matter here."""

    def __init__(self, cib=None):
        self.clones, self.successors, self.one_way = set(), {}, {}
        # (first, then) where the second waits for the promotion of the first, and so not for the start of another instance.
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
                # Who is promoted is planned once all have started: whether the rest waits for that is a matter of time.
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
        """Those of a CIB as text; none when it is none."""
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
        """Whether `then` waits for `first`, directly or through others; `is_promoted`: for its promotion, and not for its start."""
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
        """Whether it matters which of two calls came first."""
        if "fencing" in (one.resource, other.resource):
            fencing, call = (one, other) if one.resource == "fencing" else (other, one)
            is_ending = call.operation in ("stop", "demote") or call.operation == "notify" and call.details.startswith((" pre-stop", " pre-demote"))
            if (is_ending or call.is_probe) and call.node not in fencing.details.split():
                # What ends, or is looked for, elsewhere waits for no fencing, and no fencing for it.
                return False
            if one.resource == other.resource and one.node != other.node and "0" not in (one.status, other.status):
                # Who tries in vain first is a matter of time.
                return False
            return one.resource != other.resource or one.details.split()[:1] == other.details.split()[:1]
        if one.node != other.node and {"monitor"} & {one.operation, other.operation}:
            return False
        if one.is_probe and other.is_probe:
            return False
        names = one.resource.partition(":")[0], other.resource.partition(":")[0]
        if names[0] == names[1]:
            if one.node == other.node:
                # Instances that have numbers run side by side.
                return one.resource == other.resource
            if names[0] not in self.clones:
                return one.operation != other.operation
            if "notify" in (one.operation, other.operation):
                return one.details != other.details
            return {one.operation, other.operation} == {"demote", "promote"}
        if one.is_recurring or other.is_recurring or {"notify", "reload", "reload-agent"} & {one.operation, other.operation}:
            return False
        if {one.operation, other.operation} == {"stop", "migrate_to"} and self.optional & {names, names[::-1]}:
            # The stop only tidies up behind a migration.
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
