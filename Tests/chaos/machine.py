"""A node: a machine that has power or not, its disk and clock, and the daemon on it."""
import contextlib
import os
import signal
import struct
import subprocess
import threading
import time

from disk import Disk
from groups import ControlGroup

# Enters the control group, then becomes the program.
INTO_GROUP = 'echo 0 >"$0/cgroup.procs" && exec "$@"'
# How long the fence agent may need to say that it was the one who killed a daemon.
FENCING_NOTICE = 5


class Absence:
    """A time in which the others cannot have heard the node, by our doing. `is_death`: its daemon has ended, and not only fallen silent."""

    def __init__(self, why, is_death=False):
        self.why, self.is_death = why, is_death
        self.begin, self.end = time.monotonic(), None


class Machine:
    """Somebody must call `tend` all the time: it starts what is to start again, as an init system and a power switch do."""

    def __init__(self, name, place, network, outside, story, judge, dice):
        self.name, self.place, self.network, self.outside = name, place, network, outside
        self.story, self.judge, self.dice = story, judge, dice
        self.folder = f"{outside.folder}/{name}"
        self.group = ControlGroup(f"{place.group}/{name}")
        self.disk = Disk(f"{place.disks}/{name}", f"{self.folder}/var/lib/lockstep")
        self.lock = threading.RLock()
        # Held by a fault that needs the machine for itself.
        self.occupied = threading.Lock()
        self.process = self.heartbeat = None
        self.started = 0.0
        # None: an end would be the daemon's own doing; else "killed" or "stopped".
        self.expected_end = None
        # When the daemon or the machine starts again; None: when somebody calls `start`.
        self.back_at = None
        self.absences = []
        # How long it takes to start after it was fenced; None: mostly a while, sometimes no time.
        self.boot_time = None
        self._gone = self._isolation = self._unexplained = None
        for dial in ("clock", "disk"):
            self._turn(dial, 0)

    # What the machine is like.

    def pid(self):
        """Of the daemon; None while none runs."""
        process = self.process
        return process.pid if process and process.poll() is None else None

    def _turn(self, dial, value):
        with open(f"{self.folder}/{dial}", "r+b" if os.path.exists(f"{self.folder}/{dial}") else "wb") as file:
            file.write(struct.pack("q", value))

    def set_clock(self, offset):
        """The node's time of day is wrong by so many seconds."""
        self._turn("clock", int(offset))

    def hang_disk(self, is_hanging):
        """Nothing comes to disk; who waits for it waits on."""
        self._turn("disk", int(is_hanging))

    # Beginning.

    def start(self):
        """Turns the machine on if it is off, and starts the daemon."""
        with self.lock:
            if self.pid():
                return
            self.group.freeze(False)
            self.hang_disk(False)
            self.disk.thaw()
            if not self._has_power():
                self.outside.boot(self.name)
            if self.disk.has_failed or not self.disk.is_attached:
                self._replug_disk()
            if self._isolation:
                self.network.mend(self._isolation)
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

    def _in_group(self, command, **options):
        return subprocess.Popen(
            ["sh", "-c", INTO_GROUP, self.group.path, *command], stdin=subprocess.DEVNULL, start_new_session=True, **options)

    def _start_heartbeat(self):
        if not self._has_power():
            self.heartbeat = self._in_group([f"{self.place.programs}/heartbeat", self.name, self.outside.folder])

    def _start_daemon(self):
        programs = self.place.programs
        environment = {
            "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LD_PRELOAD": f"{programs}/wall_clock.so {programs}/slow_disk.so",
            "CHAOS_CLOCK": f"{self.folder}/clock", "CHAOS_DISK": f"{self.folder}/disk"}
        self.process = self._in_group(
            ["nsenter", f"--net=/run/netns/{self.name}", f"{self.place.lockstep}/lockstepd", "--root", self.folder,
             "--node", self.name, "--foreground"],
            env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        threading.Thread(target=self.story.listen, args=(self.name, self.process.stdout), daemon=True).start()
        self.story.note(self.name, "its daemon starts")

    # Ends that we bring about.

    def _leave(self, why, back_after):
        self._gone = self._gone or Absence(why, is_death=True)
        if self._gone not in self.absences:
            self.absences.append(self._gone)
        self.back_at = None if back_after is None else time.monotonic() + back_after

    def cut_power(self, back_after):
        """Everything ends at once; the machine starts again after so many seconds, or when somebody calls `start` (None)."""
        with self.lock:
            self.expected_end = "killed"
            self._leave("without power", back_after)
            self._lose_power()
            self.outside.lose_power(self.name)

    def _lose_power(self):
        self._isolation = self._isolation or self.network.isolate(self.name)
        self.disk.thaw()  # A process that waits for it cannot be killed.
        self.group.kill()
        for process in (self.process, self.heartbeat):
            if process:
                process.wait()
        self.process = None
        self.disk.cut_power()

    def kill_daemon(self, back_after):
        """Ends the daemon alone; the services run on."""
        with self.lock:
            if self.pid():
                self.expected_end = "killed"
                self._leave("its daemon killed", back_after)
                self.signal(signal.SIGKILL)

    def expect_stop(self, back_after):
        """Somebody asks the daemon to stop: then it may end, and starts again so many seconds later (None: when told to)."""
        with self.lock:
            self.expected_end = "stopped"
            self._back_after = back_after

    def expect_no_stop(self):
        """The daemon refused to stop."""
        with self.lock:
            self.expected_end = None

    def signal(self, number):
        pid = self.pid()
        if pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def reload(self):
        """The daemon reads its configuration again. One that has only begun will read the new one anyway."""
        pid = self.pid()
        with contextlib.suppress(OSError, TypeError):
            with open(f"/proc/{pid}/status", encoding="ascii") as status:
                blocked = next(int(line.split()[1], 16) for line in status if line.startswith("SigBlk"))
            if blocked >> signal.SIGHUP - 1 & 1:
                self.signal(signal.SIGHUP)

    def pause(self, is_paused):
        """The daemon stands still until this is called with False."""
        self.signal(signal.SIGSTOP if is_paused else signal.SIGCONT)

    @contextlib.contextmanager
    def standing_still(self, why):
        """Notes that the node cannot answer while this lasts."""
        absence = Absence(why)
        self.absences.append(absence)
        try:
            yield
        finally:
            absence.end = time.monotonic()

    # Ends that happen.

    def tend(self):
        """Notices ends of the daemon and of the machine, judges them, and starts both again when it is time."""
        with self.lock:
            if not self.pid() and self.outside.take_fenced(self.name):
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
                boot = self.dice.uniform(0.8, 2.5) if self.dice.random() < 0.8 else 0.1
            self.back_at = max(self.back_at or 0, time.monotonic() + boot)
        self.expected_end = self._unexplained = None

    def _has_ended(self, status):
        is_expected = status == -signal.SIGKILL and self.expected_end == "killed" or status == 0 and self.expected_end == "stopped"
        if not is_expected and status == -signal.SIGKILL:
            self._unexplained = self._unexplained or time.monotonic()
            if time.monotonic() < self._unexplained + FENCING_NOTICE:
                return
        self.story.note(self.name, f"its daemon has ended, status {status}")
        self.process = self._unexplained = None
        if not is_expected:
            # A daemon that cannot begin on a bad disk says so and ends.
            if not (status > 0 and self.disk.has_failed):
                self.judge.violated(f"the daemon of {self.name} ended by itself: status {status}")
            self.back_at = time.monotonic() + 1
        elif status == 0:
            self.back_at = None if self._back_after is None else time.monotonic() + self._back_after
            left = self.outside.active_on(self.name)
            if left:
                self.judge.violated(f"{self.name} was stopped cleanly and left running: {', '.join(left)}")
        self.expected_end = None
