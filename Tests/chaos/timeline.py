"""Merges the events from the harness, the agents and the daemons' logs, using the host's monotonic clock."""
import os
import re
import threading
import time

# The log events that explain what the cluster did. There are hundreds of others.
NOTABLE = re.compile(
    r"event (node-|ring-formed|quorum-changed|controller-changed|fencing-|resource-failed|scheduling-failed)|(warning|error): ")
PREFIX = re.compile(r"^(\S+ ){1,2}lockstepd\[\d+\] (info: event )?")


class Timeline:
    """Writes `timeline.log` and a `NODE.log` for each daemon. Times are in seconds since the run began."""

    def __init__(self, directory, truth, is_verbose=False):
        self.directory, self.truth, self.is_verbose = directory, truth, is_verbose
        self.began = time.monotonic()
        self.lock = threading.Lock()
        self.file = open(f"{directory}/timeline.log", "w", buffering=1, encoding="utf-8")

    def note(self, who, text):
        """Records something that the harness did or observed."""
        line = f"{time.monotonic() - self.began:8.2f}  {who:<8}  {text}"
        with self.lock:
            self.file.write(line + "\n")
            if self.is_verbose:
                print(line, flush=True)

    def listen(self, node, pipe):
        """Copies a daemon's output to its log until it exits."""
        with open(f"{self.directory}/{node}.log", "ab", buffering=0) as log:
            for line in pipe:
                log.write(b"%8.2f  " % (time.monotonic() - self.began) + line)

    def between(self, begin, end):
        """Returns the notable events between two times as a sorted list of (second, source, text)."""
        entries = []
        for name in sorted(os.listdir(self.directory)):
            if not name.endswith(".log") or name in ("agents.log", "late.log"):
                continue
            with open(f"{self.directory}/{name}", encoding="utf-8", errors="replace") as lines:
                for line in lines:
                    second = float(line[:8]) if line[:8].strip().replace(".", "").isdigit() else -1
                    if not begin <= second <= end:
                        continue
                    text = line[10:].rstrip()
                    if name == "timeline.log":
                        entries.append((second, text[:8].strip(), text[10:]))
                    elif NOTABLE.search(text):
                        entries.append((second, name[:-4], PREFIX.sub("", text)))
        for moment, text in self.truth.log(begin + self.began):
            second = moment - self.began
            if second <= end and " monitor:" not in text:
                entries.append((second, "agents", text))
        return sorted(entries, key=lambda entry: entry[0])
