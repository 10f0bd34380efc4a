"""Debian's sbd beside the daemons of each node, with a disk that all share or without one."""
import os
import subprocess


class SBD:
    """The disk is /run/lab/disk on the nodes. No watchdog is behind sbd: it resets the machine by itself, as it tries first anyway."""

    # What /etc/default/sbd says to sbd and to Pacemaker alike.
    ENVIRONMENT = {"SBD_WATCHDOG_TIMEOUT": "5", "SBD_SYNC_RESOURCE_STARTUP": "yes", "SBD_MOVE_TO_ROOT_CGROUP": "no"}
    STOP = "kill $(cat /run/sbd.pid)"

    def __init__(self, shared, has_disk):
        self.disk = None
        if has_disk:
            with open(f"{shared}/disk.image", "wb") as file:
                file.truncate(4 << 20)
            device = subprocess.check_output(["losetup", "--find", "--show", f"{shared}/disk.image"], text=True).strip()
            # A device that is detached while it is open goes with its last user, however this program ends.
            self.disk = os.open(device, os.O_RDONLY)
            subprocess.run(["losetup", "--detach", device], check=True)
            os.symlink(device, f"{shared}/disk")
            subprocess.run(["sbd", "-R", "-d", device, "create"], check=True, stdout=subprocess.DEVNULL)

    def start(self):
        """A line of the shell that starts it unless it runs. Without a disk it returns only when a cluster answers: nobody waits."""
        variables = " ".join(f"{name}={value}" for name, value in self.ENVIRONMENT.items())
        disk = "" if self.disk is None else "-d /run/lab/disk"
        return f"pgrep -x sbd || {variables} setsid -f sbd -R -P -w /dev/null {disk} -p /run/sbd.pid watch >/dev/null 2>&1"

    def close(self):
        """Gives the disk up."""
        if self.disk is not None:
            os.close(self.disk)
