"""A node under chaos: its power, disk and clock, and the supervision of its daemon."""
import contextlib
import os
import shutil
import signal
import struct
import threading
import time

from disk import Disk
from harness.cgroup import ControlGroup
from harness.node import Node, send_signal

# How many seconds the fence agent may need to record that it killed a daemon.
FENCING_NOTICE = 5


class Absence:
    """A period in which an injected fault made the node unreachable. `is_death` means that its daemon exited rather than hung."""

    def __init__(self, why, is_death=False):
        self.why, self.is_death = why, is_death
        self.begin, self.end = time.monotonic(), None


class Machine(Node):
    """`supervise` must be called continuously. It restarts the daemon and the node, like an init system and a power switch."""

    def __init__(self, name, cluster, rng):
        self.workspace, self.truth, self.timeline, self.violations, self.rng = cluster.workspace, cluster.truth, cluster.timeline, cluster.violations, rng
        super().__init__(name, f"{self.workspace.directory}/{name}", cluster.network, ControlGroup(f"{self.workspace.group}/{name}"))
        self.disk = Disk(f"{self.workspace.disks}/{name}", f"{self.directory}/var/lib/lockstep")
        self.lock = threading.RLock()
        # Held by a fault that needs the node to itself.
        self.occupied = threading.Lock()
        self.process = self.heartbeat = None
        self.started = 0.0
        # How the daemon is expected to exit: "killed", "stopped", or None if it should keep running.
        self.expected_end = None
        # When the daemon or the node restarts, or None to wait for a call to `start`.
        self.back_at = None
        self.absences = []
        # Seconds to boot after being fenced. None picks a random time, which is sometimes almost zero.
        self.boot_time = None
        self._gone = self._isolation = self._unexplained = None
        for dial in ("clock", "disk"):
            self._turn(dial, 0)

    # State.

    def pid(self):
        """Returns the daemon's PID, or None if it is not running."""
        process = self.process
        return process.pid if process and process.poll() is None else None

    def _turn(self, dial, value):
        with open(f"{self.directory}/{dial}", "r+b" if os.path.exists(f"{self.directory}/{dial}") else "wb") as file:
            file.write(struct.pack("q", value))

    def set_clock(self, offset):
        """Offsets the node's wall clock by the given number of seconds."""
        self._turn("clock", int(offset))

    def hang_disk(self, is_hanging):
        """While the disk hangs, every sync blocks."""
        self._turn("disk", int(is_hanging))

    # Starting.

    def start(self):
        """Powers the node on if necessary, and starts the daemon."""
        with self.lock:
            if self.pid():
                return
            self.group.freeze(False)
            self.hang_disk(False)
            self.disk.thaw()
            if not self._has_power():
                self.truth.boot(self.name)
                # It is in memory on a real node. Its records would tell the daemon that it has crashed.
                shutil.rmtree(f"{self.directory}/run", ignore_errors=True)
            if self.disk.has_failed or not self.disk.is_attached:
                self._replug_disk()
            if self._isolation:
                self.network.restore(self._isolation)
                self._isolation = None
            self._start_heartbeat()
            self._start_daemon()
            self.expected_end = self.back_at = self._unexplained = None
            self.started = time.monotonic()
            if self._gone:
                self._gone.end = self.started
                self._gone = None

    def _has_power(self):
        return self.heartbeat is not None and self.heartbeat.poll() is None

    def _replug_disk(self):
        self.disk.cut_power()
        self.disk.attach()

    def _start_heartbeat(self):
        if not self._has_power():
            self.heartbeat = self.spawn([f"{self.workspace.programs}/heartbeat", self.name, self.truth.directory], os.devnull)

    def _start_daemon(self):
        programs = self.workspace.programs
        environment = {
            "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LD_PRELOAD": f"{programs}/wall_clock.so {programs}/slow_disk.so",
            "CHAOS_CLOCK": f"{self.directory}/clock", "CHAOS_DISK": f"{self.directory}/disk"}
        self.process = self.start_lockstepd(env=environment)
        threading.Thread(target=self.timeline.listen, args=(self.name, self.process.stdout), daemon=True).start()
        self.timeline.note(self.name, "the daemon starts")

    # Injected failures.

    def _leave(self, why, back_after):
        self._gone = self._gone or Absence(why, is_death=True)
        if self._gone not in self.absences:
            self.absences.append(self._gone)
        self.back_at = None if back_after is None else time.monotonic() + back_after

    def cut_power(self, back_after):
        """Kills everything at once. The node boots after `back_after` seconds, or on a call to `start` if that is None."""
        with self.lock:
            self.expected_end = "killed"
            self._leave("without power", back_after)
            self._lose_power()
            self.truth.lose_power(self.name)

    def _lose_power(self):
        self._isolation = self._isolation or self.network.isolate(self.name)
        self.disk.thaw()  # A process that is blocked on a frozen disk cannot be killed.
        self.kill()
        for process in (self.process, self.heartbeat):
            if process:
                process.wait()
        self.process = None
        self.disk.cut_power()

    def kill_daemon(self, back_after):
        """Kills only the daemon. The resources keep running."""
        with self.lock:
            if self.pid():
                self.expected_end = "killed"
                self._leave("daemon killed", back_after)
                self.signal(signal.SIGKILL)
                # However often this is done, the next daemon must not take it for a crash loop.
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(f"{self.directory}/run/actions/crashes.memory")

    def expect_stop(self, back_after):
        """Announces a clean shutdown. The daemon restarts after `back_after` seconds, or on a call to `start` if that is None."""
        with self.lock:
            self.expected_end = "stopped"
            self._back_after = back_after

    def expect_no_stop(self):
        """Cancels `expect_stop`, because the daemon refused to stop."""
        with self.lock:
            self.expected_end = None

    def signal(self, number):
        if pid := self.pid():
            send_signal([pid], number)

    def reload(self):
        """Makes the daemon reload its configuration. A daemon that does not handle SIGHUP yet is starting and will read the new file anyway."""
        pid = self.pid()
        with contextlib.suppress(OSError, TypeError):
            with open(f"/proc/{pid}/status", encoding="ascii") as status:
                blocked = next(int(line.split()[1], 16) for line in status if line.startswith("SigBlk"))
            if blocked >> signal.SIGHUP - 1 & 1:
                self.signal(signal.SIGHUP)

    def pause(self, is_paused):
        self.signal(signal.SIGSTOP if is_paused else signal.SIGCONT)

    @contextlib.contextmanager
    def standing_still(self, why):
        """Records the node as unreachable for the duration of a `with` block."""
        absence = Absence(why)
        self.absences.append(absence)
        try:
            yield
        finally:
            absence.end = time.monotonic()

    # Supervision.

    def supervise(self):
        """Notices when the daemon has exited or the node was fenced, checks whether that was expected, and restarts them when due."""
        with self.lock:
            if self.truth.take_fenced(self.name + ".killing"):
                self.disk.thaw()
            if not self.pid() and self.truth.take_fenced(self.name):
                self._was_fenced()
            if self.process and self.process.poll() is not None:
                self._has_ended(self.process.returncode)
            if self.process is None and self.back_at is not None and time.monotonic() >= self.back_at:
                self.start()

    def _was_fenced(self):
        had_power = self._isolation is None
        self._lose_power()
        if had_power:
            boot = self.boot_time
            if boot is None:
                boot = self.rng.uniform(0.8, 2.5) if self.rng.random() < 0.8 else 0.1
            self.back_at = max(self.back_at or 0, time.monotonic() + boot)
        self.expected_end = self._unexplained = None

    def _has_ended(self, status):
        is_expected = status == -signal.SIGKILL and self.expected_end == "killed" or status == 0 and self.expected_end == "stopped"
        if not is_expected and status == -signal.SIGKILL:
            self._unexplained = self._unexplained or time.monotonic()
            if time.monotonic() < self._unexplained + FENCING_NOTICE:
                return
        self.timeline.note(self.name, f"the daemon exited with status {status}")
        self.process = self._unexplained = None
        if not is_expected:
            # A daemon may exit with an error if it cannot start on a failed disk.
            if not (status > 0 and self.disk.has_failed):
                self.violations.add(f"the daemon of {self.name} exited unexpectedly with status {status}")
            self.back_at = time.monotonic() + 1
        elif status == 0:
            self.back_at = None if self._back_after is None else time.monotonic() + self._back_after
            left = self.truth.active_on(self.name)
            if left:
                self.violations.add(f"{self.name} shut down cleanly but left resources running: {', '.join(left)}")
        self.expected_end = None
