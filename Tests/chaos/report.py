"""Prints each violation with the events that led up to it, and saves the state needed to debug it."""
import shutil

# How many seconds and lines of the timeline are printed before a violation, and how many violations are printed.
SECONDS, LINES, MOST = 15, 50, 12
WIDTH = 170
# The exit status of one cluster's run. FLAKY means that every violation may have been caused by an overloaded host.
PASSED, FAILED, FLAKY = 0, 1, 2


def report(trial, command):
    """Prints the violations, and returns PASSED, FLAKY or FAILED."""
    if not trial.violations.entries:
        return PASSED
    for name, machine in trial.cluster.machines.items():
        shutil.copytree(machine.disk.mount_point, f"{trial.cluster.workspace.directory}/{name}/state", dirs_exist_ok=True, symlinks=True)
    return print_violations(trial.violations.entries, trial.cluster.timeline, trial.cluster.workspace.directory, command)


def print_violations(violations, timeline, directory, command):
    """Returns FLAKY or FAILED. `directory` is where the reader finds the logs, and `command` repeats the run."""
    violations, told = sorted(violations, key=lambda violation: violation.doubt is not None), -SECONDS
    for violation in violations[:MOST]:
        second = violation.moment - timeline.began
        verdict = f"flaky: ({violation.doubt})" if violation.doubt else "VIOLATION"
        print(f"{verdict} at {second:.1f} s: {violation.text}")
        if abs(second - told) > SECONDS / 3:  # Otherwise this part of the timeline has just been printed.
            print_timeline([entry for entry in timeline.between(second - SECONDS, second + 0.5) if matters(entry, violation.text)])
            told = second
    if len(violations) > MOST:
        print(f"and {len(violations) - MOST} more")
    with open(f"{timeline.directory}/violations", "w", encoding="utf-8") as file:
        file.writelines(f"{violation.text}\n" for violation in violations)
    print(f"Logs are in {directory}. To repeat this run: {command}", flush=True)
    return FLAKY if all(violation.doubt for violation in violations) else FAILED


def matters(entry, violation):
    """Filters out actions on resources that the violation does not name, and warnings about the operators' properties."""
    _, who, text = entry
    if "has no effect" in text:
        return False
    words = text.split()
    return who != "agents" or words[0] in ("FENCE", "VIOLATION") or words[-1] == "failed" or words[1] in violation.split()


def print_timeline(entries, limit=LINES):
    """Prints one line per event. An event that several nodes log within half a second is printed once, with all their names."""
    lines = []
    for moment, who, text in entries:
        same = next((line for line in reversed(lines) if moment - line[0] < 0.5 and line[2] == text), None)
        if not same:
            lines.append((moment, [who], text))
        elif who not in same[1]:
            same[1].append(who)
    for moment, nodes, text in lines[-limit:]:
        print(f"  {moment:8.2f}  {' '.join(sorted(nodes)):<14}  {text}"[:WIDTH])
