"""Setup of watchdogs and of a witness with devices, on hosts that have simulated watchdogs and a stand-in for SSH."""
import re
import sys
import tempfile

import pytest

from harness import REPOSITORY, read_file
from harness.lab import CLUSTER, eventually

sys.path.insert(0, f"{REPOSITORY}/Tests/chaos")
from operating.installation import Installation  # noqa: E402


def test_three_nodes_get_watchdog_fencing_while_a_service_keeps_running(request, start_lab):
    cluster = Installation(tempfile.mkdtemp(prefix="lab."), "watchdog", is_verbose=True)
    lab, (n1, _, n3) = cluster.lab, cluster.hosts
    request.addfinalizer(lambda: lab.save_journals(request.node.log_directory))
    lab.form_cluster()
    lab.configure("property stonith-enabled=false\nprimitive web ocf:chaos:Process op monitor interval=10s\nlocation home web 10: n3")
    boots, service = [host.pid for host in lab.hosts], cluster.truth.active()["web"]

    before = cluster.corosync_conf(n1)
    refusal = n1.run("crm", "fencing", "setup", "watchdog", "--watchdog", "/dev/missing", "--yes")
    assert refusal.returncode != 0 and "/dev/missing does not exist" in " ".join(refusal.stderr.split())
    # The nodes are virtual machines if the host is one.
    if re.search(r"\bhypervisor\b", read_file("/proc/cpuinfo")):
        refusal = n1.run("crm", "fencing", "setup", "watchdog", "--yes")
        assert refusal.returncode != 0 and "n1, n2 and n3 are virtual machines" in " ".join(refusal.stderr.split())
    assert cluster.corosync_conf(n1) == before

    n1.sh("crm check acknowledge paused-vm")
    n1.sh("crm --wait fencing setup watchdog --yes")
    assert [host.pid for host in lab.hosts] == boots and cluster.truth.active()["web"] == service

    n3.waits_in_firmware = True
    lab.network.isolate("n3")
    eventually(lambda: not n3.pid, "the watchdog to reset n3")
    eventually(lambda: cluster.truth.active().get("web"), "web to start on another node")
    assert not cluster.has_failed(), cluster.violations.entries


@pytest.mark.serial  # The fence agent must send "off" within the four seconds that the witness takes.
def test_node_is_powered_on_again_if_the_witness_is_faster_than_its_bmc(request, start_lab):
    cluster = Installation(tempfile.mkdtemp(prefix="lab."), "witness", is_verbose=True)
    lab, (n1, n2) = cluster.lab, cluster.hosts
    request.addfinalizer(lambda: lab.save_journals(request.node.log_directory))
    lab.form_cluster()
    n1.sh("crm check acknowledge paused-vm; crm fencing setup witness 10.77.0.3")
    n1.sh("crm --wait " + lab.add_bmcs())
    assert "pcmk_delay_base" not in n1.sh("crm configure show")
    # The loser is still stopping this when the winner sends "off".
    lab.configure("primitive slow ocf:heartbeat:Delay params startdelay=0 mondelay=0 stopdelay=1\nclone copies slow")
    n1.sh("crm_resource --wait")
    for host in lab.hosts:
        host.bmc.off_delay = 8

    with lab.network.dropping([("n1", "n2"), ("n2", "n1")], links=[CLUSTER]):
        eventually(lambda: any("off" in host.bmc.commands for host in lab.hosts), "a node to be powered off")
        loser = n1 if "off" in n1.bmc.commands else n2
        eventually(lambda: "on" in loser.bmc.commands, f"{loser.name} to be powered on")
