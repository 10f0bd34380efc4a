"""A node's disk: an ext4 file system on a loop device. It can lose unsynced writes, fill up, freeze, fail, and be replaced."""
import contextlib
import fcntl
import os
import struct
import subprocess
import threading
import time

from harness import freeze_guard

SIZE = 48 << 20
EXT4_IOC_SHUTDOWN = 0x8004587D
WITHOUT_LOG_FLUSH = struct.pack("I", 2)


class Disk:
    """Holds the node's state directory."""

    def __init__(self, image, mount_point):
        self.image, self.mount_point = image, mount_point
        self.is_attached = False
        self.has_failed = False
        self._frozen, self._freezing = None, threading.Lock()
        os.makedirs(mount_point)
        self.format()

    def format(self):
        """Replaces the disk with an empty one. It must not be mounted."""
        with open(self.image, "wb") as image:
            image.truncate(SIZE)
        subprocess.run(["mkfs.ext4", "-q", "-F", "-m", "0", self.image], check=True)

    def attach(self):
        subprocess.run(["mount", "-o", "loop", self.image, self.mount_point], check=True)
        self.is_attached, self.has_failed = True, False

    def fail(self):
        """Discards unsynced data and makes every write fail, until the disk is mounted again."""
        directory = os.open(self.mount_point, os.O_RDONLY)
        try:
            fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, WITHOUT_LOG_FLUSH)
        finally:
            os.close(directory)
        self.has_failed = True

    def cut_power(self):
        """Unmounts the disk and discards unsynced data, like a power failure. No process may still be using it."""
        if not self.is_attached:
            return
        self.thaw()
        self.fail()
        limit = time.monotonic() + 10
        while subprocess.run(["umount", self.mount_point], stderr=subprocess.DEVNULL, check=False).returncode:
            if time.monotonic() > limit:
                raise TimeoutError(f"{self.mount_point} is still in use 10 s after all processes were killed")
            time.sleep(0.05)  # A killed agent has not exited yet.
        self.is_attached = False

    def freeze(self):
        """Blocks every write until `thaw`, as during a snapshot. Returns False if the disk is not mounted, has failed, or is already frozen."""
        with self._freezing:
            if self._frozen is not None or self.has_failed:
                return False
            directory = os.open(self.mount_point, os.O_RDONLY)
            # While the disk is unmounted, the mount point is on the host's file system, which must never be frozen.
            system = os.fstatvfs(directory)
            if os.fstat(directory).st_dev == os.stat(os.path.dirname(self.mount_point)).st_dev or system.f_blocks * system.f_frsize > SIZE:
                os.close(directory)
                return False
            freeze_guard.freeze(self.mount_point, directory)
            self._frozen = directory
            return True

    def thaw(self):
        with self._freezing:
            if self._frozen is not None:
                freeze_guard.thaw(self.mount_point, self._frozen)
                os.close(self._frozen)
                self._frozen = None

    def make_read_only(self, is_read_only=True):
        """Remounts the disk, as the kernel does after an error. Returns False if that fails because a file is open for writing."""
        option = "remount,ro" if is_read_only else "remount,rw"
        return subprocess.run(["mount", "-o", option, self.mount_point], stderr=subprocess.DEVNULL, check=False).returncode == 0

    def fill(self):
        """Fills the disk. Does nothing while it is unmounted, because the mount point is then on the host's file system."""
        try:
            with open(f"{self.mount_point}/filler", "ab", buffering=0) as filler:
                # Check the open file, because another fault may unmount the disk at any moment.
                system = os.fstatvfs(filler.fileno())
                if not 0 < system.f_blocks * system.f_frsize <= SIZE:
                    return
                for size in (1 << 16, 1 << 9):
                    with contextlib.suppress(OSError):
                        while filler.write(b"x" * size):
                            pass
        except OSError:
            pass

    def empty(self):
        """Removes what `fill` wrote."""
        try:
            os.unlink(f"{self.mount_point}/filler")
        except OSError:
            pass
