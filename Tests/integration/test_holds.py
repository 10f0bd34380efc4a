"""The rules under "What a node holds" in guarantees.md, with real agents, mounts and processes."""
import time

import pytest

from harness.lab import eventually

# What Filesystem 4.16 and 4.18 do once `device` leads to another path than the mount table shows.
DISOWNING_FILESYSTEM = """#!/bin/sh
[ ! -e /run/disowned ] || case $1 in stop) exit 0 ;; monitor) exit 7 ;; esac
exec /usr/lib/ocf/resource.d/heartbeat/Filesystem "$@"
"""
# It needs 4 s of its own running time to stop.
SLOW_AGENT = """#!/bin/sh
case $1 in
start) : >/run/slow ;;
stop) : >/run/stopping; for _ in $(seq 20); do sleep 0.2; done; rm /run/slow ;;
monitor) [ -e /run/slow ] || exit 7 ;;
meta-data) echo '<resource-agent name="slow"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
esac
"""


def status(host):
    return " ".join(host.sh("crm_resource --wait; crm status").split())


def test_unusable_agents_fence_nobody_and_the_status_names_the_remedy(pair):
    n1, n2 = pair.hosts
    for host, mode in ((n1, 755), (n2, 644)):
        host.sh(f"install -D -m {mode} /usr/lib/ocf/resource.d/heartbeat/Dummy /usr/lib/ocf/resource.d/site/app")
    pair.configure("""
        primitive app ocf:site:app op monitor interval=1s
        primitive proxy ocf:heartbeat:Squid params squid_exe=/missing squid_conf=/missing squid_pidfile=/run/squid.pid squid_port=3128""")
    assert "proxy is held back, because it may be running on n1" in status(n1) and "is down" not in status(n1)
    n1.sh("crm --force configure delete proxy; chmod 644 /usr/lib/ocf/resource.d/site/app")
    eventually(lambda: "app is blocked, because it may be running on n1" in status(n1), "the warning")
    assert "running there again" not in status(n1)
    n1.sh("chmod 755 /usr/lib/ocf/resource.d/site/app")
    eventually(lambda: "blocked" not in status(n1), "the monitor to succeed")
    assert "proxy" not in status(n1) and pair.locations("app") == ["n1"] and pair.fenced() == []


@pytest.mark.parametrize("interlude", [
    ": >/run/disowned; systemctl restart lockstepd",
    # Another mount takes the old one's ID.
    "cd /var/local; umount data; mount --bind disk disk; mount --bind disk data; crm resource refresh data; crm_resource --wait; : >/run/disowned"],
    ids=["restarted-daemon", "mounted-again-by-hand"])
def test_stop_that_leaves_its_mount_fails(start_lab, interlude):
    lab = start_lab(1)
    host = lab.hosts[0]
    host.sh("install -D /dev/stdin /usr/lib/ocf/resource.d/newer/Filesystem; mkdir /var/local/disk /var/local/data; ln -s data /var/local/link",
            text=DISOWNING_FILESYSTEM)
    lab.form_cluster()
    lab.configure("property stonith-enabled=false\n"
                  "primitive data ocf:newer:Filesystem params device=/var/local/disk directory=/var/local/link/ fstype=none options=bind")
    host.sh(f"crm --wait resource restart data; crm --wait maintenance on; {interlude}")
    lab.wait_until_online()
    host.sh("crm_resource --wait; crm maintenance off")
    assert "is still mounted on /var/local/data" in status(host)


def test_worker_that_has_lost_its_main_process_in_maintenance_is_ended_before_a_start_elsewhere(pair):
    n1, n2 = pair.hosts
    n1.write("/run/lab/shop", "echo $$ >/run/main.pid; sleep 7777; :\n")
    pair.configure('primitive shop ocf:lockstep:Process params command="exec sh /run/lab/shop"\nlocation home shop 10: n1')
    n1.sh("crm --wait maintenance on; kill -9 $(cat /run/main.pid); crm resource refresh shop; crm --force resource move shop n2")
    n1.sh("crm maintenance off; crm_resource --wait")
    assert pair.locations("shop") == ["n2"]
    n1.sh("pgrep -xf 'sleep 7777'", status=1)


def test_pause_does_not_count_towards_the_timeout_of_a_stop(start_lab):
    lab = start_lab(1)
    host = lab.hosts[0]
    host.sh("install -D /dev/stdin /usr/lib/ocf/resource.d/test/slow", text=SLOW_AGENT)
    host.add_unit("slow.service", "[Service]\nExecStart=sleep infinity\nExecStop=sh -c 'for _ in $(seq 20); do sleep 0.2; done'\n")
    lab.form_cluster()
    lab.configure("property stonith-enabled=false\nprimitive agent ocf:test:slow op stop timeout=12s\nprimitive unit systemd:slow op stop timeout=12s")
    host.sh("crm configure property stop-all-resources=true; until [ -e /run/stopping ]; do sleep 0.05; done")
    with host.paused():
        time.sleep(13)
    assert "failed" not in status(host).lower() and lab.locations("agent") == lab.locations("unit") == []
