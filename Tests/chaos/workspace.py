"""The directories, cgroups and helper programs of a chaos run, and their cleanup."""
import contextlib
import os
import shutil
import subprocess
import tempfile
from dataclasses import dataclass

from harness.cgroup import ControlGroup, unified_hierarchy

HERE = os.path.dirname(os.path.abspath(__file__))
NAME = "lockstep-chaos"
# The programs that the nodes use: source file, installed path, and additional compiler options.
PROGRAMS = [
    ("service.c", "ocf/resource.d/chaos/Thing", []), ("fence_chaos.c", "fence/fence_chaos", []), ("heartbeat.c", "heartbeat", []),
    ("wall_clock.c", "wall_clock.so", ["-shared", "-fPIC"]), ("slow_disk.c", "slow_disk.so", ["-shared", "-fPIC"])]


@dataclass
class Workspace:
    """The directories of one cluster. `group` is the path of a cgroup."""
    directory: str
    disks: str
    group: str
    programs: str


@contextlib.contextmanager
def temporary_workspace():
    """Creates a directory and a cgroup named after this process. Both are removed afterwards, except for clusters that are kept."""
    _sweep()
    directory = f"{tempfile.gettempdir()}/{NAME}.{os.getpid()}"
    group = ControlGroup(f"{unified_hierarchy()}/{NAME}.{os.getpid()}")
    try:
        for source, name, options in PROGRAMS:
            os.makedirs(os.path.dirname(f"{directory}/programs/{name}"), exist_ok=True)
            subprocess.run(["cc", "-O2", *options, f"{HERE}/programs/{source}", "-o", f"{directory}/programs/{name}"], check=True)
        yield directory, group
    finally:
        group.remove()
        shutil.rmtree(f"{directory}/programs", ignore_errors=True)
        with contextlib.suppress(OSError):  # The directory is not empty if a cluster is kept.
            os.rmdir(directory)


def _sweep():
    """Removes the directories and cgroups of runs that were killed. Their processes and mounts are already gone."""
    for parent in (tempfile.gettempdir(), unified_hierarchy()):
        for name in os.listdir(parent):
            owner = name.removeprefix(f"{NAME}.")
            if owner == name or not owner.isdigit() or os.path.exists(f"/proc/{owner}"):
                continue
            if parent == unified_hierarchy():
                ControlGroup(f"{parent}/{name}").remove()
            elif os.path.exists(f"{parent}/{name}/programs"):  # Directories that were kept on purpose have no programs.
                shutil.rmtree(f"{parent}/{name}", ignore_errors=True)
