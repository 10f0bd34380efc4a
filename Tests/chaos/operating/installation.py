"""One cluster under the random operator: its hosts, its kind of fencing, and the checks that run all the time."""
import contextlib
import functools
import json
import os
import re
import shutil
import struct
import subprocess
import threading
import time

import api
from harness import final_check, read_file, run, write_file
from harness.lab import SERVICE_ADDRESS, Lab
from harness.watchdog import Watchdog
from host_load import HostLoad
from operating import layer, processes
from operating.inbox import Inbox
from operating.ledger import Ledger
from timeline import Timeline
from violations import ViolationLog

# The kinds of fencing, and their numbers of members. "remote" is like "device", with a remote node in addition.
FENCING = {"device": 2, "witness": 2, "watchdog": 3, "remote": 2}
OUTSIDERS = {"witness": ["w"], "remote": [layer.REMOTE]}
WATCHDOG_SECTION = "resources {\n    watchdog_device: /dev/watchdog\n    watchdog_timeout: 4\n    watchdog_fencing: yes\n}\n"
# What the operator never types.
FORBIDDEN = re.compile(r"\bforce\b| -[fF]\b|(stonith|fencing)-enabled|startup-fencing")
# What no daemon may log. Finding it at once ends the run near its cause. systemd adds the last message; see layer.py.
ALARMS = re.compile(final_check.ALARM + r"|the daemon ended: \w+ (SEGV|ILL|TRAP|BUS|FPE|ABRT)")
# After this many seconds, the operator interrupts a command.
PATIENCE = 30
SOCKET = "/run/lockstep/lockstep.sock"


