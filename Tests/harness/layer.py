"""Files that container nodes see on top of the host's /usr, /etc and /var. Nothing is installed into the host."""
import os
import shutil
import stat

from harness import BINARIES, REPOSITORY, run


class Layer:
    def __init__(self, path):
        self.path = path
        for directory in ("usr/sbin", "etc", "var/lib"):
            os.makedirs(f"{path}/{directory}")
        # Pacemaker's state directories, with their owners and permissions.
        run("cp", "-a", "/var/lib/pacemaker", f"{path}/var/lib/", check=False)
        run("find", f"{path}/var/lib/pacemaker", "-type", "f", "-delete", check=False)

    def install_lockstep(self, *parts, binaries=BINARIES):
        """Installs the given parts of packaging/install under /usr."""
        run(f"{REPOSITORY}/packaging/install", *parts, env=os.environ | {"DESTDIR": self.path, "PREFIX": "/usr", "LOCKSTEP_BIN": binaries})

    def add(self, source, target):
        shutil.copy(source, self._prepare(target))

    def compile(self, source, target, *options):
        run("cc", "-O2", "-o", self._prepare(target), source, *options)

    def hide(self, path):
        """Hides a file of the host with an overlayfs whiteout, unless the layer replaces that file."""
        if os.path.lexists(path) and not os.path.lexists(self.path + path):
            os.mknod(self._prepare(path), stat.S_IFCHR, 0)

    def _prepare(self, target):
        os.makedirs(os.path.dirname(self.path + target), exist_ok=True)
        return self.path + target
