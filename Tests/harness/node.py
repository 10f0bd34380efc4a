"""Starts processes on nodes, finds them, and powers nodes off."""
import contextlib
import glob
import os
import re
import signal
import subprocess

from harness import BINARIES, HARNESS, read_file, run, wait_until

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


class Node:
    """A node that shares the host's files and keeps its own below `directory` (lockstepd --root).

    Without a `network` it uses the host's loopback interface. With a cgroup (`group`), all its processes can be frozen or killed at once.
    """

    def __init__(self, name, directory, network=None, group=None):
        self.name, self.directory, self.network, self.group = name, directory, network, group

    def spawn(self, words, log=None, setup=None, env=None):
        """Starts a background process whose output is appended to the file `log`, or goes to a pipe.

        With `setup`, a shell command, the process gets a private /run and the mounts that the command makes; $directory is set for it.
        """
        if self.network and setup:
            script = f'mount -t tmpfs tmpfs /run && mkdir /run/lock && directory=$0 && {setup} && exec "$@"'
            words = ["ip", "netns", "exec", self.network.namespace(self.name), "sh", "-c", script, self.directory, *words]
        elif self.network:
            words = ["nsenter", f"--net={self.network.namespace_path(self.name)}", *words]
        if self.group:
            words = ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', self.group.path, *words]
        return _start(words, log, {**(env or os.environ), "LOCKSTEP_ROOT": self.directory})

    def start_lockstepd(self, *options, **spawn_options):
        return self.spawn([f"{BINARIES}/lockstepd", "--root", self.directory, "--node", self.name, "--foreground", *options], **spawn_options)

    def pids(self):
        """Returns the processes that are in the node's network namespace or have its directory in their environment."""
        found = []
        for pid in (int(name) for name in os.listdir("/proc") if name.isdigit() and int(name) != os.getpid()):
            if self._is_in_namespace(pid) or f"LOCKSTEP_ROOT={self.directory}" in read_file(f"/proc/{pid}/environ").split("\0"):
                found.append(pid)
        return found

    def _is_in_namespace(self, pid):
        with contextlib.suppress(OSError):
            return self.network and os.path.samefile(f"/proc/{pid}/ns/net", self.network.namespace_path(self.name))

    def kill(self):
        """Kills every process of the node, as a loss of power would, but its network stack stays up."""
        if self.group:
            self.group.kill()
            return
        while pids := self.pids():
            send_signal(pids, signal.SIGKILL)
            # Corosync leaves files in shared memory; its flight recorder alone takes 8 MB.
            if leftovers := [path for pid in pids for path in glob.glob(f"/dev/shm/qb*-{pid}-*") if re.match(rf".*/qb(-corosync)?-{pid}-", path)]:
                run("rm", "-rf", *leftovers)
        # It is in memory on a real node, and would tell the next daemon that this one has crashed.
        with contextlib.suppress(FileNotFoundError):
            os.unlink(f"{self.directory}/run/actions/daemon.memory")


class Container(Node):
    """A node with its own file system, host name and process IDs. `pid` is its init process, or None while it is powered off."""

    pid = None
    _background, _unshare = (), None

    def boot_overlay(self, layer, shared, has_systemd=False):
        """Powers the node on with the host's files, a `Layer` on top, and `shared` mounted at /run/lab.

        Without systemd, no daemon is started. With it, the node needs a cgroup, and the layer needs `prepare_for_systemd`.
        """
        words = ["--mount-proc", f"{HARNESS}/boot-overlay", self.name, self.directory, layer, shared]
        self._boot(["--cgroup", *words, "systemd"] if has_systemd else words, "run/ready")

    def boot_systemd(self, root):
        """Powers the node on and starts the systemd that is installed below `root`."""
        self._boot(["--cgroup", f"{HARNESS}/boot-systemd", self.name, self.network.addresses[self.name][0], root], "")

    def _boot(self, words, ready_file):
        self.network.attach(self.name)
        self._unshare = self.spawn(["unshare", "--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", *words], self.log)
        outer = self._unshare.pid

        def init():
            return int(read_file(f"/proc/{outer}/task/{outer}/children") or 0)

        if not wait_until(60, lambda: os.path.exists(f"/proc/{init()}/root/{ready_file}")):
            raise RuntimeError(f"{self.name} did not boot: {self.log_tail()}")
        self.pid = init()

    def find_init(self):
        """Returns the init process of a container that another program booted, or None."""
        return next((pid for pid in self.pids() if re.search(r"(?m)^NSpid:\t.*\t1$", read_file(f"/proc/{pid}/status"))), None)

    def is_up(self):
        return os.path.exists(f"/proc/{self.pid}")

    def has_rebooted(self):
        """Returns whether the container has ended because it called reboot(2) to restart, which sends SIGHUP to its init process."""
        return not self.is_up() and self._unshare.wait() == -signal.SIGHUP

    def power_off(self):
        """Kills the init process, which takes all others with it, and removes the node from the network."""
        if self.pid:
            send_signal([self.pid], signal.SIGKILL)
            # nsenter stops when its child is stopped, and the container cannot end until it has reaped that child.
            for process in self._background:
                process.send_signal(signal.SIGCONT)
            if not wait_until(60, lambda: not self.is_up(), 0.005):
                raise RuntimeError(f"the processes of {self.name} did not exit")
        self.pid, self._background = None, ()
        self.network.detach(self.name)

    @property
    def log(self):
        return f"{self.directory}.log"

    def log_tail(self):
        return "\n".join(read_file(self.log).splitlines()[-20:])

    def start(self, *words, environment=None, is_piped=False):
        """Starts a background process inside the container."""
        self._background += (_start(self._enter(words), None if is_piped else self.log, _environment("root") | (environment or {})),)
        return self._background[-1]

    def run(self, *words, text="", user=None, limit=90, environment=None):
        """Runs a command inside the container with `text` as its input. The exit status is 124 after `limit` seconds (None: no limit)."""
        if user:
            words = ["setpriv", f"--reuid={user}", "--regid=haclient", "--clear-groups", *words]
        try:
            return subprocess.run(
                self._enter(["timeout", str(limit), *words] if limit else words), env=_environment(user or "root") | (environment or {}),
                input=text, capture_output=True, text=True, errors="replace", check=False, timeout=limit and limit + 5)
        except subprocess.TimeoutExpired as error:
            return subprocess.CompletedProcess(words, 124, (error.stdout or b"").decode(), "timed out")

    def _enter(self, words):
        return ["nsenter", "-t", str(self.pid), "-m", "-u", "-i", "-n", "-p", "--wd=/tmp", "--", *words]


def _environment(user):
    home = "/root" if user == "root" else "/tmp"
    return {"PATH": PATH, "HOME": home, "USER": user, "LOGNAME": user, "TERM": "dumb", "LC_ALL": "C.UTF-8", "TZ": "UTC"}


def _start(words, log, env):
    with open(log, "ab") if log else contextlib.nullcontext(subprocess.PIPE) as output:
        return subprocess.Popen(words, env=env, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