class Installation:
    """Use it inside a sandbox. The logs go to `directory`.

    `hosts` are the members, and `nodes` also has the remote node. `removed` has the hosts that were removed from the cluster and have not joined again.
    `membership` is held while that changes.
    """

    def __init__(self, directory, fencing, is_verbose):
        self.directory, self.fencing = directory, fencing
        names, outsiders = [f"n{number}" for number in range(1, FENCING[fencing] + 1)], OUTSIDERS.get(fencing, [])
        # The hosts' disks are kept in memory, so that the test does not wear out a real one.
        os.mkdir(disks := f"{directory}/hosts")
        run("mount", "-t", "tmpfs", "tmpfs", disks)
        self.lab = Lab(disks, layer.build(f"{disks}/layer", names + outsiders), len(names), outsiders)
        self.hosts, self.network = self.lab.hosts, self.lab.network
        self.remote = self.lab.outsiders[0] if fencing == "remote" else None
        self.nodes = self.hosts + [self.remote] * bool(self.remote)
        self.truth = processes.Processes(self.lab.shared)
        self.timeline = Timeline(directory, self.truth, is_verbose)
        self.violations = ViolationLog(HostLoad(directory))
        self.ledger, self.backups, self.removed, self.membership = Ledger(), [], set(), threading.Lock()
        self.inbox = Inbox(self.network, self.timeline)
        self.fencing_setup, self.are_watchdogs_jammed = None, False
        self.last_quorum, self._reported = 0, set()
        threading.Thread(target=self._watch_quorum, daemon=True).start()
        threading.Thread(target=self._watch_address, daemon=True).start()
        for host in self.hosts:
            Watchdog(host, f"{self.lab.shared}/{host.name}/watchdog", 60, functools.partial(self._reset, host))
            write_file(f"{self.lab.shared}/{host.name}/clock", "\0" * 8)
            os.mkfifo(log := f"{self.lab.shared}/{host.name}/log")
            threading.Thread(target=self.timeline.listen, args=(host.name, self._checked(host, os.open(log, os.O_RDWR))), daemon=True).start()

    def set_up(self):
        """Creates the cluster and its fencing, but no resources."""
        first = self.hosts[0]
        self.lab.form_cluster()
        if self.remote:
            self.lab.add_bmc(self.remote)
            self.remote.sh("rm -r /usr/lib/ocf/resource.d/lockstep; systemctl enable --now pacemaker_remote")
        if self.fencing in ("device", "remote"):
            self.fencing_setup = self.lab.add_bmcs()
            for host in self.nodes:
                host.bmc.on_command = functools.partial(self._note_power, host)
        elif self.fencing == "witness":
            # The tests may run in a virtual machine, but the simulated watchdogs are not paused with the nodes.
            self.fencing_setup = f"--force fencing setup witness {self.network.addresses['w'][0]}"
        else:
            self.fencing_setup = "configure property stonith-watchdog-timeout=-1"
            first.write("/etc/corosync/corosync.conf", self.corosync_conf(first) + WATCHDOG_SECTION)
            first.sh("crm corosync push; crm cluster restart --all")
            self.lab.wait_until_online()
        first.sh(f"crm {self.fencing_setup}")

    def _note_power(self, host, command):
        self.timeline.note("hardware", f"the BMC of {host.name} switches the power {command}")

    def _reset(self, host):
        if not self.are_watchdogs_jammed:
            self.timeline.note("hardware", f"the watchdog resets {host.name}")
            host.reset()

    def set_clock(self, host, offset):
        """Makes the clock of a member's daemon and commands this many seconds fast."""
        with open(f"{self.lab.shared}/{host.name}/clock", "r+b") as dial:
            if dial.read() != (value := struct.pack("q", offset)):
                self.timeline.note("fault", f"the clock of {host.name} is off by {offset} s")
                os.pwrite(dial.fileno(), value, 0)

    @contextlib.contextmanager
    def unfenceable(self, host):
        """Silences the host's BMC, if it has one, for the duration of a `with` block."""
        with host.bmc.unreachable() if host.bmc else contextlib.nullcontext():
            yield

    # Commands.

    @staticmethod
    def ask(host, command, **options):
        """Runs a shell command with the host's clock, and returns its result."""
        return host.run("env", f"LD_PRELOAD={layer.CLOCK}", f"CHAOS_CLOCK=/run/lab/{host.name}/clock", "sh", "-ec", command, **options)

    def members(self):
        return [host for host in self.hosts if host not in self.removed]

    @staticmethod
    def has_daemon(host):
        return os.path.exists(f"/proc/{host.pid}/root{SOCKET}")

    def _watch_quorum(self):
        while True:
            time.sleep(1)
            for host in self.members():
                code, text = api.call(f"/proc/{host.pid}/root{SOCKET}", "GET", "/v1/status", timeout=1)
                if code == 200 and json.loads(text)["quorate"]:
                    self.last_quorum = time.monotonic()

    def type(self, host, command, text="", limit=PATIENCE):
        """Runs a shell command, records it in the timeline, and returns its result."""
        assert not FORBIDDEN.search(command), f"the operator must not type: {command}"
        if not host.pid:
            return subprocess.CompletedProcess(command, 255, "", "the host is off")
        self.timeline.note("operator", f"{host.name}# {command}")
        result = self.ask(host, command, text=text, limit=limit)
        output = " / ".join(line for line in (result.stdout + result.stderr).splitlines() if "has no effect" not in line)
        if result.returncode or output:
            self.timeline.note("answer", f"{host.name}# {command[:40]} -> status {result.returncode}: {output[-700:]}")
        return result

    @staticmethod
    def corosync_conf(host):
        """Reads the file from the host's disk, so this also works while it is powered off."""
        return read_file(f"{host.directory}/etc/files/corosync/corosync.conf")

    # Checks.

    def _checked(self, host, descriptor):
        with open(descriptor, "rb") as log:
            for line in log:
                if ALARMS.search(text := line.decode(errors="replace").strip()):
                    self.violations.add(f"{host.name} logged: {text}")
                yield line

    def address_holders(self):
        """Returns the hosts whose kernel has the address of the protected application."""
        return [host for host in self.hosts if f"-- {SERVICE_ADDRESS}\n" in read_file(f"/proc/{host.pid}/net/fib_trie")]

    def _watch_address(self):
        previous = set()
        while True:
            time.sleep(0.1)
            # An address that moves while the hosts are being read can seem to be on both, but not twice in a row.
            holders = {host.name for host in self.address_holders()}
            if len(both := holders & previous) > 1:
                self.violations.add(f"the address of app is on {' and '.join(sorted(both))}")
                return
            previous = holders

    def has_failed(self):
        """Collects what the services and jobs have noticed, and returns whether there is any violation."""
        for moment, text in self.truth.log():
            if text.startswith("VIOLATION ") and moment not in self._reported:
                self._reported.add(moment)
                self.violations.add(text.removeprefix("VIOLATION "), moment)
        return bool(self.violations.entries)

    def save_logs(self):
        """Saves what would disappear with the hosts' disks."""
        shutil.copy(f"{self.lab.shared}/agents.log", self.directory)
        self.lab.save_journals(self.directory)
        for host in self.hosts:
            write_file(f"{self.directory}/{host.name}.state", self.corosync_conf(host) + host.run("sh", "-c", "crm status; cibadmin -Q", limit=5).stdout)
