"""Formats the statistics of a round and of a whole run."""
import collections


def of_round(statistics):
    needless = f", {statistics['needless']} of them unnecessary" if statistics["needless"] else ""
    return (f"{sum(statistics['faults'].values())} faults in {statistics['seconds']:.0f} s, {statistics['fencings']} fencings{needless}, "
            f"{statistics['kept']} changes acknowledged; recovered after {statistics['recovery']:.1f} s")


def of_run(rounds):
    """Returns the summary of all rounds."""
    if not rounds:
        return "no round was completed"
    faults = collections.Counter()
    for statistics in rounds:
        faults.update(statistics["faults"])
    sizes = collections.Counter(statistics["nodes"] for statistics in rounds)
    total = {key: sum(statistics[key] for statistics in rounds) for key in ("seconds", "fencings", "needless", "kept", "unsure", "refused")}
    most = {key: max(statistics[key] for statistics in rounds) for key in ("recovery", "longest_wait", "memory", "growth", "growth_age")}
    return "\n".join([
        f"{total['seconds'] / 60:.1f} minutes of faults in {len(rounds)} rounds: "
        + ", ".join(f"{count} with {size} nodes" for size, count in sorted(sizes.items())),
        f"{sum(faults.values())} faults: " + ", ".join(f"{count} {name}" for name, count in sorted(faults.items())),
        f"{total['fencings']} fencings, {total['needless']} of them unnecessary",
        f"{total['kept']} changes acknowledged with quorum, {total['unsure']} without, {total['refused']} refused; "
        f"the slowest response took {most['longest_wait']:.1f} s",
        f"the slowest recovery took {most['recovery']:.1f} s",
        f"a daemon used {most['memory'] / 1024:.0f} MiB at most, and grew by {most['growth'] / 1024:.1f} MiB at most after its start"])
