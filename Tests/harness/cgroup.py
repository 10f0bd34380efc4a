"""Control groups, which kill or freeze all processes of a node at once, as a hypervisor does with a virtual machine."""
import os
import time

from harness import read_file, wait_until, write_file


def unified_hierarchy():
    """Returns the mount point of cgroup v2, or None."""
    return next((words[1] for words in map(str.split, read_file("/proc/self/mounts").splitlines()) if words[2] == "cgroup2"), None)


def systemd_hierarchy():
    """Returns the hierarchy for containers that run systemd, which has required cgroup v2 since version 258."""
    return unified_hierarchy() or "/sys/fs/cgroup/systemd"


def remove_tree(path):
    """Removes a cgroup that has no processes left, along with its descendants."""
    # Killed processes take a moment to leave.
    wait_until(60, lambda: "populated 1" not in read_file(f"{path}/cgroup.events"))
    for directory, _, _ in os.walk(path, topdown=False):
        os.rmdir(directory)


class ControlGroup:
    def __init__(self, path):
        self.path = path
        os.makedirs(path, exist_ok=True)

    def kill(self):
        """Kills all processes and waits until they are gone."""
        write_file(f"{self.path}/cgroup.kill", "1")
        while "populated 1" in read_file(f"{self.path}/cgroup.events"):
            time.sleep(0.002)

    def add(self, pid):
        write_file(f"{self.path}/cgroup.procs", str(pid))

    def cpu_seconds(self):
        """Returns the CPU time that processes have used while in this group, including the threads and children that have exited."""
        return int(dict(map(str.split, read_file(f"{self.path}/cpu.stat").splitlines()))["usage_usec"]) / 1e6

    def freeze(self, is_frozen=True):
        write_file(f"{self.path}/cgroup.freeze", str(int(is_frozen)))

    def remove(self):
        self.kill()
        remove_tree(self.path)
