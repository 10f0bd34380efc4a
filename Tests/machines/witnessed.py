"""The scenario without a fence device: a witness on gamma, and the softdog of each node's kernel."""
import time

from checks import expect, wait_for
from harness import guides
from machine import SOFTDOG_RESET
from observers import web_server_answers

# Seconds within which an armed watchdog that is not pinged would certainly have reset its node.
WATCHDOG_WAIT = 12
WARNING = "cannot rely on the witness"


class Witness:
    steps = ["power-loss", "cable-pull", "partition", "daemon-killed", "daemon-killed-alone", "daemon-frozen", "short-pause", "witness-loss",
             "clean-stop", "fencing-test", "reboot", "reboot-both", "start-alone", "rolling-restart", "replacement", "removal",
             "nfs-directory"]

    def __init__(self, pair):
        self.pair = pair

    def set_up(self):
        commands = guides.tutorial_setup("With a witness")
        expect(len(commands) <= 7, f"the tutorial needs {len(commands)} commands")
        self.pair.follow(commands[:-1])
        self.pair.alpha.run(f"! {commands[-1][1]} && crm check acknowledge paused-vm")
        self.pair.follow(commands[-1:])
        self._wait_until_protected()

    def power_loss(self):
        node = self.pair.active()
        with self.pair.expecting_boots(node):
            node.power_off()
            self._wait_for_service(self.pair.peer(node))
            node.power_on()
        self._wait_until_protected()

    def cable_pull(self):
        """The active node loses its peer and the witness. It may stop in time, or be reset."""
        node = self.pair.active()
        self.pair.network.set_cable(node.name, False)
        self._wait_for_service(self.pair.peer(node))
        self.pair.wait_for_status(node, "clearstate")
        with self.pair.expecting_boots():
            self.pair.network.set_cable(node.name, True)
        self._wait_until_protected()

    def partition(self):
        """Both nodes reach the witness. The active one must win, although it has the higher node ID."""
        pair = self.pair
        pair.alpha.run("crm resource move g-web beta")
        self._wait_for_service(pair.beta)
        pair.wait_until_healthy()
        boots = pair.beta.boots
        with pair.network.dropping([("alpha", "beta"), ("beta", "alpha")]):
            time.sleep(WATCHDOG_WAIT)
            pair.wait_for_status(pair.alpha, "has not chosen it")
            expect(pair.beta.boots == boots and pair.active() is pair.beta and web_server_answers(), "the active node did not continue")
        pair.beta.run("crm resource clear g-web")
        self._wait_until_protected()

    def daemon_killed(self):
        """Systemd restarts the daemon, which may rejoin before the watchdog expires."""
        self._signal_daemon(self.pair.active(), "KILL")
        time.sleep(WATCHDOG_WAIT)
        self._wait_until_protected()

    def daemon_killed_alone(self):
        """The restarted daemon reaches neither its peer nor the witness, so it must let the watchdog expire."""
        self._expect_reset("KILL", pulls_cable=True)

    def daemon_frozen(self):
        self._expect_reset("STOP")

    def short_pause(self):
        node = self.pair.active()
        with self.pair.expecting_boots():
            node.pause()
            time.sleep(1.5)
            node.pause(False)
            time.sleep(WATCHDOG_WAIT)
        self._wait_until_protected()

    def witness_loss(self):
        with self.pair.expecting_boots():
            self.pair.gamma.power_off()
            self.pair.wait_for_status(self.pair.alpha, WARNING)
            time.sleep(WATCHDOG_WAIT)
            expect(web_server_answers(), "the web server stopped with the witness")
            self.pair.gamma.power_on()
            self._wait_until_protected()

    def clean_stop(self):
        node = self.pair.active()
        with self.pair.expecting_boots():
            self.pair.type(node, "crm cluster stop")
            self._wait_for_service(self.pair.peer(node))
            time.sleep(WATCHDOG_WAIT)
            self.pair.type(node, "crm cluster start")
        self._wait_until_protected()

    def fencing_test(self):
        with self.pair.expecting_boots(self.pair.beta):
            self.pair.type(self.pair.alpha, "crm fencing test --for-real beta")
        self._wait_until_protected()

    def reboot(self):
        self.pair.reboot(self.pair.active())
        self._wait_until_protected()

    def reboot_both(self):
        self.pair.reboot(*self.pair.nodes)
        self._wait_until_protected()

    def start_alone(self):
        with self.pair.expecting_boots(*self.pair.nodes):
            for node in self.pair.nodes:
                node.power_off()
            self.pair.beta.power_on()
            self._wait_for_service(self.pair.beta)
            self.pair.alpha.power_on()
        self._wait_until_protected()

    def rolling_restart(self):
        node = self.pair.active()
        server = node.run("pgrep --oldest apache2")
        self.pair.rolling_restart()
        expect(node.run("pgrep --oldest apache2") == server, "the web server was restarted")
        self._wait_until_protected()

    def replacement(self):
        """Beta fails and is removed. It returns with its old configuration, which must be harmless, and then joins as a new host."""
        pair = self.pair
        remove, *rejoin = guides.commands("docs/how-to/witness.md", "Replacing a node")
        with pair.expecting_boots(pair.beta):
            pair.beta.power_off()
            pair.wait_for_status(pair.alpha, "OFFLINE: [ beta ]")
            self._wait_for_service(pair.alpha)
            server = pair.alpha.run("pgrep --oldest apache2")
            pair.follow([remove])
            # The watchdog is disarmed, so a paused daemon does not reset the remaining node.
            pair.alpha.run(f"pkill -STOP -x lockstepd; sleep {WATCHDOG_WAIT}; pkill -CONT -x lockstepd")
            pair.beta.power_on()
            pair.wait_for_status(pair.beta, "has not chosen it")
            time.sleep(WATCHDOG_WAIT)
            pair.beta.run("crm cluster stop --force && crm cluster remove --force")
            pair.follow(rejoin)
        expect(pair.alpha.run("pgrep --oldest apache2") == server, "the web server was restarted")
        self._wait_until_protected()
        self.power_loss()

    def removal(self):
        with self.pair.expecting_boots():
            cluster = self.pair.gamma.run("ls /var/lib/lockstep-witness/*/key").split("/")[-2]
            self.pair.follow(guides.commands("docs/how-to/witness.md", "Removing a witness"))
            time.sleep(WATCHDOG_WAIT)
        expect(web_server_answers(), "the web server has stopped")
        expect(cluster not in self.pair.gamma.run("lockstep-witness list"), "the witness still lists the cluster")
        for node in self.pair.nodes:
            node.run("! fuser /dev/watchdog && ! test -e /etc/corosync/witness.key")

    def nfs_directory(self):
        with self.pair.expecting_boots():
            self.pair.type(self.pair.alpha, "crm fencing remove witness")
            self.pair.follow(guides.commands("docs/how-to/witness-server.md", "An example with NFS"))
            self._wait_until_protected()
        for step in (self.power_loss, self.partition, self.witness_loss, self.cable_pull, self.reboot_both):
            step()

    def _signal_daemon(self, node, signal):
        node.run(f"systemctl kill --kill-whom=main --signal={signal} lockstepd")

    def _expect_reset(self, signal, pulls_cable=False):
        node, boot = self.pair.active(), self.pair.active().boots
        with self.pair.expecting_boots(node):
            self._signal_daemon(node, signal)
            self.pair.network.set_cable(node.name, not pulls_cable)
            self._wait_for_service(self.pair.peer(node))
            self.pair.network.set_cable(node.name, True)
        expect(SOFTDOG_RESET in node.console(boot), f"softdog did not reset {node.name}")
        self._wait_until_protected()

    def _wait_for_service(self, node):
        wait_for(f"the web server on {node.name}", lambda: self.pair.active() is node and web_server_answers())

    def _wait_until_protected(self):
        self.pair.wait_until_healthy()
        for node in self.pair.nodes:
            self.pair.wait_for_status(node, "witness", is_shown=False)
            node.run("test -d /sys/module/softdog && fuser /dev/watchdog")
        wait_for("the web server", web_server_answers)
