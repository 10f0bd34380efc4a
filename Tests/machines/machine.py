"""A machine with its own kernel, a power switch and an SSH login."""
import contextlib
import os
import signal
import subprocess
import threading

from checks import TIMEOUT, expect, note, wait_for
from harness import HARNESS, read_file, run, wait_until, write_file

# Link 0 is for the cluster and its clients. This one is for the BMCs and the test's logins, and never fails.
MANAGEMENT = 1
SOFTDOG_RESET = "softdog: Initiating system reboot"


class Machine:
    def __init__(self, name, hypervisor, network, directory, logs):
        """`directory` contains the image, the SSH key and the shared disk."""
        self.name, self.number, self.directory = name, network.hosts[name], f"{directory}/{name}"
        self.disks = [f"{self.directory}/system", f"{self.directory}/data", f"{directory}/shared"]
        self.interfaces = [(network.port(name, link), network.mac(name, link)) for link in range(network.links)]
        self.kernel_arguments = ["rw", f"systemd.hostname={name}"]
        # A machine whose kernel has panicked is still powered.
        self.is_powered, self.boots = False, 0
        self._hypervisor, self._logs, self._address, self._key = hypervisor, logs, network.addresses[name][MANAGEMENT], f"{directory}/key"
        self._kernel, self._connection, self._lock = None, None, threading.RLock()
        os.makedirs(self.directory)
        run("cp", "--sparse=always", f"{directory}/system", self.disks[0])
        run("truncate", "-s", "128M", self.disks[1])

    # Power.

    def power_on(self):
        with self._lock:
            if self.is_powered:
                return
            self.is_powered, self.boots = True, self.boots + 1
            with open(self._console_path(self.boots), "w") as console:
                self._kernel = self._hypervisor.start(self, stdin=subprocess.DEVNULL, stdout=console, stderr=console, start_new_session=True)
            threading.Thread(target=self._handle_exit, args=[self._kernel], daemon=True).start()

    def power_off(self):
        """Cuts the power. Whatever the guest has not written to its disks is lost."""
        with self._lock:
            self._kill()
            self.is_powered = False

    def pause(self, is_paused=True):
        with self._lock:
            self._kernel.send_signal(signal.SIGSTOP if is_paused else signal.SIGCONT)

    def console(self, boot):
        """Returns the console output of one boot. The first has the number 1."""
        return read_file(self._console_path(boot))

    def _console_path(self, boot):
        return f"{self._logs}/{self.name}.console.{boot}"

    def _handle_exit(self, kernel):
        kernel.wait()
        with self._lock:
            if kernel is not self._kernel:
                return
            self._kill()
            # User-mode Linux often crashes while it carries out a reset from an interrupt handler.
            if kernel.returncode != 0 and SOFTDOG_RESET not in self.console(self.boots):
                return note(f"  the kernel of {self.name} has crashed")
            self.is_powered = False
            if "reboot: Power down" not in self.console(self.boots):
                note(f"  {self.name} has reset itself")
                self.power_on()

    def _kill(self):
        if self._kernel:
            session = str(self._kernel.pid)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self._kernel.pid, signal.SIGKILL)
            # User-mode Linux has many processes, each of which can keep the disks and tap devices open.
            wait_until(TIMEOUT, lambda: subprocess.run(["pgrep", "--session", session], stdout=subprocess.DEVNULL).returncode)
        self._kernel = None
        if self._connection:
            self._connection.terminate()
            self._connection.wait()

    # Commands. They share one SSH connection, and fail with status 255 when the machine goes down.

    def wait_for_boot(self):
        wait_for(f"{self.name} to boot", self._connect, interval=1)

    def ssh(self, *options):
        """Returns the start of a command line that runs a command on the machine."""
        self._connect()
        return self._ssh("-o", "ProxyCommand=false", *options)

    def attempt(self, command):
        """Runs a shell command and returns the CompletedProcess."""
        return subprocess.run(["timeout", str(TIMEOUT), *self.ssh(), command], stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")

    def run(self, command):
        """Runs a shell command that must succeed, and returns its output."""
        result = self.attempt(command)
        expect(result.returncode == 0, f"{self.name}# {command}: exit status {result.returncode}\n{result.stdout}{result.stderr}")
        return result.stdout

    def type(self, command, answers=(), may_disconnect=False):
        """Runs a command on a terminal and returns the screen. Each answer has the form PROMPT=ANSWER."""
        note(f"  {self.name}# {command.splitlines()[0]}")
        path = f"{self._logs}/{self.name}.screen"
        write_file(path, f"{self.name}# {command}\n", "a")
        start = len(read_file(path))
        with open(path, "a") as file:
            status = subprocess.call([f"{HARNESS}/answer-prompts", *answers, "--", *self.ssh("-t"), f"set -e; export LANG=C.UTF-8; {command}"], stdout=file)
        screen = read_file(path)[start:]
        expect(status == 0 or status == 255 and may_disconnect, f"{self.name}# {command}: exit status {status}\n{screen[-3000:]}")
        return screen

    def _ssh(self, *options):
        return ["ssh", "-q", "-F", "none", "-S", f"{self.directory}/ssh", *options, f"root@{self._address}"]

    def _connect(self):
        with self._lock:
            if not self._kernel:
                return False
            if not self._connection or self._connection.poll() is not None:
                options = ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oBatchMode=yes", "-oConnectTimeout=30"]
                self._connection = subprocess.Popen(self._ssh("-M", "-N", "-i", self._key, *options), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            connection = self._connection
        wait_until(TIMEOUT, lambda: connection.poll() is not None or os.path.exists(f"{self.directory}/ssh"))
        return connection.poll() is None
