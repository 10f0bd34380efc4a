"""A node's resources and locks pass to another node only on proof that they have stopped. The tests follow the advice that Lockstep prints."""
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

import pytest

from harness import REPOSITORY, read_file
from harness.lab import eventually

sys.path.insert(0, f"{REPOSITORY}/Tests/chaos")
from operating import layer, processes  # noqa: E402
from operating.installation import Installation  # noqa: E402


@pytest.fixture
def install(request, start_lab):
    """A function that sets up a pair with "device" or "witness" fencing, and runs `web` on n2. Real processes tell where that is."""
    def start(fencing):
        cluster = Installation(tempfile.mkdtemp(prefix="lab."), fencing, is_verbose=True)
        request.addfinalizer(lambda: check(cluster))
        cluster.set_up()
        cluster.lab.configure("primitive web ocf:chaos:Process op monitor interval=10s\nlocation home web 10: n2")
        assert where(cluster) == ["n2"]
        return cluster

    def check(cluster):
        cluster.lab.save_journals(request.node.log_directory)
        assert not cluster.has_failed(), cluster.violations.entries

    return start


def where(cluster, name="web"):
    return sorted(cluster.truth.active().get(name, []))


def warnings(host):
    return " ".join(host.run("crm", "status").stdout.split())


def refusal(host, command):
    result = host.run("sh", "-c", command)
    assert result.returncode != 0, f"`{command}` was not refused"
    return " ".join(result.stderr.split())


def advised_confirmation(message):
    return re.search(r"(crm|lockstep) node clearstate n\d", message)[0]


@contextlib.contextmanager
def no_reset(*hosts):
    boots = [host.pid for host in hosts]
    yield
    assert [host.pid for host in hosts] == boots, "a host was reset"


def outlast_watchdogs():
    """Nothing shows that a reset will not happen, so this waits for longer than a takeover with the default timers."""
    time.sleep(9)


def run_under_lock(host, name="leader", job=f"{layer.AGENT} --job leader 600000"):
    host.sh(f"systemd-run --quiet --unit={name} lockstep lock {name} -- {job}")


def test_resource_left_running_is_not_started_again_even_after_the_other_node_reboots(install):
    cluster = install("witness")
    n1, n2 = cluster.hosts
    n1.sh("crm --wait maintenance on")
    n2.sh("crm cluster stop")
    n1.reset()
    n1.wait_for_boot()
    eventually(lambda: n1.run("crm", "maintenance", "off").returncode == 0, "n1 to end maintenance mode")
    eventually(lambda: "n2 left web running" in warnings(n1), "the status to name the missing proof")
    assert "watchdog is disarmed" in refusal(n1, "crm --force node fence n2")
    outlast_watchdogs()
    assert where(cluster) == ["n2"]
    assert "Start lockstepd on n2" in " ".join(n1.sh("crm explain web").split())
    n2.sh("crm cluster start")
    eventually(lambda: "attributes" not in n1.sh("crm configure show n2"), "n2 to take its resource back")
    assert where(cluster) == ["n2"]


