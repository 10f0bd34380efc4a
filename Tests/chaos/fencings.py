"""Which fencings were needed: those of nodes that others had reason to give up."""
import itertools
import re
from dataclasses import dataclass

# How long after its reason a fencing may begin: the device may have to be asked again, or quorum to be found first.
MEMORY = 15
# Silences with less than this between them are one: a token does not get round in so short a time.
GAP = 0.3
# How long after the end of a daemon, which its machine tells at once, the fencing may begin although the daemon is there again.
NOTICE = 2
# Who is not heard for so many token timeouts may be given up.
SILENT = 0.9
# Within so many token timeouts after a fault a new ring turns: one for the token, and 1.2 for consensus at most.
NEW_RING = 2.2


@dataclass
class Fencing:
    """`reason` is None when the node was fenced without need."""
    moment: float
    target: str
    by: str
    reason: str | None


def fencings(cluster, strain, since):
    """All fencings that succeeded since a moment, with the reason of each."""
    records = list(cluster.outside.log(since - MEMORY - 30))
    begun, former, result = {}, {}, []
    for moment, text in records:
        found = re.match(r"FENCE (begins|done) (\w+) by (\w+)", text)
        if found and found[1] == "begins":
            begun[found[2], found[3]] = moment
        elif found:
            target, by = found[2], found[3]
            begin = begun.get((target, by), moment)
            if moment >= since:
                reason = (_stop_failure(records, target, begin) or _death(cluster, strain, target, begin)
                          or _silence(cluster, strain, target, by, begin)
                          or _late_strike(cluster.story, target, former.get(target), begin))
                result.append(Fencing(begin, target, by, reason))
            former[target] = begin, moment
    return result


def _stop_failure(records, target, moment):
    """A service that cannot be stopped leaves no other way, for however long the devices fail."""
    wanted = moment
    for when, text in reversed(records):
        if not wanted - MEMORY <= when <= moment:
            continue
        if re.fullmatch(rf"{target} \S+ stop failed", text):
            return text
        if text.startswith(f"FENCE done {target} "):
            break
        if text.startswith(f"FENCE failed {target} "):
            wanted = when
    return None


def _death(cluster, strain, target, moment):
    """A daemon that was killed has left its services alone, however short its absence."""
    # Nobody acts on a death before there is a ring again.
    notice = NOTICE + (cluster.token_timeout() * NEW_RING if _was_ring_still(cluster, strain, target, moment) else 0)
    for absence in cluster.machines[target].absences:
        if absence.is_death and absence.begin <= moment <= (absence.end or moment) + notice:
            return f"{target}: {absence.why}"
    return None


def _was_ring_still(cluster, strain, target, moment):
    """Whether a fault between other nodes than the target has held the token up until just now."""
    others = [name for name in cluster.names if name != target]
    silences = (_longest(_silences(cluster, strain, *pair), moment, 0) for pair in itertools.combinations(others, 2))
    return any(SILENT <= seconds / cluster.token_timeout() < NEW_RING for seconds in silences)


def _late_strike(story, target, former, moment):
    """A node that joined while a device was at work on it, and ended then: nobody in the cluster can tell that the device did that.

    `former`: begin and end of the last fencing of the target before that moment, or None."""
    if former is None or moment > former[1] + MEMORY:
        return None
    begin, end = (each - story.began for each in former)
    joins = [second for second, who, text in story.told(begin, moment - story.began)
             if who != target and text == f"node-joined node={target}"]
    return f"{target} had joined when the device struck" if joins and max(joins) <= end + GAP else None


def _silence(cluster, strain, target, by, moment):
    """Whether somebody on the side of the one who fenced had not heard the target for as long as the token may take."""
    limit = cluster.token_timeout() * SILENT

    def are_apart(one, other, memory=MEMORY, limit=limit):
        return one != other and _longest(_silences(cluster, strain, one, other), moment, memory) >= limit

    # Who was away a while ago, and is back, has a say again.
    side = [name for name in cluster.names if name != target and not are_apart(by, name, memory=0)]
    # While another fault holds the token up, a node is heard by its pings only, four in a token timeout: the last may be that old.
    head_start = cluster.token_timeout() / 4 if _was_ring_still(cluster, strain, target, moment) else 0
    deaf = [name for name in side if are_apart(target, name) or are_apart(target, name, 0, limit - head_start)]
    return f"{', '.join(deaf)} did not hear it" if deaf else None


def _silences(cluster, strain, one, other):
    """When nothing got from one to the other, or back, or one of them could not speak."""
    pair = {one, other}
    result = [(begin, end) for speaker, listener, begin, end in cluster.network.silences if {speaker, listener} == pair]
    for name in pair:
        result += [(absence.begin, absence.end or float("inf")) for absence in cluster.machines[name].absences]
    result += [(begin, end) for name, begin, end in strain.standstills() if name in pair]
    return sorted(result)


def _longest(silences, moment, memory):
    """The longest silence that was not over for more than `memory` seconds at that moment, in seconds."""
    longest = 0.0
    begin = end = None
    for start, stop in silences:
        stop = min(stop, moment)
        if start > moment or stop < moment - memory:
            continue
        if end is not None and start <= end + GAP:
            end = max(end, stop)
        else:
            begin, end = start, stop
        longest = max(longest, end - begin)
    return longest
