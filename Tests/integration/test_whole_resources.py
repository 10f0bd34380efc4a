"""A resource is all that it starts, and its storage outlives it: on real systemd, with no setting made for that."""
import shutil

import pytest

from harness import debs
from harness.lab import SERVICE_ADDRESS, eventually
from test_applications import words
from test_gate import gates
from test_protect import active_on, add_service, process

# It takes a second to stop, and leaves a file if it finds another copy.
EXCLUSIVE = """#!/bin/bash
exec 9>"/run/lab/$1.lock"
flock --nonblock 9 || touch "/run/lab/twice-$1"
trap 'sleep 1; exit' TERM
sleep infinity 9>&- & wait
"""


def add_units(lab, units):
    for host in lab.hosts:
        host.write("/usr/local/bin/exclusive", EXCLUSIVE)
        for name, text in units.items():
            host.write(f"/etc/systemd/system/{name}", text)
        host.sh("chmod +x /usr/local/bin/exclusive; systemctl daemon-reload")


def reboot(lab, host):
    boot = host.pid
    host.run("systemctl", "reboot")
    eventually(lambda: host.pid not in (boot, None), "the reboot", 180)
    host.wait_for_boot()
    lab.wait_until_online()
    host.sh("crm_resource --wait")


def test_wrappers_timers_and_workers_run_on_one_node(pair):
    n1, n2 = pair.hosts
    add_units(pair, {
        "mail.service": "[Unit]\nWants=mail@main.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
                        "[Install]\nWantedBy=multi-user.target\n",
        "mail@.service": "[Unit]\nPartOf=mail.service\n[Service]\nKillMode=mixed\nExecStart=/usr/local/bin/exclusive mail\n",
        "job.timer": "[Timer]\nOnActiveSec=10ms\nAccuracySec=10ms\n",
        "job.service": "[Service]\nKillMode=mixed\nExecStart=/usr/local/bin/exclusive job\n",
        "batch.service": "[Service]\nKillMode=process\nExecStart=/bin/sh -c '/usr/local/bin/exclusive worker & exec sleep infinity'\n",
        # The group starts it before the unit that it requires.
        "front.service": "[Unit]\nRequires=batch.service\nAfter=batch.service\n[Service]\nExecStart=/bin/sleep infinity\n",
    })
    for host in pair.hosts:
        host.sh("systemctl enable mail")
    pair.configure("""
        primitive mail systemd:mail op monitor interval=10s
        primitive job systemd:job.timer
        primitive front systemd:front
        primitive batch systemd:batch
        group work front batch
        location home { mail job work } 10: n1""")
    everything = ("mail@main", "job.service", "batch")
    eventually(lambda: active_on(pair, *everything) == ["n1"] * 3, "all to run on n1")
    eventually(lambda: all(host.run("systemctl", "is-enabled", "mail").returncode for host in pair.hosts), "the unit to be disabled")
    for unit in ("mail", "job.service", "batch"):
        n2.sh(f"! systemctl start {unit}")
    assert active_on(pair, *everything) == ["n1"] * 3

    for step, node in (("standby", "n2"), ("online", "n1")):
        n1.sh(f"crm --wait node {step} n1")
        eventually(lambda: active_on(pair, *everything) == [node] * 3, f"all to run on {node}")
    reboot(pair, n1)
    assert "Failed Resource Actions" not in n2.sh("crm status") and pair.fenced() == []
    assert n1.sh("find /run/lab -name 'twice-*'") == ""


def test_gate_waits_until_the_cluster_manages_the_unit(pair):
    n1, n2 = pair.hosts
    for name in ("watched", "everywhere", "local"):
        add_service(pair, name)
    n2.sh("systemctl enable --now watched local")
    n2.write("/etc/init.d/legacy", "#!/bin/sh\n### BEGIN INIT INFO\n# Provides: legacy\n# Default-Start: 2 3 4 5\n### END INIT INFO\nexit 3\n")
    n2.sh("chmod +x /etc/init.d/legacy; update-rc.d legacy defaults; systemctl is-enabled legacy")
    pair.configure("""
        primitive legacy lsb:legacy meta target-role=Stopped
        primitive watched systemd:watched meta is-managed=false
        primitive everywhere systemd:everywhere
        clone all everywhere
        primitive local systemd:local
        location not-there local resource-discovery=never -inf: n2""")
    n1.sh("crm check survive || :")
    assert gates(pair) == ["n1"]
    n2.sh("! systemctl is-enabled legacy")
    n2.sh("systemctl is-enabled watched; systemctl is-enabled local; systemctl restart watched local; crm resource manage watched")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the gate of the unit that is managed now")


def test_gate_of_an_alias_holds_when_the_alias_is_gone(pair):
    n1 = pair.hosts[0]
    add_service(pair, "store-server", "[Install]", "Alias=store.service")
    for host in pair.hosts:
        host.sh("systemctl enable store-server")
    assert "systemctl disable" not in words(n1, "crm --wait configure primitive store systemd:store op monitor interval=10s")
    standby = next(host for host in pair.hosts if not host.is_active("store"))
    n1.sh("crm check survive || :")
    standby.sh("test ! -L /etc/systemd/system/multi-user.target.wants/store-server.service; systemctl disable store-server; crm check survive || :")
    assert "Assertion failed" in words(standby, "! systemctl start store-server")


