"""Exact stories on a quiet cluster, each with a promise that is kept or not."""
from scenarios import disks, documents, fencing, joining, judges, upkeep
from scenarios.scenario import SCENARIOS

__all__ = ["SCENARIOS", "disks", "documents", "fencing", "joining", "judges", "upkeep"]
