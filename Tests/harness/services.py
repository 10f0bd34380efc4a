"""A cluster with default timeouts, encryption, fencing and a few services, for the tests and benchmarks of network faults and of scale."""
import base64
import os
import re

from harness import REPOSITORY, corosync_conf, read_file, wait_until, write_file
from harness.cluster import Cluster


def add_agents(layer):
    layer.add(f"{REPOSITORY}/Tests/scenarios/agents/service", "/usr/lib/ocf/resource.d/lab/service")
    layer.add(f"{REPOSITORY}/Tests/scenarios/agents/fence_lab", "/usr/sbin/fence_lab")


def _cib(count, homes):
    numbers = range(1, count + 1)
    nodes = "".join(f'<node id="{number}" uname="n{number}"/>' for number in numbers)
    services = "".join(f'<primitive id="service-{home}" class="ocf" provider="lab" type="service"><operations>'
                       f'<op id="monitor-{home}" name="monitor" interval="30s" timeout="60s"/></operations></primitive>' for home in homes)
    places = "".join(f'<rsc_location id="home-{home}" rsc="service-{home}" node="{home}" score="50"/>' for home in homes)
    return f"""<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="1" epoch="1" num_updates="0"><configuration>
<crm_config/><nodes>{nodes}</nodes><resources>{services}
<primitive id="fence" class="stonith" type="fence_lab"><instance_attributes id="fence-parameters">
<nvpair id="fence-hosts" name="pcmk_host_list" value="{' '.join(f'n{number}' for number in numbers)}"/></instance_attributes></primitive>
</resources><constraints>{places}</constraints></configuration><status/></cib>"""


class ServiceCluster(Cluster):
    """Each node in `homes` is preferred by one service, such as service-n1. The layer needs `add_agents`, and Lockstep's part "names".

    The fence device always reports that the power is on, and a fenced node stays off until `power_on`.
    """

    def __init__(self, layer, count, homes, links=1, stack="lockstep", settings=None):
        super().__init__(stack, os.path.dirname(layer.path), layer, count, links, corosync_conf.ENCRYPTED | (settings or {}), _cib(count, homes))
        self.homes = homes

    def power_on(self, name):
        super().power_on(name)
        self.network.disable_segmentation_offload(name)

    def expect(self, what, condition, seconds=120, interval=0.5):
        if not wait_until(seconds, condition, interval):
            raise TimeoutError(f"{self.stack}: timed out after {seconds} s waiting for {what}:\n{self.nodes['n1'].log_tail()}")

    def form(self):
        """Starts the daemons, and waits until all nodes are online and each service runs on its home."""
        self.start_daemons()
        self.expect("the services to start", lambda: all(self.locations(home) == [home] for home in self.homes), interval=0.1)
        self.wait_until_online(*self.nodes)

    def wait_until_online(self, *names):
        """Waits until exactly these nodes are online, as the first of them sees it."""
        def online():
            return re.findall(r'<node name="(\w+)"[^>]* online="true"', self.nodes[names[0]].run("crm_mon", "--output-as=xml").stdout)

        self.expect(f"{', '.join(names)} to be online", lambda: set(online()) == set(names))

    def change(self, name, limit=60):
        """Writes 6 kB that do not compress well into the configuration, and returns whether the change was acknowledged."""
        note = f'<nvpair id="note" name="note" value="{base64.b64encode(os.urandom(4500)).decode()}"/>'
        return self.nodes[name].run("cibadmin", "--modify", "--allow-create", "--scope", "crm_config", "--xml-text",
                                    f'<cluster_property_set id="notes">{note}</cluster_property_set>', limit=limit).returncode == 0

    def warns(self, name, *words):
        """Returns whether one sentence above the summary of `crm status` has all the words, in any order and case."""
        top = self.nodes[name].run("crm", "status").stdout.partition("Cluster Summary")[0]
        return any(all(re.search(rf"(?i)\b{word}\b", sentence) for word in words) for sentence in " ".join(top.split()).split(". "))

    def token_timeout(self, name):
        """Returns the token timeout that is in effect on the node, in milliseconds."""
        return int(self.nodes[name].run("corosync-cmapctl", "-g", "runtime.config.totem.token").stdout.rpartition("=")[2])

    def save_logs(self, directory):
        for name, node in self.nodes.items():
            write_file(f"{directory}/{name}.log", read_file(node.log))
        write_file(f"{directory}/calls", read_file(f"{self.shared}/calls"))

    # These ask the agents, not the cluster.

    def locations(self, home):
        """Returns the nodes that run the service which prefers `home`."""
        return [name for name in self.nodes if os.path.exists(f"{self.shared}/state/{name}/service-{home}")]

    def fenced(self):
        return sorted(set(re.findall(r"(?m)^begin \S+ \S+ fencing (?:off|reboot) 0 (\S+)", read_file(f"{self.shared}/calls"))))

    def stopped(self):
        """Returns the services that have ever been told to stop."""
        return sorted(set(re.findall(r"(?m)^begin \S+ \S+ (\S+) stop ", read_file(f"{self.shared}/calls"))))
