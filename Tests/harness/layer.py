"""Files that container nodes see on top of the host's /usr, /etc and /var. Nothing is installed into the host."""
import glob
import os
import shutil
import stat

from harness import BINARIES, HARNESS, REPOSITORY, debs, run, write_file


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
        run(f"{HARNESS}/shared-output", "DESTDIR", f"{REPOSITORY}/packaging/install", *parts,
            env=os.environ | {"DESTDIR": self.path, "PREFIX": "/usr", "LOCKSTEP_BIN": binaries})

    def prepare_for_systemd(self, keeps_pacemaker=False):
        """Makes the host look like a new installation without Corosync and Pacemaker, on which only the journal and D-Bus start at boot.

        Call it after `install_lockstep`, or with `keeps_pacemaker` for hosts that are to run Corosync and Pacemaker instead.
        """
        if not keeps_pacemaker:
            # The units were installed in /lib, which is a link to /usr/lib.
            run("cp", "-a", f"{self.path}/lib", f"{self.path}/usr/")
            for unit in ("corosync", "pacemaker"):
                self.hide(f"/usr/lib/systemd/system/{unit}.service")
        for pattern in ("/etc/systemd/system/*", "/usr/lib/systemd/system/*.wants", "/usr/lib/systemd/system/*.requires",
                        "/usr/lib/systemd/system-generators/*",
                        "/etc/init.d/corosync", "/etc/init.d/pacemaker", "/etc/corosync/corosync.conf", "/etc/corosync/authkey", "/var/lib/lockstep",
                        "/etc/pacemaker/authkey", "/etc/fstab", "/usr/sbin/policy-rc.d"):
            for path in glob.glob(pattern):
                self.hide(path)
        # An empty file gives each boot a new ID. Without the file, systemd would enable every unit.
        write_file(f"{self.path}/etc/machine-id", "")
        write_file(f"{self.path}/etc/systemd/journald.conf", "[Journal]\nStorage=persistent\nReadKMsg=no\nAudit=\n")
        write_file(f"{self.path}/usr/lib/systemd/system/multi-user.target.d/test.conf",
                   "[Unit]\nWants=systemd-journald.service systemd-journal-flush.service systemd-sysusers.service dbus.service\n"
                   "Wants=systemd-tmpfiles-setup.service\n")
        # Only these directories are the node's own.
        write_file(f"{self.path}/usr/lib/systemd/system/systemd-tmpfiles-setup.service.d/test.conf",
                   "[Service]\nExecStart=\nExecStart=systemd-tmpfiles --create --boot --prefix=/run --prefix=/var\n")
        # After an inherited mount has failed to unmount, systemd 252 sometimes never runs the stop job of swap.target, and a reboot hangs.
        for unit, target in (("default.target", "/usr/lib/systemd/system/multi-user.target"), ("systemd-journald-audit.socket", "/dev/null"),
                             ("systemd-remount-fs.service", "/dev/null"), ("swap.target", "/dev/null")):
            os.symlink(target, self._prepare(f"/usr/lib/systemd/system/{unit}"))

    def install_pacemaker_remote(self):
        """Adds pacemaker-remoted, its disabled unit, and a key. The package cannot be installed next to `pacemaker`, so it is only unpacked."""
        run("dpkg-deb", "--extract", debs.fetch("pacemaker-remote", version_of="pacemaker"), files := f"{self.path}/pacemaker-remote")
        self.add(f"{files}/usr/sbin/pacemaker-remoted", "/usr/sbin/pacemaker-remoted")
        self.add(glob.glob(f"{files}/**/pacemaker_remote.service", recursive=True)[0], "/usr/lib/systemd/system/pacemaker_remote.service")
        write_file(f"{self.path}/etc/pacemaker/authkey", os.urandom(128).hex())

    def add(self, source, target):
        shutil.copy(source, self._prepare(target))

    def compile(self, source, target, *options):
        run("cc", "-O2", "-o", self._prepare(target), source, *options)

    def hide(self, path):
        """Hides a file of the host with an overlayfs whiteout, unless the layer replaces that file."""
        if os.path.lexists(path) and not os.path.lexists(self.path + path):
            os.mknod(self._prepare(path), stat.S_IFCHR, 0)

    def empty(self, directory):
        """Hides everything that the host has in a directory."""
        os.makedirs(self.path + directory)
        os.setxattr(self.path + directory, "trusted.overlay.opaque", b"y")

    def _prepare(self, target):
        os.makedirs(os.path.dirname(self.path + target), exist_ok=True)
        return self.path + target
