"""The nodes alpha and beta with their BMCs, and a third machine, gamma."""
import concurrent.futures
import contextlib
import re
from xml.etree import ElementTree

from checks import Failure, expect, note, wait_for
from harness import bmc, run, write_file
from machine import MANAGEMENT, Machine
from observers import AddressObserver


class Pair:
    def __init__(self, hypervisor, network, directory, logs):
        self.network, self._logs, self._join = network, logs, None
        run("truncate", "-s", "1G", f"{directory}/shared")
        self.machines = {name: Machine(name, hypervisor, network, directory, logs) for name in network.hosts}
        self.alpha, self.beta, self.gamma = self.machines.values()
        self.nodes = [self.alpha, self.beta]
        self.address = AddressObserver(network)
        self._answers = ["[Y/n]=", "(y/n)=y", "[y/n]=y", "[fingerprint])?=yes", "name:=" + bmc.USER, "passphrase:=" + bmc.PASSWORD,
                         "Fence agent:=fence_ipmilan", "[fence_virsh]:=fence_ipmilan",
                         *(f"for {node.name}:={self._add_bmc(node).address}" for node in self.nodes)]
        self._disks = {"/dev/sdb": hypervisor.disks[1], "/dev/sdc": hypervisor.disks[2]}

    def _add_bmc(self, node):
        return bmc.BMC(node, f"10.0.9.{100 + node.number}", self.network.bridge(MANAGEMENT), lambda command: note(f"  BMC of {node.name}: power {command}"))

    def peer(self, node):
        return self.beta if node is self.alpha else self.alpha

    def active(self):
        """Returns the node that has the service address, or alpha if the cluster has no such address."""
        return self.machines[self.address.holder or "alpha"]

    def follow(self, commands):
        """Types the commands of a guide. Installations that follow each other run in parallel, as do commands for both nodes."""
        unused = [machine for name, machine in self.machines.items() if machine.boots == 0 and any(name in names for names, _ in commands)]
        for machine in unused:
            machine.power_on()
        for machine in unused:
            machine.wait_for_boot()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            jobs = {}
            for (names, command), (next_names, next_command) in zip(commands, [*commands[1:], ([], "")]):
                jobs |= {name: pool.submit(self.type, self.machines[name], command) for name in names}
                if not (command.startswith("apt ") and next_command.startswith("apt ") and jobs.keys().isdisjoint(next_names)):
                    while jobs:
                        jobs.popitem()[1].result()

    def type(self, machine, command):
        """Types a documented command, with the real token and disks in place of the examples, and returns the screen."""
        for example, disk in self._disks.items():
            command = command.replace(example, disk)
        if command.startswith("crm cluster join "):
            command = self._join
        # This command ends by fencing its own node. Without a cipher, ipmitool waits 10 s for a list that ipmi_sim never sends.
        tests_fencing = command == "crm fencing setup"
        screen = machine.type(command + " cipher=3" * tests_fencing, self._answers, may_disconnect=tests_fencing)
        if invitation := re.search(r"crm cluster join \S+@\S+", screen):
            self._join = invitation[0]
            # A slow guest that is probing all resources can take more than the default 20 s to start a fence device.
            machine.run("crm_attribute --type op_defaults --name timeout --update 120s")
        if tests_fencing:
            wait_for("both nodes to be fenced", lambda: all(node.boots > 1 for node in self.nodes))
            self.wait_until_healthy()
        return screen

    def wait_for_status(self, node, text, is_shown=True):
        def matches():
            status = " ".join(node.attempt("crm status").stdout.split())
            return status and (text in status) == is_shown
        wait_for(f'the status on {node.name} {"to" if is_shown else "not to"} show "{text}"', matches, interval=2)

    def wait_until_healthy(self):
        for node in self.nodes:
            node.wait_for_boot()
        wait_for("both nodes to be online and all resources to run", self._is_healthy, interval=3)

    def _is_healthy(self):
        result = self.alpha.attempt("crm_resource --wait --timeout 30s >/dev/null && crm_mon --inactive --output-as=xml")
        if result.returncode != 0:
            return False
        status = ElementTree.fromstring(result.stdout)
        for failure in status.findall("failures/failure[@task='start']"):
            raise Failure(f"{failure.get('op_key')} failed on {failure.get('node')}: {failure.get('exitreason')}")
        return (len(status.findall("nodes/node[@online='true'][@unclean='false']")) == 2
                and all(resource.get("active") == "true" and resource.get("failed") == "false" for resource in status.findall("resources//resource")))

    @contextlib.contextmanager
    def expecting_boots(self, *rebooted):
        """Checks that the given nodes boot exactly once in a `with` block, that no other node does, and that the pair recovers."""
        expected = {node.name: node.boots + (node in rebooted) for node in self.nodes}
        yield
        for node in rebooted:
            wait_for(f"{node.name} to restart", lambda: node.boots >= expected[node.name])
        self.wait_until_healthy()
        actual = {node.name: node.boots for node in self.nodes}
        expect(actual == expected, f"the numbers of boots are {actual}, not {expected}")

    def reboot(self, *nodes):
        with self.expecting_boots(*nodes):
            for node in nodes:
                node.attempt("systemctl reboot")
        for node in nodes:
            expect("reboot: Restarting system" in node.console(node.boots - 1), f"{node.name} was fenced or reset while it shut down")

    def rolling_restart(self, *options):
        """Checks that the command restarts both daemons, and that neither node is fenced or reset."""
        def daemons():
            return {node.run("systemctl show -P InvocationID lockstepd") for node in self.nodes}
        before = daemons()
        with self.expecting_boots():
            self.type(self.alpha, " ".join(["crm cluster rolling-restart", *options]))
        expect(before.isdisjoint(daemons()), "a daemon was not restarted")

    def save_logs(self):
        for name, machine in self.machines.items():
            write_file(f"{self._logs}/{name}.journal", machine.attempt("journalctl --merge -o short-precise; timeout 20 crm status").stdout)
