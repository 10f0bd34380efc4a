"""The kinds of fault. Each is a function that breaks something, waits, and repairs it."""
from faults import administration, agents, disks, links, machines
from faults.kind import KINDS

__all__ = ["KINDS", "administration", "agents", "disks", "links", "machines"]
