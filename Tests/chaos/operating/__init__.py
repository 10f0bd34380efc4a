"""The random operator, which mixes commands with faults on hosts that boot systemd. `Tests/chaos/operate` runs it."""
# Importing these registers their steps.
from operating import commands, faults, membership  # noqa: F401
