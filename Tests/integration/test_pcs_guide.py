"""Types the commands of docs/how-to/pcs.md on real systemd, with Debian's pcs and pcsd."""
import pytest

from harness import guides, pcsd
from harness.lab import eventually

GUIDE = "docs/how-to/pcs.md"
pytestmark = [pytest.mark.long, pytest.mark.timeout(2400)]


def follow(lab, heading, hosts=None):
    for names, command in guides.commands(GUIDE, heading):
        if not command.startswith("apt install"):
            for host in hosts or [host for host in lab.hosts if host.name in map(pcsd.NAMES.get, names)]:
                host.sh(pcsd.localized(command))


def prepared(lab):
    pcsd.prepare(lab)
    follow(lab, "Prepare the hosts", lab.hosts)
    return lab


def members(host):
    return sorted(node.get("name") for node in host.status().findall("nodes/node"))


def test_cluster_is_created_resized_restarted_destroyed_and_created_again(start_lab):
    lab = prepared(start_lab(3))
    first, second, third = lab.hosts
    follow(lab, "Create the cluster")
    assert len(lab.locations("web")) == 1
    second.sh("systemctl is-enabled lockstepd")

    follow(lab, "Add a node")
    lab.wait_until_online()
    first.sh("pcs resource move-with-constraint site n3 --wait")
    assert third.is_active("nginx")

    follow(lab, "Remove a node")
    assert members(first) == ["n1", "n2"]
    assert not third.is_active("nginx") and not third.is_active("lockstepd")
    third.sh("systemctl is-enabled lockstepd", status=1)

    first.sh("pcs cluster node add n3; crm_resource --wait; crm status; pcs cluster node remove n3 --force")
    assert members(first) == ["n1", "n2"]

    follow(lab, "Stop and start the cluster")
    eventually(lambda: lab.locations("web"), "the web server")

    first.sh("crm cluster invite")
    follow(lab, "Destroy the cluster")
    assert not any(host.is_active("nginx") or host.is_active("lockstepd") for host in lab.hosts)

    # The removed node has older state than the other one.
    first.sh("pcs cluster setup fresh n1 n3 --start --wait")
    for host in (first, third):
        assert members(host) == ["n1", "n3"]
        assert not host.status().findall("resources/*")
        host.sh("! grep -r nginx /var/lib/lockstep/cib; test ! -e /run/lockstep/invitations")
        host.sh("grep -q nginx /var/lib/lockstep/destroyed-*/cib/cib.xml")
    assert not lab.fenced()


def test_pcsd_starts_while_a_token_is_valid_and_a_host_joins_while_it_runs(start_lab):
    lab = start_lab(2)
    pcsd.prepare(lab)
    first, second = lab.hosts
    join = first.sh("crm cluster init --address 10.77.0.1 --yes")
    follow(lab, "Prepare the hosts")
    first.sh("pcs host auth n1 n2 -u hacluster -p CLUSTER-PASSWORD; crm cluster invite --withdraw")
    eventually(lambda: not first.run("ss", "-Hltn", "sport = 7632").stdout, "the listener to exit")
    assert join.strip().endswith(":7632")
    join = first.sh("crm cluster invite")
    assert join.strip().endswith(":7632")
    second.sh(join)
    lab.wait_until_online()


def test_stored_cib_is_edited_and_restored_and_only_destroy_discards_it(start_lab):
    lab = prepared(start_lab(2))
    first, second = lab.hosts
    # As version 1.0.0 left it.
    first.sh("rmdir /var/lib/pacemaker/cib; ln -s /var/lib/lockstep/cib /var/lib/pacemaker/cib")
    first.sh("pcs -f /var/lib/pacemaker/cib/cib.xml property set stonith-enabled=false")
    first.sh("pcs host auth n1 n2 -u hacluster -p CLUSTER-PASSWORD; pcs cluster setup shop n1 n2 --force --start --wait")
    first.sh("pcs resource create kept ocf:heartbeat:Dummy --wait; pcs config backup /var/backup; test ! -L /var/lib/pacemaker/cib")
    assert "date" in first.sh("pcs config checkpoint")

    # pcs edits the stored CIB if the cluster is stopped.
    first.sh("pcs cluster stop --all; pcs cluster node remove n2 --force; pcs cluster start --wait")
    assert members(first) == ["n1"]

    for command in ("rm /var/lib/pacemaker/cib/*", "rm -r /var/lib/pacemaker/*; systemd-tmpfiles --create lockstep-compat.conf"):
        first.sh(f"systemctl stop lockstepd; {command}; pcs cluster start --wait; pcs resource config kept")
    first.sh("! ls /var/lib/lockstep | grep destroyed")

    first.sh("pcs cluster destroy --force; pcs config restore /var/backup.tar.bz2; pcs cluster start --all --wait")
    eventually(lambda: lab.locations("kept"), "the restored resource")
    assert members(second) == ["n1", "n2"]
