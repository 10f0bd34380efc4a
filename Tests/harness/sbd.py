"""Runs Debian's sbd alongside the cluster daemons, with a shared disk or diskless."""
import os
import subprocess


class SBD:
    """The disk is /run/lab/disk on the nodes. There is no watchdog device: sbd resets the node itself, which it always tries first."""

    # The settings of /etc/default/sbd, which both sbd and Pacemaker read.
    ENVIRONMENT = {"SBD_WATCHDOG_TIMEOUT": "5", "SBD_SYNC_RESOURCE_STARTUP": "yes", "SBD_MOVE_TO_ROOT_CGROUP": "no"}
    STOP_COMMAND = "kill $(cat /run/sbd.pid)"

    def __init__(self, shared, has_disk):
        self.disk = None
        if has_disk:
            with open(f"{shared}/disk.image", "wb") as file:
                file.truncate(4 << 20)
            device = subprocess.check_output(["losetup", "--find", "--show", f"{shared}/disk.image"], text=True).strip()
            # A loop device that is detached while open disappears with its last user, however this program exits.
            self.disk = os.open(device, os.O_RDONLY)
            subprocess.run(["losetup", "--detach", device], check=True)
            os.symlink(device, f"{shared}/disk")
            subprocess.run(["sbd", "-R", "-d", device, "create"], check=True, stdout=subprocess.DEVNULL)

    def start_command(self):
        """Returns a shell command that starts sbd unless it is running. It detaches, because diskless sbd blocks until a cluster answers."""
        disk = "" if self.disk is None else "-d /run/lab/disk"
        return f"pgrep -x sbd || setsid -f sbd -R -P -w /dev/null {disk} -p /run/sbd.pid watch >/dev/null 2>&1"

    def close(self):
        if self.disk is not None:
            os.close(self.disk)