def test_declared_mount_is_there_for_as_long_as_its_resource(pair):
    n1, n2 = pair.hosts
    add_units(pair, {
        "login.service": "[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 3\n",
        # With nofail, not even remote-fs.target waits for it.
        r"var-shop\x2ddata.mount": "[Unit]\nRequires=login.service\nAfter=login.service\n[Mount]\nWhat=/run/lab/disk\nWhere=/var/shop-data\n"
                                   "Options=bind,_netdev,nofail\n[Install]\nWantedBy=multi-user.target\n",
    })
    for host in pair.hosts:
        host.write("/usr/local/bin/shop", "#!/bin/bash\ntrap 'sleep 2; hostname >>/var/shop-data/stops; exit' TERM\nsleep infinity & wait\n")
        host.sh(r"chmod +x /usr/local/bin/shop; mkdir -p /run/lab/disk; systemctl enable --now 'var-shop\x2ddata.mount'")
    pair.configure("""
        primitive shop ocf:lockstep:Process params command=/usr/local/bin/shop meta required-mounts=/var/shop-data
        location home shop 100: n1""")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the drop-ins")
    n1.sh("crm check survive || :")
    reboot(pair, n1)
    eventually(lambda: pair.locations("shop") == ["n1"], "the resource to return")
    assert n1.sh("cat /run/lab/disk/stops").split() == ["n1", "n2"]
    assert "Failed Resource Actions" not in n2.sh("crm status")
    n1.sh("crm resource meta shop delete required-mounts")
    eventually(lambda: gates(pair) == [], "the drop-ins to go")


def install(lab, *packages):
    """Installs Debian packages on all hosts, and returns the command that installs them again."""
    for name in packages:
        shutil.copy(debs.fetch_current(name), f"{lab.shared}/{name}.deb")
    command = "DEBIAN_FRONTEND=noninteractive dpkg --force-confold --install " + " ".join(f"/run/lab/{name}.deb" for name in packages)
    for host in lab.hosts:
        host.sh(f"rm -f /usr/sbin/policy-rc.d; {command}")
    return command


@pytest.mark.long
def test_postfix_runs_once_through_reboots_and_package_upgrades(pair):
    n1 = pair.hosts[0]
    upgrade = install(pair, "postfix")
    for host in pair.hosts:
        host.write("/etc/systemd/system/postfix@-.service.d/record.conf", """[Service]
            ExecStartPre=/bin/sh -c 'echo up %H >>/run/lab/copies'
            ExecStopPost=/bin/sh -c 'echo down %H >>/run/lab/copies'""")
        host.sh("systemctl daemon-reload; systemctl is-enabled postfix")
    pair.hosts[1].sh("systemctl stop postfix postfix@-; echo up n1 >/run/lab/copies")
    pair.configure(f"""
        primitive vip ocf:heartbeat:IPaddr2 params ip={SERVICE_ADDRESS} op monitor interval=10s
        primitive app systemd:postfix op monitor interval=10s
        group web vip app""")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the gates")
    for step in (lambda host: reboot(pair, host), lambda host: host.sh(upgrade)):
        for is_active in (False, True):
            step(next(host for host in pair.hosts if host.is_active("postfix@-") == is_active))
            eventually(lambda: len(pair.locations("app")) == 1 and active_on(pair, "postfix@-") == pair.locations("app"), "Postfix to run")
    events = [line.split()[0] for line in n1.sh("cat /run/lab/copies").splitlines()]
    assert len(events) > 4 and events == ["up", "down"] * (len(events) // 2) + ["up"] and pair.fenced() == []


@pytest.mark.long
def test_needrestart_leaves_the_resources_to_the_cluster(pair):
    n1 = pair.hosts[0]
    install(pair, "libintl-perl", "libmodule-find-perl", "libmodule-scandeps-perl", "libproc-processtable-perl", "libsort-naturally-perl",
            "libterm-readkey-perl", "needrestart")
    for name in ("managed", "other"):
        add_service(pair, name, command="/usr/sbin/haproxy -db -f /etc/idle.cfg")
    n1.write("/etc/idle.cfg", "listen site\nmode http\nbind :81\n")
    n1.sh("systemctl start other")
    pair.configure("""
        primitive proxy ocf:lockstep:Process params command="exec /usr/sbin/haproxy -db -f /etc/idle.cfg"
        primitive managed systemd:managed
        location home { proxy managed } 10: n1""")
    before = [process(n1, name) for name in ("managed", "other")]
    n1.sh("cp /usr/sbin/haproxy /usr/sbin/new; mv /usr/sbin/new /usr/sbin/haproxy")
    assert "haproxy.service" not in words(n1, "needrestart -l -r a")
    assert [process(n1, name) == old for name, old in zip(("managed", "other"), before)] == [True, False]
