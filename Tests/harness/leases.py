"""nginx behind leased addresses, set up with the template, on a pair with a witness or on three nodes."""
import os
import signal
import time

from harness import corosync_conf, read_file, run, witness, write_file
from harness.address_probe import AddressProbe
from harness.client import Client
from harness.cluster import Cluster
from harness.lab import eventually
from harness.layer import Layer
from harness.node import Node
from harness.postgresql import FENCE_AGENT

# The cluster uses eth0, and the clients eth1.
CLUSTER, CLIENTS = range(2)
ADDRESS, ADDRESS6 = "10.77.1.50", "fd77::50"
NGINX = """pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
events {}
http {
    access_log off;
    server {
        listen 80;
        listen [::]:80;
        return 200 $hostname;
    }
}
"""


class LeaseCluster(Cluster):
    """A pair has a witness and watchdogs unless `has_witness` is false. The others have fence devices. A fenced node stays off."""

    def __init__(self, directory, count=2, has_witness=None, witness_settings=witness.SETTINGS):
        layer = Layer(f"{directory}/layer")
        layer.install_lockstep("node", "names", "witness")
        write_file(f"{layer.path}/usr/sbin/fence_lab", FENCE_AGENT)
        os.chmod(f"{layer.path}/usr/sbin/fence_lab", 0o755)
        write_file(f"{layer.path}/etc/nginx/nginx.conf", NGINX)
        has_witness = count == 2 if has_witness is None else has_witness
        settings = corosync_conf.ENCRYPTED | (witness_settings if has_witness else {"quorum.two_node": 1} if count == 2 else {})
        super().__init__("lockstep", directory, layer, count, links=2, cluster_links=1, settings=settings,
                         outsiders=["w"] * has_witness + ["client"])
        self.witness, self.probe, self.probe6 = None, None, None
        self._client = Node("client", f"{self.directory}/requests", self.network)

    def set_up(self, meta=""):
        """Starts the web site on n1, with an IPv4 and an IPv6 address, and probes for both."""
        self.witness = witness.Witness(self, timeout=3) if "w" in self.outsiders else None
        self._add_ipv6("client")
        self.start_nodes()
        eventually(lambda: f"Online: [ {' '.join(self.nodes)} ]" in self.status(), "all nodes")
        devices = [f"primitive fence-{name} stonith:fence_lab params pcmk_host_list={name} pcmk_delay_base={2 * (name == 'n1')}" for name in self.nodes]
        fencing = ["property stonith-watchdog-timeout=-1"] if self.witness else devices
        self.crm("-F configure load update -", text="\n".join(["rsc_defaults resource-stickiness=1", *fencing, ""]))
        self.crm(f"-F script run nginx id=web virtual-ip:ip={ADDRESS}")
        self.crm("-F configure load update -", text=f"""primitive web-six ocf:lockstep:VirtualIP params ip={ADDRESS6} op monitor interval=10
            group g-web web-vip web-six {meta and 'meta ' + meta}
            """)
        hosts = {self.network.mac(name, CLIENTS): name for name in self.nodes}
        self.probe = AddressProbe(self._client, "eth1", self.network.addresses["client"][CLIENTS], ADDRESS, hosts)
        self.probe6 = AddressProbe(self._client, "eth1", f"fd77::{self.network.hosts['client']}", ADDRESS6, hosts)
        self.move_to("n1")

    def _add_ipv6(self, name):
        run("ip", "-n", self.network.namespace(name), "address", "replace", f"fd77::{self.network.hosts[name]}/64", "dev", "eth1", "nodad")

    def start_nodes(self, *names):
        """Powers on the given nodes, or all nodes, and starts their daemons, as far as that is necessary."""
        with self.power_lock:
            for name in names or self.nodes:
                if not self.nodes[name].is_up():
                    self.power_off(name)
                    self.power_on(name)
                self._add_ipv6(name)
                if name not in self._daemons or self._daemons[name][0].poll() is not None:
                    (self.witness.start_node if self.witness else self.start_daemons)(name)

    def lose_power(self, name):
        # The cables go first, because dying processes would close their connections.
        with self.network.dropping(self.network.paths_of(name)):
            self.power_off(name)

    def signal_daemon(self, name, number):
        self.nodes[name].run("pkill", f"-{int(number)}", "-x", "lockstepd")

    def pause_daemon(self, name, seconds):
        self.signal_daemon(name, signal.SIGSTOP)
        time.sleep(seconds)
        if self.nodes[name].pid:
            self.signal_daemon(name, signal.SIGCONT)

    def stop_witness(self):
        self.outsiders["w"].run("pkill", "-KILL", "lockstep-witnes")

    def crm(self, arguments, name=None, text=""):
        result = self.nodes[name or self.running()[0]].run("sh", "-c", f"lockstep {arguments}", text=text)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def status(self, name=None):
        """Returns the status as one line."""
        return " ".join(self.nodes[name or self.running()[0]].run("lockstep", "status").stdout.split())

    def move_to(self, name):
        """Moves the addresses to a node, and leaves no constraint."""
        self.crm(f"--wait -F configure location home g-web 1000: {name}")
        eventually(lambda: self.probe.now() == self.probe6.now() == [name], f"{name} to answer")
        self.crm("--wait -F configure delete home")

    def is_ready(self):
        """Returns whether a failure of any one machine would be survived, and that of the owner by the lease."""
        return (f"Failover of {ADDRESS} and {ADDRESS6}: to " in (status := self.status()) and f"Online: [ {' '.join(self.nodes)} ]" in status
                and (not self.witness or "open" in self.outsiders["w"].run("lockstep-witness", "list").stdout))

    def wait_until_ready(self):
        eventually(self.is_ready, "the successor to be ready")

    def start_client(self, address=ADDRESS):
        client = Client(self._client, address, interval=0.01)
        client.start_measuring()
        return client

    def has_address(self, name):
        return bool(self.nodes[name].run("ip", "-oneline", "address", "show", "to", ADDRESS).stdout)

    def has_filter(self, name):
        return any("lockstep_lease" in self.nodes[name].run("tc", "filter", "show", "dev", f"eth{link}", way).stdout
                   for link in (CLUSTER, CLIENTS) for way in ("ingress", "egress"))

    def fenced(self):
        return read_file(f"{self.shared}/fenced").split() + (self.witness.resets if self.witness else [])

    def overlaps(self):
        return self.probe.overlaps() + self.probe6.overlaps()

    def save_logs(self, directory):
        for name, node in (self.nodes | self.outsiders).items():
            write_file(f"{directory}/{name}.log", read_file(node.log))
