"""A cluster of nodes in namespaces: Lockstep's or the incumbent's, with power supply, network, and commands."""
import contextlib
import glob
import os
import select
import shutil
import signal
import subprocess
import threading
import time

from sbd import SBD

HERE = os.path.dirname(os.path.abspath(__file__))
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Where nobody listens: what is sent there is lost on the way.
NOWHERE = "02:00:00:00:00:fe"
# The first CIB of a node: Pacemaker waits 20 s for others if nobody tells it not to.
FIRST_CIB = """<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="quick" name="dc-deadtime" value="2s"/></cluster_property_set>
</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>"""


def run(*words):
    """A command of the laboratory itself."""
    subprocess.run(words, check=True, stdout=subprocess.DEVNULL)


class Machine:
    """A node: `process` holds its namespaces, `pid` is the first process in them; None while it has no power. `addresses`: one a link."""

    def __init__(self, name, addresses):
        self.name, self.addresses = name, addresses
        self.process = self.pid = None
        self.daemons = []


class Cluster:
    """`side` is lockstep or pacemaker. Everything ends with `close`."""

    def __init__(self, side, number, folder, layer, scenario):
        self.side, self.folder, self.layer, self.scenario = side, f"{folder}/{number}", layer, scenario
        self.bridge = f"lab{number}"
        self.shared = f"{self.folder}/shared"
        self.machines = {
            f"n{i}": Machine(f"n{i}", [f"10.77.{link}.{i}" for link in range(scenario.links)]) for i in range(1, scenario.nodes + 1)}
        self.lock = threading.RLock()
        self.is_closed = False
        for name in ("answers", "done", "environment", *(f"state/{name}" for name in self.machines)):
            os.makedirs(f"{self.shared}/{name}")
        with open(f"{self.shared}/calls", "w", encoding="ascii"):
            pass
        os.mkfifo(f"{self.shared}/power")
        run("chmod", "-R", "a+rwX", self.shared)
        self.sbd = SBD(self.shared, scenario.settings["sbd"] == ["disk"]) if "sbd" in scenario.settings else None
        os.chmod(self.folder, 0o755)
        self.power = os.open(f"{self.shared}/power", os.O_RDWR | os.O_NONBLOCK)
        run("ip", "link", "add", self.bridge, "type", "bridge")
        run("ip", "link", "set", self.bridge, "up")
        self.supply = threading.Thread(target=self._supply_power, daemon=True)
        self.supply.start()

    def close(self):
        """Ends all nodes and removes what they wrote."""
        self.is_closed = True
        self.supply.join()
        for name in self.machines:
            self.power_off(name)
        os.close(self.power)
        if self.sbd:
            self.sbd.close()
        subprocess.run(["ip", "link", "delete", self.bridge], check=False)
        shutil.rmtree(self.folder, ignore_errors=True)

    # Power.

    def _supply_power(self):
        """Does what the fence agents ask for, and resets who asks for it."""
        text = ""
        while not self.is_closed:
            if select.select([self.power], [], [], 0.1)[0]:
                text += os.read(self.power, 4096).decode()
            *orders, text = text.split("\n")
            for order in orders:
                target, call = order.split()
                if target in self.machines:
                    self.power_off(target)
                with open(f"{self.shared}/done/{call}", "w", encoding="ascii"):
                    pass
            for name, machine in self.machines.items():
                with contextlib.suppress(OSError), self.lock:
                    # reboot(2) ends the first process of a namespace.
                    if machine.pid and (machine.process.poll() is not None or os.path.getsize(f"{self.shared}/reset.{name}")):
                        with open(f"{self.shared}/calls", "a", encoding="ascii") as file:
                            file.write(f"begin reset.{name} {name} machine reset 0\nend reset.{name} 0\n")
                        self.power_off(name)

    def power_on(self, name):
        """Starts the machine; its daemons come with `start_daemons`."""
        machine = self.machines[name]
        place = f"{self.folder}/{name}"
        if not os.path.exists(place):
            self._install(name, place)
        port = f"{self.bridge}{name}"
        machine.process = subprocess.Popen(
            ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", f"{HERE}/node",
             name, machine.addresses[0], place, self.layer, self.shared],
            stdin=subprocess.DEVNULL, stdout=self._log(name), stderr=subprocess.STDOUT, start_new_session=True)
        self.wait(60, lambda: self._find_pid(machine))
        run("ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", str(machine.pid))
        run("ip", "link", "set", port, "master", self.bridge, "up")
        if not self.wait(60, lambda: os.path.exists(f"/proc/{machine.pid}/root/run/ready")):
            raise RuntimeError(f"{name} does not start: {self.tail(name)}")
        for address in machine.addresses[1:]:
            run("nsenter", "-t", str(machine.pid), "-n", "ip", "address", "add", f"{address}/24", "dev", "eth0")

    @staticmethod
    def _find_pid(machine):
        outer = machine.process.pid
        with contextlib.suppress(OSError), open(f"/proc/{outer}/task/{outer}/children", encoding="ascii") as file:
            children = file.read().split()
            machine.pid = int(children[0]) if children else None
        return machine.pid

    def power_off(self, name):
        """Everything on the machine ends at once."""
        with self.lock:
            machine = self.machines[name]
            if not machine.pid:
                return
            with contextlib.suppress(ProcessLookupError):
                os.kill(machine.pid, signal.SIGKILL)
            machine.process.wait()
            for daemon in machine.daemons:
                daemon.wait()
            machine.pid, machine.daemons = None, []
            subprocess.run(["ip", "link", "delete", f"{self.bridge}{name}"], check=False, stderr=subprocess.DEVNULL)
            for file in glob.glob(f"{self.shared}/state/{name}/*"):
                os.unlink(file)

    # Daemons.

    def _install(self, name, place):
        """What is on the machine's disk when it starts for the first time."""
        settings = self.scenario.settings
        cib = "var/files/lib/lockstep/cib" if self.side == "lockstep" else "var/files/lib/pacemaker/cib"
        for folder in ("etc/files/corosync", "etc/files/default", "usr/files", cib):
            os.makedirs(f"{place}/{folder}")
        nodes = "".join(
            f"    node {{\n        name: {other}\n        nodeid: {other[1:]}\n" + "".join(
                f"        ring{link}_addr: {address}\n" for link, address in enumerate(machine.addresses)) + "    }\n"
            for other, machine in self.machines.items())
        quorum = settings.get("quorum", ["two_node: 1", "wait_for_all: 0"] if len(self.machines) == 2 else [])
        with open(f"{place}/etc/files/corosync/corosync.conf", "w", encoding="ascii") as file:
            file.write("totem {\n    version: 2\n    cluster_name: lab\n    transport: knet\n    token: 1000\n" + "".join(
                f"    {line}\n" for line in settings.get("totem", [])) + "}\nnodelist {\n" + nodes
                + "}\nquorum {\n    provider: corosync_votequorum\n" + "".join(f"    {line}\n" for line in quorum)
                + "}\nlogging {\n    to_logfile: no\n    to_syslog: no\n    to_stderr: yes\n}\n")
        with open(f"{place}/etc/files/default/pacemaker", "w", encoding="ascii") as file:
            file.write("\n".join(settings.get("environment", [])) + "\n")
        with open(f"{place}/{cib}/cib.xml", "w", encoding="ascii") as file:
            file.write(FIRST_CIB)
        if self.side == "pacemaker":
            for path in (f"{place}/{cib}", f"{place}/{cib}/cib.xml"):
                shutil.chown(path, "hacluster", "haclient")

    def start_daemons(self, name):
        """Lockstep's one, or the incumbent's two."""
        machine = self.machines[name]
        if self.side == "lockstep":
            programs = [["lockstepd", "--foreground"]]
        else:
            programs = [["corosync", "-f"], ["pacemakerd", "-f"]]
        environment = dict(line.split("=", 1) for line in self.scenario.settings.get("environment", []))
        machine.daemons = []
        if self.sbd:
            environment |= SBD.ENVIRONMENT
            self.on(name, "sh", "-c", self.sbd.start())
        for program in programs:
            if program[0] == "pacemakerd":
                self.wait(60, lambda: self.on(name, "corosync-cfgtool", "-s").returncode == 0)
            machine.daemons.append(subprocess.Popen(
                self._inside(name, program, environment), stdin=subprocess.DEVNULL, stdout=self._log(name),
                stderr=subprocess.STDOUT, start_new_session=True))

    def stop_daemons(self, name):
        """As an init system does: the resource manager first. Whether it has ended within a minute."""
        machine = self.machines[name]
        daemons = machine.daemons  # the node may be fenced meanwhile
        if not daemons:
            return True
        program = "lockstepd" if self.side == "lockstep" else "pacemakerd"
        self.on(name, "pkill", "-TERM", "-x", program)
        try:
            daemons[-1].wait(timeout=60)
        except subprocess.TimeoutExpired:
            return False
        if self.side == "pacemaker":
            self.on(name, "pkill", "-TERM", "-x", "corosync")
            daemons[0].wait(timeout=60)
        if self.sbd:
            self.on(name, "sh", "-c", SBD.STOP)
        machine.daemons = []
        return True

    def crash_daemons(self, name):
        """All daemons of the cluster end at once; the services run on."""
        machine = self.machines[name]
        self.on(name, "pkill", "-KILL", "lockstepd|pacemaker|corosync")
        for daemon in machine.daemons:
            daemon.wait(timeout=60)
        machine.daemons = []

    def running(self):
        """The names of the nodes whose daemons run."""
        return [name for name, machine in self.machines.items() if machine.pid and machine.daemons]

    # Network.

    def cut(self, groups, link=None):
        """Only who is in the same group hears each other. One node alone is a group with all others as the second. `link`: on that one."""
        for name, machine in self.machines.items():
            if machine.pid:
                friends = next((group for group in groups if name in group), [name])
                for other in self.machines.values():
                    if other.name != name:
                        for address in other.addresses if link is None else [other.addresses[link]]:
                            self._reach(machine, address, other.name in friends)

    @staticmethod
    def _reach(machine, address, is_reached):
        words = ["replace", address, "lladdr", NOWHERE, "nud", "permanent"] if not is_reached else ["delete", address]
        subprocess.run(
            ["nsenter", "-t", str(machine.pid), "-n", "ip", "neighbour", *words, "dev", "eth0"], check=False, stderr=subprocess.DEVNULL)

    # Commands.

    def _log(self, name):
        return open(f"{self.folder}/{name}.log", "ab")  # pylint: disable=consider-using-with

    def tail(self, name, count=20):
        """The last lines that its daemons printed."""
        with open(f"{self.folder}/{name}.log", encoding="utf-8", errors="replace") as file:
            return "".join(file.readlines()[-count:])

    def _inside(self, name, words, environment=None, user=None):
        variables = {"PATH": PATH, "HOME": "/root", "USER": "root", "LOGNAME": "root", "TERM": "dumb", "LC_ALL": "C.UTF-8", "TZ": "UTC"}
        if user:
            variables |= {"HOME": "/tmp", "USER": user, "LOGNAME": user}
            words = ["setpriv", f"--reuid={user}", "--regid=haclient", "--clear-groups", *words]
        variables |= environment or {}
        assignments = [f"{key}={value}" for key, value in variables.items()]
        return ["nsenter", "-t", str(self.machines[name].pid), "-m", "-u", "-i", "-n", "-p", "--wd=/tmp", "--", "env", "-i", *assignments, *words]

    def on(self, name, *words, text=None, user=None, limit=90):
        """Runs a command on a node; without an answer in time its status is 124."""
        try:
            return subprocess.run(
                self._inside(name, ["timeout", str(limit), *words], user=user), input=text or "", capture_output=True, text=True,
                errors="replace", check=False, timeout=limit + 5)
        except subprocess.TimeoutExpired as error:
            return subprocess.CompletedProcess(words, 124, (error.stdout or b"").decode(), "no end")

    @staticmethod
    def wait(seconds, condition):
        """Whether the condition came to hold within so many seconds."""
        limit = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > limit:
                return False
            time.sleep(0.05)
        return True
