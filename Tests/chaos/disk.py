"""A node's disk: a file system of its own, in a file. It can lose what was not brought to disk, fill up, freeze, fail, and be replaced."""
import contextlib
import fcntl
import os
import struct
import subprocess
import threading
import time

import thawing

SIZE = 48 << 20
EXT4_IOC_SHUTDOWN = 0x8004587D
WITHOUT_LOG_FLUSH = struct.pack("I", 2)


class Disk:
    """Where a node keeps its state."""

    def __init__(self, image, place):
        self.image, self.place = image, place
        self.is_attached = False
        self.has_failed = False
        self._frozen, self._freezing = None, threading.Lock()
        os.makedirs(place)
        self.format()

    def format(self):
        """A new, empty disk; the old one must not be attached."""
        with open(self.image, "wb") as image:
            image.truncate(SIZE)
        subprocess.run(["mkfs.ext4", "-q", "-F", "-m", "0", self.image], check=True)

    def attach(self):
        subprocess.run(["mount", "-o", "loop", self.image, self.place], check=True)
        self.is_attached, self.has_failed = True, False

    def fail(self):
        """From now on every write fails, and what was not brought to disk is lost, until the disk is attached anew."""
        folder = os.open(self.place, os.O_RDONLY)
        try:
            fcntl.ioctl(folder, EXT4_IOC_SHUTDOWN, WITHOUT_LOG_FLUSH)
        finally:
            os.close(folder)
        self.has_failed = True

    def cut_power(self):
        """What a power cut does to it: only what was brought to disk is there afterwards. Nobody may use it any more."""
        if not self.is_attached:
            return
        self.thaw()
        self.fail()
        limit = time.monotonic() + 10
        while subprocess.run(["umount", self.place], stderr=subprocess.DEVNULL, check=False).returncode:
            if time.monotonic() > limit:
                raise TimeoutError(f"{self.place} is still in use 10 s after the end of all processes")
            time.sleep(0.05)  # A killed agent is still going.
        self.is_attached = False

    def freeze(self):
        """Every write waits until `thaw`, as during a snapshot. Returns whether it worked: not while the disk is not attached."""
        with self._freezing:
            if self._frozen is not None or self.has_failed:
                return False
            directory = os.open(self.place, os.O_RDONLY)
            # Without the disk, its place is a directory of this machine, whose file system must never be frozen.
            system = os.fstatvfs(directory)
            if os.fstat(directory).st_dev == os.stat(os.path.dirname(self.place)).st_dev or system.f_blocks * system.f_frsize > SIZE:
                os.close(directory)
                return False
            thawing.freeze(self.place, directory)
            self._frozen = directory
            return True

    def thaw(self):
        with self._freezing:
            if self._frozen is not None:
                thawing.thaw(self.place, self._frozen)
                os.close(self._frozen)
                self._frozen = None

    def make_read_only(self, is_read_only=True):
        """As file systems do when they find an error; whether it worked: not while a file is open for writing."""
        option = "remount,ro" if is_read_only else "remount,rw"
        return subprocess.run(["mount", "-o", option, self.place], stderr=subprocess.DEVNULL, check=False).returncode == 0

    def fill(self):
        """Writes a file until nothing more fits; nothing while the disk is not attached, when its place is a folder of this machine."""
        try:
            with open(f"{self.place}/filler", "ab", buffering=0) as filler:
                # Asked of the open file, since another fault may take the disk away at any moment.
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
            os.unlink(f"{self.place}/filler")
        except OSError:
            pass