def test_start_state_applies_neither_to_a_rolling_restart_nor_after_a_crash(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    for host in cluster.hosts:
        host.write("/etc/default/pacemaker", "PCMK_node_start_state=standby\n")
    n1.sh("crm cluster upgrade --yes")
    n2.sh("systemctl kill --kill-who=main --signal=KILL lockstepd")
    eventually(lambda: "lockstepd crashed on n2" in warnings(n1), "the next daemon")
    assert "standby" not in n1.sh("crm_resource --wait; crm configure show") and where(cluster) == ["n2"]
    n1.sh("crm cluster restart")
    eventually(lambda: "standby=on" in n2.sh("crm configure show n1"), "the start state")


def test_advice_after_a_failed_upgrade_is_safe_to_follow(install):
    cluster = install("witness")
    n1, n2 = cluster.hosts
    refusal(n1, "crm cluster upgrade --yes --timeout 15 --run 'install-release does-not-start'")
    advice = refusal(n1, "crm cluster upgrade --abort")
    assert "power n2 off" in advice
    n2.power_off()
    n1.sh(f"{advised_confirmation(advice)} && crm cluster upgrade --abort")
    eventually(lambda: where(cluster) == ["n1"], "web to start on n1")


def test_network_work_with_one_daemon_stopped_resets_no_node(install):
    """This is the procedure in docs/how-to/witness.md."""
    cluster = install("witness")
    n1, n2 = cluster.hosts
    with no_reset(n1, n2):
        n1.sh("crm --wait maintenance on")
        n2.sh("crm cluster stop")
        cluster.network.partition([])
        outlast_watchdogs()
        cluster.network.partition([list(cluster.network.hosts)])
        n2.sh("crm cluster start")
        cluster.lab.wait_until_online()
        n1.sh("crm --wait maintenance off")
    assert where(cluster) == ["n2"]
    assert n1.sh("crm history events").count("web_start_0") <= 2, "web was started again"


@pytest.mark.parametrize("damage", [
    "sed -i 's/version: 2/&\\n    token: 5000/' /etc/corosync/corosync.conf; crm cluster restart",
    "mount --bind -o ro /var/lib/lockstep /var/lib/lockstep",
], ids=["other-settings", "read-only-disk"])
def test_degraded_node_can_be_shut_down_without_harm_to_its_peer(install, damage):
    cluster = install("witness")
    n1, n2 = cluster.hosts
    with no_reset(n1, n2):
        n1.sh(damage)
        # n1 becomes the owner at the witness, and cannot give that up in the usual way.
        n2.sh("crm cluster restart")
        n2.sh("crm --force resource move web n2")
        eventually(lambda: where(cluster) == ["n2"], "web to return to n2")
        n1.sh("crm cluster stop")
        outlast_watchdogs()
    assert where(cluster) == ["n2"]


def test_lock_passes_on_in_maintenance_mode_after_a_power_loss(install):
    cluster = install("witness")
    n1, n2 = cluster.hosts
    run_under_lock(n2)
    eventually(lambda: where(cluster, "leader") == ["n2"], "n2 to get the lock")
    run_under_lock(n1)
    n1.sh("crm --wait maintenance on")
    n2.power_off()
    eventually(lambda: where(cluster, "leader") == ["n1"], "n1 to get the lock")
    assert where(cluster) == []


def test_unfenced_node_cannot_be_removed_or_replaced_until_it_is_confirmed_down(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    with n2.bmc.unreachable():
        n2.power_off()
        eventually(lambda: n1.status().find("nodes/node[@unclean='true']") is not None, "n2 to be unclean")
        assert "has not been fenced" in refusal(n1, """cibadmin --delete --xml-text '<node id="2" uname="n2"/>'""")
        advice = refusal(n1, "crm cluster remove n2")
        # A copy of a virtual machine has the same disk, but other MAC addresses.
        cluster.network.mac = lambda node, link: f"52:54:00:cc:{link:02x}:02"
        n2.power_on()
        eventually(lambda: "Two hosts have claimed to be n2" in warnings(n1), "the copy to be reported")
        eventually(lambda: n2.run("systemctl", "is-failed", "lockstepd").returncode == 0, "the copy's daemon to give up")
        assert where(cluster) == []
        n1.sh(advised_confirmation(advice))
    n2.sh("crm cluster start")
    cluster.lab.wait_until_online()


def test_daemon_that_crashes_during_a_start_is_fenced_although_it_rejoins(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    n1.sh("crm resource param fence-n2 set pcmk_delay_base 8s")
    n2.sh("attrd_updater -n connectivity -U 100")
    n1.sh("crm --force configure load update -", text=processes.primitive("store") + "\nlocation near store rule 100: defined connectivity\n"
          "location otherwise store 10: n1\n")
    eventually(lambda: where(cluster, "store") == ["n2"], "store to begin starting")
    n2.sh("systemctl kill --kill-whom=main --signal=KILL lockstepd")
    eventually(lambda: where(cluster, "store") == ["n1"], "store to start on n1")
    assert cluster.lab.fenced() == ["n2"]


def test_shutdown_stops_resources_first_and_then_waits_for_lock_holders(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    for host in cluster.hosts:
        host.add_unit("locking.service", "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
                      "ExecStop=/usr/bin/lockstep lock config -- touch /run/lab/stopped\n")
    cluster.lab.configure("primitive locking systemd:locking op stop timeout=20s\nlocation also-home locking 10: n2")
    n2.write("/usr/local/bin/job", 'trap "until [ -e /run/lab/go ]; do sleep 0.1; done; echo finished >/run/lab/job; exit" TERM\n'
             "echo started >/run/lab/job; while :; do sleep 0.1; done\n")
    n2.sh("systemd-run --quiet lockstep lock --grace 600 leader -- sh /usr/local/bin/job")
    eventually(lambda: read_file(f"{cluster.lab.shared}/job") == "started\n", "n2 to get the lock")
    run_under_lock(n1)
    n2.sh("systemd-run --quiet crm cluster stop")
    eventually(lambda: "waiting for commands under" in warnings(n2), "the status to say what the shutdown waits for")
    assert where(cluster, "leader") == []
    n1.sh("test -e /run/lab/stopped; touch /run/lab/go")
    eventually(lambda: where(cluster, "leader") == ["n1"], "n1 to get the lock")
    assert read_file(f"{cluster.lab.shared}/job") == "finished\n"
    assert cluster.lab.fenced() == []


@pytest.mark.long
@pytest.mark.parametrize("fencing", ["device", "witness"])
def test_pair_moves_to_the_previous_release_and_back_without_restarting_a_resource(install, fencing):
    previous = os.environ.get("LOCKSTEP_PREVIOUS") or subprocess.check_output([f"{REPOSITORY}/tools/previous-release"], text=True).strip()
    cluster = install(fencing)
    n1, n2 = cluster.hosts
    for host in cluster.hosts:
        shutil.copy(f"{previous}/lockstepd", f"/proc/{host.pid}/root/usr/sbin/lockstepd.previous")
    service, versions = n2.sh("pgrep -x Process"), []
    with no_reset(n1, n2):
        for release in ("previous", "good"):
            versions += re.findall(r"protocol version (\d+)\.$", n1.sh(f"crm cluster upgrade --yes --run 'install-release {release}'").strip())
    assert len(versions) == 2 and int(versions[0]) <= int(versions[1])
    assert (where(cluster), n2.sh("pgrep -x Process")) == (["n2"], service)
