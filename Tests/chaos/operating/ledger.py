"""Remembers which configuration changes were acknowledged as durable. Each is a *note*: an attribute with a name that no other change uses."""
import contextlib
import itertools
import re
import threading
import time
from dataclasses import dataclass

NAME = re.compile(r"\bnote-\d+\b")
# The warnings with which a command says that its change is not durable.
NOT_DURABLE = re.compile(r"may be lost|disk")


@dataclass
class Note:
    """`owner` is the resource or node that has the attribute, if any. `promise` describes the acknowledgment, once there is one."""
    owner: str | None
    promise: str | None = None
    moment: float = 0


class Ledger:
    """Thread-safe."""

    def __init__(self):
        self.checked = 0
        self._notes, self._numbers, self._lock = {}, itertools.count(1), threading.Lock()

    def begin(self, owner=None):
        """Returns the name for a new note."""
        with self._lock:
            name = f"note-{next(self._numbers)}"
            self._notes[name] = Note(owner)
            return name

    def end(self, name, node, result):
        """Records the result of the command that has set a note."""
        with self._lock:
            if name in self._notes and result.returncode == 0 and not NOT_DURABLE.search(result.stderr):
                self._notes[name].promise, self._notes[name].moment = f"acknowledged by {node}", time.monotonic()

    @contextlib.contextmanager
    def giving_up(self, owner=None, named_in=None, missing_from=None):
        """Wraps a command that says that it discards notes: those of an owner, those that a text names, or those that a text does not name."""
        try:
            yield
        finally:
            named, kept = set(NAME.findall(named_in or "")), set(NAME.findall(missing_from or ""))
            with self._lock:
                self._notes = {name: note for name, note in self._notes.items()
                               if not (owner and note.owner == owner or name in named or missing_from is not None and name not in kept)}

    def settle(self, cib):
        """Returns (time, description) for each promised note that is missing from the CIB, and forgets all notes."""
        with self._lock:
            promised, self._notes = {name: note for name, note in self._notes.items() if note.promise}, {}
        self.checked += len(promised)
        present = set(NAME.findall(cib))
        return [(note.moment, f"lost: {name} was set, {note.promise} as durable") for name, note in promised.items() if name not in present]
