"""Prints the results of a week, and explains each violation with its event and the hosts' journals."""
import re
import time
from collections import Counter

from week.checker import SECOND_COPY

# How many violations are explained, and how many lines each explanation has from its beginning and from its end.
MOST, LINES = 8, 20
WIDTH = 200
# What explains the loss of a node, and for how many seconds before it.
_ABOUT_NODES, NODE_SECONDS = re.compile(r"(?i)^event |fenc|unclean|token|\bring\b|member|_stop_0 on|lockstepd\.service"), 15
# Events of the daemon that repeat its other messages.
_REPETITIONS = re.compile(r": event (transition-|resource-failed|action-started)")


def downtime_by(key, outages):
    seconds = Counter()
    for outage in outages:
        seconds[outage[key]] += outage["seconds"]
    return seconds


def read_journals(week):
    """Returns (moment, text) for each entry on either host, on the monotonic clock."""
    entries, offset = [], time.time() - time.monotonic()
    for host in week.pair.hosts:
        for line in host.run("journalctl", "--merge", "--output=short-unix").stdout.splitlines():
            if match := re.match(r"(\d+\.\d+) (.*)", line):
                entries.append((float(match[1]) - offset, match[2]))
    return entries


def print_summary(week):
    outages = week.outages()
    print(f"{sum(bool(event.began) for event in week.events)} events in {(week.ended or time.monotonic()) - week.began:.0f} s; "
          f"the clients' total downtime was {sum(outage['seconds'] for outage in outages):.1f} s")
    for key in ("service", "kind"):
        print(f"  by {key}: " + ", ".join(f"{name} {seconds:.1f}" for name, seconds in downtime_by(key, outages).most_common()))
    if copies := week.checker.brief_second_copies:
        print(f"note: commands started {copies} second copies of services that had moved; each was gone within {SECOND_COPY} s")
    for text in week.failed_commands:
        print(f"note: {text}"[:WIDTH])


def print_violations(week, journals):
    """Violations with a new combination of kind and event are explained; the others are only listed."""
    explained = set()
    for violation in week.checker.violations:
        # A violation is often established long after its cause, but the next event on its service waits for that.
        event = None if week.ended and violation.moment > week.ended else week.last_event(violation.service, violation.moment)
        print(f"VIOLATION at {violation.moment - week.began:.1f} s, after {event or 'the events'}: {violation.text}")
        if (key := (violation.kind, event and event.kind.name)) in explained or len(explained) == MOST:
            continue
        explained.add(key)
        begin = min(violation.since, event.began if event else violation.since) - (0.5 if violation.service else NODE_SECONDS)
        entries = [entry for entry in week.timeline + journals if begin <= entry[0] <= violation.moment]
        _print_log([(moment - week.began, text) for moment, text in sorted(entries) if _explains(text, violation.service, event)])


def _explains(text, service, event):
    if _REPETITIONS.search(text):
        return False
    if not service:
        return _ABOUT_NODES.search(text)
    unit = [f"{service.agent.partition(':')[2]}.service"] * service.agent.startswith("systemd:")
    return any(word in text for word in (service.name, *unit, f"{event}:", "daemon-reexec"))


def _print_log(entries):
    """A message that both hosts log, or that one repeats, is printed at most once a second."""
    lines, printed_at = [], {}
    for second, text in entries:
        message = text.partition("]: ")[2] or text
        if message not in printed_at or second > printed_at[message] + 1:
            printed_at[message] = second
            lines.append(f"  {second:8.2f}  {text}"[:WIDTH])
    print("\n".join(lines if len(lines) <= 2 * LINES else [*lines[:LINES], "       ...", *lines[-LINES:]]))
