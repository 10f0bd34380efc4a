"""`crm fencing setup watchdog`, on the hosts of the random operator, which have simulated watchdogs and a stand-in for SSH."""
import sys
import tempfile

from harness import REPOSITORY
from harness.lab import eventually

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
    assert cluster.corosync_conf(n1) == before

    n1.sh("crm --wait fencing setup watchdog --yes")
    assert [host.pid for host in lab.hosts] == boots and cluster.truth.active()["web"] == service

    n3.waits_in_firmware = True
    lab.network.isolate("n3")
    eventually(lambda: not n3.pid, "the watchdog to reset n3")
    eventually(lambda: cluster.truth.active().get("web"), "web to start on another node")
    assert not cluster.has_failed(), cluster.violations.entries
