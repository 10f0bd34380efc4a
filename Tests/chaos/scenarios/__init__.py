"""Scripted scenarios on an otherwise idle cluster. Each checks one guarantee."""
from scenarios import cib_durability, disks, fencing, joining, memory_growth, pauses, self_tests
from scenarios.scenario import SCENARIOS

__all__ = ["SCENARIOS", "cib_durability", "disks", "fencing", "joining", "memory_growth", "pauses", "self_tests"]
