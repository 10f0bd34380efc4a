"""Decides whether each fencing action was justified, meaning that the other nodes had a reason to give up on its target."""
import itertools
import re
from dataclasses import dataclass

# How many seconds after its cause fencing may begin. The device may need retries, or the partition may first need quorum.
MEMORY = 15
# Outages less than this many seconds apart count as one, because the token cannot complete a rotation in between.
GAP = 0.3
# How many seconds after a killed daemon has restarted its node may still be fenced. The other nodes notice the kill at once.
NOTICE = 2
# A node may be given up after being unreachable for this many token timeouts.
SILENT = 0.9
# A new ring forms within this many token timeouts of a fault: one for the token, and at most 1.2 for consensus.
NEW_RING = 2.2


@dataclass
class Fencing:
    """`reason` is None if the fencing was unnecessary."""
    moment: float
    target: str
    by: str
    reason: str | None


def fencings(cluster, host_load, since):
    """Returns all successful fencing actions since the given time, each with its justification."""
    records = list(cluster.truth.log(since - MEMORY - 30))
    begun, former, result = {}, {}, []
    for moment, text in records:
        found = re.match(r"FENCE (begins|done) (\w+) by (\w+)", text)
        if found and found[1] == "begins":
            begun[found[2], found[3]] = moment
        elif found:
            target, by = found[2], found[3]
            begin = begun.get((target, by), moment)
            if moment >= since:
                reason = (_stop_failure(records, target, begin) or _death(cluster, host_load, target, begin)
                          or _silence(cluster, host_load, target, by, begin)
                          or _late_power_off(cluster.timeline, target, former.get(target), begin))
                result.append(Fencing(begin, target, by, reason))
            former[target] = begin, moment
    return result


def _stop_failure(records, target, moment):
    """A failed stop always justifies fencing, however long the fence devices keep failing."""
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


def _death(cluster, host_load, target, moment):
    """A killed daemon has left its resources unmanaged, however quickly it restarts."""
    # No node reacts to the failure until a new ring has formed.
    notice = NOTICE + (cluster.token_timeout() * NEW_RING if _was_ring_still(cluster, host_load, target, moment) else 0)
    for absence in cluster.machines[target].absences:
        if absence.is_death and absence.begin <= moment <= (absence.end or moment) + notice:
            return f"{target}: {absence.why}"
    return None


def _was_ring_still(cluster, host_load, target, moment):
    """Returns whether a fault between nodes other than the target had been holding up the token until just now."""
    others = [name for name in cluster.names if name != target]
    silences = (_longest(_silences(cluster, host_load, *pair), moment, 0) for pair in itertools.combinations(others, 2))
    return any(SILENT <= seconds / cluster.token_timeout() < NEW_RING for seconds in silences)


def _late_power_off(timeline, target, former, moment):
    """Excuses the fencing of a node that rejoined while an earlier fencing action was in progress, and was then powered off by it: the cluster
    cannot know that the device caused that failure. `former` is the begin and end of the earlier action, or None."""
    if former is None or moment > former[1] + MEMORY:
        return None
    begin, end = (each - timeline.began for each in former)
    joins = [second for second, who, text in timeline.between(begin, moment - timeline.began)
             if who != target and text == f"node-joined node={target}"]
    return f"{target} had rejoined before the device powered it off" if joins and max(joins) <= end + GAP else None


def _silence(cluster, host_load, target, by, moment):
    """Checks whether a node in the fencer's partition could not reach the target for a whole token timeout."""
    limit = cluster.token_timeout() * SILENT

    def are_apart(one, other, memory=MEMORY, limit=limit):
        return one != other and _longest(_silences(cluster, host_load, one, other), moment, memory) >= limit

    # A node that was unreachable earlier but is back counts as part of the partition.
    side = [name for name in cluster.names if name != target and not are_apart(by, name, memory=0)]
    # While another fault holds up the token, only pings show that a node is alive. The last one may be a quarter of a token timeout old.
    head_start = cluster.token_timeout() / 4 if _was_ring_still(cluster, host_load, target, moment) else 0
    deaf = [name for name in side if are_apart(target, name) or are_apart(target, name, 0, limit - head_start)]
    return f"{', '.join(deaf)} could not reach it" if deaf else None


def _silences(cluster, host_load, one, other):
    """Returns the periods in which either node could not reach the other, or was not running."""
    pair = {one, other}
    result = [(begin, end) for speaker, listener, begin, end in cluster.network.outages if {speaker, listener} == pair]
    for name in pair:
        result += [(absence.begin, absence.end or float("inf")) for absence in cluster.machines[name].absences]
    result += [(begin, end) for name, begin, end in host_load.standstills() if name in pair]
    return sorted(result)


def _longest(silences, moment, memory):
    """Returns the length in seconds of the longest outage that ended at most `memory` seconds before `moment`."""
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
