"""A unit with a gate starts only where the cluster allows it, on real systemd."""
from concurrent.futures import ThreadPoolExecutor

from harness.lab import eventually
from test_applications import words
from test_protect import active_on, add_service

# Every start leaves the host's name in a file that all hosts share.
RECORDER = "/bin/sh -c 'echo %H >>/run/lab/starts; exec sleep infinity'"


def starts(host):
    return host.sh("cat /run/lab/starts").split()


def gates(lab):
    return [host.name for host in lab.hosts if host.sh("find /etc/systemd/system -name 'zz-lockstep*'")]


def test_nothing_starts_a_protected_unit_on_the_standby(pair):
    n1, n2 = pair.hosts
    add_service(pair, "app", "[Install]", "Alias=other-name.service", command=RECORDER)
    add_service(pair, "puller", "[Unit]", "Wants=app.service")
    for host in pair.hosts:
        host.add_unit("app.socket", "[Socket]\nListenStream=9000\n[Install]\nWantedBy=sockets.target\n")
        host.sh("systemctl enable --now app.socket; systemctl enable app")
    n1.sh("systemctl start app; crm protect app --data none; systemctl restart app")
    assert "not changed" in words(n1, "crm protect app") and "enabled at boot" not in words(n1, "crm status")

    assert active_on(pair, "app.socket") == ["n1"]
    assert "Assertion failed" in words(n2, "! systemctl start other-name")
    assert "lockstep-alone-may-start" in words(n2, "! systemctl status app") and "force-start app" in n2.sh("systemctl cat app")
    n2.sh("systemctl start puller; systemctl enable app puller; systemctl disable lockstepd")
    boot = n2.pid
    n2.run("systemctl", "reboot")
    eventually(lambda: n2.pid not in (boot, None), "the reboot", 180)
    n2.wait_for_boot()
    n2.sh("systemctl is-active puller; ! systemctl is-active app.socket; ! systemctl start app.socket; systemctl enable --now lockstepd")
    pair.wait_until_online()
    assert starts(n1) == ["n1", "n1"]

    n1.sh("crm --wait resource move app n2; ! systemctl start app")
    assert active_on(pair, "app", "app.socket") == ["n2", "n2"]
    n1.sh("crm unprotect app")
    assert gates(pair) == [] and active_on(pair, "other-name", "app.socket") == ["n2", "n2"] and pair.fenced() == []
    assert [host.run("systemctl", "is-enabled", "app.socket").stdout for host in pair.hosts] == ["disabled\n", "enabled\n"]


def test_unit_is_started_by_hand_in_an_emergency(pair):
    n1, n2 = pair.hosts
    add_service(pair, "app", command=RECORDER)
    n1.sh("crm protect app --data none")
    assert "is running app on n1" in words(n2, "! crm --force resource force-start app")
    n1.sh("crm --wait maintenance on app")
    assert "could run twice" in words(n2, "! crm resource force-start app")
    n1.sh("systemctl restart app")
    eventually(lambda: len(starts(n1)) == 2, "the service to note its start")
    n1.sh("systemctl stop app")
    n2.sh("crm resource force-start app.service")
    n1.sh("! systemctl start app")
    assert pair.locations("app") == ["n2"]
    n1.sh("crm --wait maintenance off app")
    assert starts(n1) == ["n1", "n1", "n2"] and pair.locations("app") == ["n2"]

    for host in pair.hosts:
        host.sh("systemctl stop lockstepd")
    n1.sh("! systemctl start app")
    assert "add --force" in words(n1, "! crm resource force-start app")
    n1.sh("crm --force resource force-start app")
    for host in pair.hosts:
        host.sh("systemctl start lockstepd")
    eventually(lambda: pair.locations("app") == ["n1"], "the cluster to adopt the unit")
    n1.sh("crm_resource --wait")
    assert starts(n1) == ["n1", "n1", "n2", "n1"] and pair.fenced() == []


def test_two_nodes_cannot_both_start_a_unit_by_hand(pair):
    n1, n2 = pair.hosts
    add_service(pair, "app")
    n1.sh("crm protect app --data local; crm --wait maintenance on app")
    assert "the data of app is on n1" in words(n2, "! crm resource force-start app")
    for _ in range(4):
        for host in pair.hosts:
            host.sh("systemctl stop app")
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda host: host.run("crm", "--force", "resource", "force-start", "app"), pair.hosts))
        assert len(active_on(pair, "app")) <= 1


def test_configured_unit_has_a_gate_and_none_is_left_behind(pair):
    n1, n2 = pair.hosts
    add_service(pair, "app")
    add_service(pair, "vsftpd")
    for host in pair.hosts:
        host.add_unit("app.socket", "[Socket]\nListenStream=9000\n[Install]\nWantedBy=sockets.target\n")
        host.sh("systemctl enable --now app.socket; systemctl enable vsftpd")
    pair.configure("primitive app systemd:app op monitor interval=10s\nlocation home app 10: n1")
    n1.sh("crm --force configure primitive ftp ocf:heartbeat:vsftpd meta target-role=Stopped")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the gates")
    eventually(lambda: active_on(pair, "app.socket") == ["n1"], "the standby's socket to close")
    eventually(lambda: all(host.run("systemctl", "is-enabled", "vsftpd").returncode for host in pair.hosts), "the package's unit to be disabled")
    n1.sh("crm resource meta app set start-gate false")
    eventually(lambda: gates(pair) == [], "the gates to go")
    n1.sh("crm resource meta app delete start-gate")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the gates")
    n1.sh("crm check survive || :; systemctl restart app")
    n2.sh("! systemctl start app; systemctl stop lockstepd; lockstep-unit-names off")
    assert gates(pair) == ["n1"]
    n2.sh("lockstep cluster start")
    eventually(lambda: gates(pair) == ["n1", "n2"], "the gate to return")

    # The resource is deleted while a node is away.
    n2.sh("systemctl stop lockstepd")
    n1.sh("crm --wait resource stop app; crm configure delete app")
    n2.sh("systemctl start lockstepd")
    eventually(lambda: gates(pair) == [], "the gates to go")

    n2.sh("mount --bind -o ro /etc/systemd/system /etc/systemd/system")
    assert "the gate of app.service cannot be updated" in words(n1, "crm protect app --data none")
