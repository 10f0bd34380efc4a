"""Tells what went wrong in a cluster, with what happened before, and keeps what is needed to find out why."""
import shutil

# How much of the story before a violation is told, and how many violations.
SECONDS, LINES, MOST = 15, 50, 12
WIDTH = 170


def report(trial, command):
    """Prints all violations; the exit status of the cluster: 1 when something is wrong that nothing excuses."""
    violations = sorted(trial.judge.violations, key=lambda violation: violation.doubt is not None)
    if not violations:
        return 0
    story, told = trial.cluster.story, -SECONDS
    for violation in violations[:MOST]:
        second = violation.moment - story.began
        verdict = f"IN DOUBT ({violation.doubt})" if violation.doubt else "WRONG"
        print(f"{verdict}, at {second:.1f} s: {violation.text}")
        if abs(second - told) > SECONDS / 3:  # Else the story before it is the one that was just told.
            tell([entry for entry in story.told(second - SECONDS, second + 0.5) if matters(entry, violation.text)])
            told = second
    if len(violations) > MOST:
        print(f"and {len(violations) - MOST} more")
    for name, machine in trial.cluster.machines.items():
        shutil.copytree(machine.disk.place, f"{trial.cluster.place.folder}/{name}/state", dirs_exist_ok=True, symlinks=True)
    with open(f"{trial.cluster.place.folder}/violations", "w", encoding="utf-8") as file:
        file.writelines(f"{violation.text}\n" for violation in violations)
    print(f"Everything is in {trial.cluster.place.folder}. Again: {command}", flush=True)
    return int(any(violation.doubt is None for violation in violations))


def matters(entry, violation):
    """What an agent does to services that the violation does not name is left out, and what the nodes think of the operators' changes."""
    _, who, text = entry
    if "has no effect" in text:
        return False
    words = text.split()
    return who != "agents" or words[0] in ("FENCE", "VIOLATION") or words[-1] == "failed" or words[1] in violation.split()


def tell(entries):
    """A line an event: what several nodes say within half a second is told once, with all of them."""
    lines = []
    for moment, who, text in entries:
        same = next((line for line in reversed(lines) if moment - line[0] < 0.5 and line[2] == text), None)
        if not same:
            lines.append((moment, [who], text))
        elif who not in same[1]:
            same[1].append(who)
    for moment, nodes, text in lines[-LINES:]:
        print(f"  {moment:8.2f}  {' '.join(sorted(nodes)):<14}  {text}"[:WIDTH])
