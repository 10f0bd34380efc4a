"""Resources of the systemd class, on real systemd."""
import pytest

from harness.lab import eventually

SLEEPER = "[Service]\nExecStart=/bin/sleep infinity\n"


def failed_operations(host):
    return {(failure.get("task"), failure.get("node")) for failure in host.status().iterfind("failures/failure")}


def warnings(host):
    return " ".join(host.run("crm", "status").stdout.split())


def setting(host, unit, name):
    return host.run("systemctl", "show", "--value", "-p", name, unit).stdout.strip()


def add_unit(lab, name, text):
    for host in lab.hosts:
        host.add_unit(name, text)


@pytest.mark.parametrize("unit", ["ngnix", "broken", "sleeper@", "@sleeper"], ids=["missing", "invalid", "template", "invalid-name"])
def test_unit_that_cannot_be_loaded_stays_stopped_without_fencing(pair, unit):
    for host in pair.hosts:
        host.add_unit("broken.service", "[Service]\n")
        host.add_unit("sleeper@.service", SLEEPER)
    pair.configure(f"primitive other systemd:sleeper@other\nprimitive web systemd:{unit}")
    assert failed_operations(pair.hosts[0]) == {("start", "n1"), ("start", "n2")}
    assert pair.fenced() == []
    assert pair.locations("web") == []
    assert len(pair.locations("other")) == 1


def test_running_unit_whose_file_was_deleted_is_stopped_before_it_moves(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("sleeper.service", SLEEPER)
    pair.configure("primitive web systemd:sleeper\nlocation home web 10: n1")
    assert n1.is_active("sleeper")
    n1.sh("rm /etc/systemd/system/sleeper.service; systemctl daemon-reload; crm --wait resource move web n2")
    assert (n1.is_active("sleeper"), n2.is_active("sleeper")) == (False, True)
    assert pair.fenced() == []


def test_inactive_unit_that_refuses_to_be_stopped_gets_no_node_fenced(pair):
    for host in pair.hosts:
        host.add_unit("failing.service", "[Unit]\nRefuseManualStart=yes\nRefuseManualStop=yes\n" + SLEEPER)
    pair.configure("primitive web systemd:failing")
    assert failed_operations(pair.hosts[0]) == {("start", "n1"), ("start", "n2")}
    assert pair.fenced() == []


def test_active_unit_that_refuses_to_be_stopped_gets_its_node_fenced(pair):
    for host in pair.hosts:
        host.add_unit("stubborn.service", "[Unit]\nRefuseManualStop=yes\n" + SLEEPER)
    pair.configure("primitive web systemd:stubborn\nlocation home web 10: n2")
    pair.hosts[0].sh("crm resource stop web")
    eventually(lambda: pair.fenced() == ["n2"], "n2 to be fenced")


def test_units_that_keep_dying_move_to_the_other_node(pair):
    n1, n2 = pair.hosts
    for name in ("early.service", "early@.service"):
        add_unit(pair, name, '[Service]\nExecStart=/bin/sh -c "sleep 0.2; test %H = n2 && exec sleep infinity"\n')
    add_unit(pair, "looping.service", '[Service]\nExecStart=/bin/sh -c "test ! -e /run/broken && exec sleep infinity"\n')
    # This file takes precedence over the cluster's drop-in.
    n1.sh(r"""mkdir /etc/systemd/system/looping.service.d; cd /etc/systemd/system/looping.service.d
        printf '[Service]\nRestart=always\nRestartSec=5\n' >zzz.conf; systemctl daemon-reload; systemctl start looping""")
    pair.configure("""
        primitive early systemd:early op monitor interval=1h meta migration-threshold=INFINITY
        primitive looping systemd:looping op monitor interval=1h meta migration-threshold=1
        primitive unmonitored systemd:early@unmonitored
        location unmonitored-home unmonitored 10: n1
        location early-home early 10: n1
        location looping-home looping 10: n1""")
    n1.sh("touch /run/broken; systemctl kill --signal=KILL looping")
    eventually(lambda: all(pair.locations(name) == ["n2"] for name in ("early", "looping", "unmonitored")), "all to move")
    assert "early.service exited with status 1" in warnings(n2)
    assert pair.fenced() == []


def test_restarts_of_units_and_of_systemd_are_no_failures(pair):
    n1 = pair.hosts[0]
    add_unit(pair, "names.service", SLEEPER + "ExecStartPre=/bin/sleep 2\n")
    add_unit(pair, "files.service", "[Unit]\nAfter=names.service\n" + SLEEPER)
    pair.configure("primitive files systemd:files op monitor interval=200ms\nlocation home files 10: n1")
    n1.sh("systemctl restart names files; for round in 1 2 3 4 5; do systemctl daemon-reexec; sleep 0.3; done; systemctl restart dbus")
    assert failed_operations(n1) == set()
    # The unit is still watched.
    pair.configure("primitive files systemd:files op monitor interval=1h")
    n1.sh("systemctl kill --signal=KILL files")
    eventually(lambda: failed_operations(n1) == {("monitor", "n1")}, "the crash to be noticed")


def test_second_copy_is_stopped_and_the_first_is_left_alone(pair):
    n1, n2 = pair.hosts
    add_unit(pair, "app.service", SLEEPER + "Restart=always\n[Install]\nWantedBy=multi-user.target\n")
    n1.write("/etc/systemd/system/app.service.d/override.conf", "[Service]\nRestart=always\n")
    n1.sh("systemctl daemon-reload; systemctl start app")
    pair.configure("primitive app systemd:app op monitor interval=1h meta start-gate=false\nlocation home app 10: n1")
    eventually(lambda: setting(n1, "app", "Restart") == "no", "the adopted unit to get the drop-in")
    first = setting(n1, "app", "MainPID")
    n2.run("systemctl", "start", "app")
    eventually(lambda: not n2.is_active("app"), "the copy that was started by hand to be stopped")

    n2.sh("systemctl enable app")
    eventually(lambda: "app.service is enabled at boot on n2" in warnings(n1), "a warning on the other node")
    n2.sh("crm cluster stop; systemctl start app; crm cluster start")
    eventually(lambda: not n2.is_active("app"), "the copy that the probe finds to be stopped")

    n1.sh("crm --wait maintenance on app")
    eventually(lambda: setting(n1, "app", "Restart") == "always", "systemd to take over the restarts")
    n2.sh("crm_resource --wait; systemctl start app; sleep 1; systemctl is-active app; crm maintenance off app")
    eventually(lambda: not n2.is_active("app"), "the copy to be stopped after maintenance")
    assert (setting(n1, "app", "MainPID"), failed_operations(n1), pair.locations("app")) == (first, set(), ["n1"])

    n2.sh("crm --wait resource stop app; systemctl start app")
    eventually(lambda: not n2.is_active("app"), "the scheduler to stop the only copy")


def test_unit_that_was_moved_by_hand_in_maintenance_does_not_run_twice(pair):
    n1, n2 = pair.hosts
    add_unit(pair, "app.service", "[Service]\nExecStart=/bin/sh -c 'flock -n /run/lab/lock sleep infinity || touch /run/lab/twice'\nExecStop=/bin/sleep 1\n")
    pair.configure("primitive app systemd:app op monitor interval=1h meta start-gate=false\nlocation home app 10: n1")
    for begin, end in (("maintenance on", "maintenance off"), ("node maintenance n1", "node ready n1")):
        n1.sh(f"crm --wait {begin}; systemctl stop app")
        n2.sh(f"systemctl start app; crm {end}")
        eventually(lambda: n1.is_active("app") and not n2.is_active("app"), "the unit to return to n1")
        n1.sh("crm_resource --wait; test ! -e /run/lab/twice")


@pytest.mark.long
def test_stop_may_take_as_long_as_the_unit_allows(pair):
    add_unit(pair, "slow.service", SLEEPER + "ExecStop=/bin/sleep 105\nTimeoutStopSec=120\n")
    pair.configure("primitive slow systemd:slow\nlocation home slow 10: n2")
    pair.hosts[0].sh("crm resource move slow n1")
    eventually(lambda: pair.locations("slow") == ["n1"], "the move", seconds=180)
    assert pair.fenced() == []


def test_commands_describe_and_check_units(pair):
    n1, n2 = pair.hosts
    n1.add_unit("tunnel@.service", "[Unit]\nDescription=Tunnel to %i\n" + SLEEPER)
    n1.add_unit("nightly.timer", "[Timer]\nOnCalendar=daily\n")
    n1.sh("mkdir -p /usr/local/lib/systemd/system; cp /etc/systemd/system/tunnel@.service /usr/local/lib/systemd/system/own.service")
    assert {"tunnel@", "nightly.timer", "own"} <= set(n1.run("crm", "ra", "list", "systemd").stdout.split())
    # Other users than root reach systemd through the D-Bus daemon.
    for user in (None, "nobody"):
        assert "Tunnel to office" in n1.run("crm", "ra", "info", "systemd:tunnel@office", user=user).stdout
    n1.sh("for unit in systemd:own.service service:own systemd:nightly.timer systemd:dbus.socket; do crm_resource --show-metadata $unit; done")
    n1.sh("! crm ra info systemd:absent")
    force = "crm_resource --class systemd --agent own --force-"
    n1.sh(f"{force}start; systemctl is-active own; {force}check; {force}stop")
    n1.sh(f"{force}check", status=7)

    said = " ".join(n1.sh("crm configure primitive own systemd:own op stop timeout=20s 2>&1").split())
    assert "own has no monitor" in said and "stop timeout of 20s is shorter than the 90s" in said
    assert 'Did you mean "own"' in " ".join(n1.sh("crm configure primitive typo systemd:owm 2>&1").split())
    eventually(lambda: "own cannot run on n2" in warnings(n1), "a warning about the other node")
    assert "own has no monitor" in warnings(n2)


@pytest.mark.parametrize("has_follower", [False, True])
def test_unit_that_starts_late_in_the_boot_causes_no_ordering_cycle_at_a_reboot(pair, has_follower):
    n1, n2 = pair.hosts
    add_unit(pair, "late.service", "[Unit]\nAfter=multi-user.target\n" + SLEEPER)
    pair.configure("primitive late systemd:late\nlocation home late 10: n1")
    if has_follower:
        # As corosync-qdevice is, it is ordered after the daemon and before multi-user.target.
        n1.add_unit("follower.service", f"[Unit]\nAfter=lockstepd.service\n{SLEEPER}[Install]\nWantedBy=multi-user.target\n")
        n1.sh("systemctl enable --now follower")
    n1.waits_in_firmware = True
    n1.run("systemctl", "reboot")
    eventually(lambda: n2.is_active("late") and not n1.is_up(), "the handover")
    n1.boot()
    n1.wait_for_boot()
    assert "ordering cycle" not in n1.sh("journalctl --merge _PID=1") and pair.fenced() == []
    assert "Failed Resource Actions" not in n2.sh("crm status")


def test_cluster_stop_waits_for_the_node_also_if_the_user_is_not_root(pair):
    n1 = pair.hosts[0]
    add_unit(pair, "slow.service", SLEEPER + "ExecStop=/bin/sleep 7\n")
    pair.configure("primitive slow systemd:slow\nlocation home slow 10: n1")
    n1.sh("runuser -u hacluster -- crm cluster stop; systemctl show --value -p ActiveState slow lockstepd | grep -c inactive | grep -x 2")


def test_init_script_works_where_systemd_makes_no_unit_for_it(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.write("/etc/init.d/legacy", """#!/bin/sh
            . /lib/lsb/init-functions
            case $1 in
                start) start-stop-daemon --start --oknodo --background --make-pidfile --pidfile /run/legacy.pid --exec /bin/sleep -- infinity ;;
                stop) start-stop-daemon --stop --oknodo --retry 5 --pidfile /run/legacy.pid --remove-pidfile ;;
                status) start-stop-daemon --status --pidfile /run/legacy.pid ;;
            esac
            """)
        host.sh("chmod +x /etc/init.d/legacy; rm -f /usr/lib/systemd/system-generators/systemd-sysv-generator; systemctl daemon-reload")
    pair.configure("primitive legacy lsb:legacy op monitor interval=10s\nlocation home legacy 10: n1")
    n1.sh("kill -0 $(cat /run/legacy.pid); crm --wait resource move legacy n2; ! [ -e /run/legacy.pid ]")
    n2.sh("kill -0 $(cat /run/legacy.pid)")
    assert pair.fenced() == []


def test_init_script_that_redirects_to_systemd_stops_in_the_clusters_order_at_a_reboot(pair):
    n1, n2 = pair.hosts
    add_unit(pair, "front.service", SLEEPER)
    add_unit(pair, "back.service", "[Unit]\nAfter=front.service\n" + SLEEPER)
    for host in pair.hosts:
        host.write("/etc/init.d/front", "#!/bin/sh\n. /lib/lsb/init-functions\nexit 1\n")
        host.sh("chmod +x /etc/init.d/front")
    pair.configure("primitive back systemd:back\nprimitive front lsb:front\ngroup site back front\nlocation home site 10: n1")
    n1.waits_in_firmware = True
    n1.run("systemctl", "reboot")
    eventually(lambda: n2.is_active("front") and not n1.is_up(), "the handover")
    assert pair.fenced() == []


def test_service_is_a_plain_init_script_if_there_is_one_and_otherwise_a_unit(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.write("/etc/init.d/plain", """#!/bin/sh
            # It does without init-functions.
            case $1 in
                start) start-stop-daemon --start --oknodo --background --make-pidfile --pidfile /run/plain.pid --exec /bin/sleep -- infinity ;;
                stop) start-stop-daemon --stop --oknodo --retry 5 --pidfile /run/plain.pid --remove-pidfile ;;
                status) start-stop-daemon --status --pidfile /run/plain.pid ;;
            esac
            """)
        host.write("/etc/init.d/both", "#!/bin/sh\n. /lib/lsb/init-functions\nexit 1\n")
        host.sh("chmod +x /etc/init.d/plain /etc/init.d/both")
    for name in ("both", "native"):
        add_unit(pair, f"{name}.service", SLEEPER)
    pair.configure("""
        primitive plain service:plain op monitor interval=2s
        primitive both service:both op monitor interval=1h
        primitive native service:native op monitor interval=1h
        group all plain both native
        location home all 10: n1""")
    for main in ("cat /run/plain.pid", "systemctl show --value -p MainPID both"):
        crashed = n1.sh(f"crm_resource --wait; {main}")
        n1.sh(f"kill -9 {crashed}")
        eventually(lambda: n1.run("sh", "-c", main).stdout not in ("", "0\n", crashed), "the restart")
    n1.sh("crm_resource --cleanup; crm --wait resource move all n2; ! [ -e /run/plain.pid ]")
    n2.sh("kill -0 $(cat /run/plain.pid); systemctl is-active both native")
    assert "cannot run on" not in warnings(n1) and pair.fenced() == []


def test_commands_wait_for_their_resources_and_dependents_but_not_for_others(pair):
    n1, n2 = pair.hosts
    add_unit(pair, "slow.service", SLEEPER + "ExecStartPre=/bin/sleep infinity\nTimeoutStartSec=1h\n")
    add_unit(pair, "db.service", SLEEPER)
    add_unit(pair, "web.service", SLEEPER + "ExecStartPre=/bin/sleep 2\n")
    pair.configure("primitive db systemd:db\nprimitive web systemd:web\ncolocation with inf: web db\norder after db web\nlocation home db 10: n1")
    before = setting(n1, "db", "MainPID")
    n1.sh("crm configure primitive slow systemd:slow op start timeout=1h")
    eventually(lambda: any(setting(host, "slow", "ActiveState") == "activating" for host in pair.hosts), "the slow start")
    n1.sh("crm --timeout 60 resource restart db")
    assert setting(n1, "db", "MainPID") not in (before, "0") and n1.is_active("web")
    n1.sh("crm --timeout 60 --wait resource move db n2")
    assert n2.is_active("web")


def test_crm_resource_touches_only_what_it_is_asked_to(pair):
    n1, n2 = pair.hosts
    add_unit(pair, "app.service", SLEEPER)
    pair.configure("primitive app systemd:app\nclone apps app\nprimitive member ocf:pacemaker:Dummy params fake=own\ngroup all member")
    before = [setting(host, "app", "MainPID") for host in pair.hosts]
    assert "run: crm_resource resource" not in " ".join(n1.sh("crm_resource --restart --resource app --node n1 2>&1").split())
    assert setting(n1, "app", "MainPID") not in (before[0], "0") and setting(n2, "app", "MainPID") == before[1]
    n1.sh("crm_resource -r member -p fake -v ''", status=64)
    assert n1.sh("crm_resource -r all -p fake -v other >&2; crm_resource -r all -d fake >&2; crm_resource -r member -g fake") == "own\n"


def test_crm_refuses_empty_values_and_leaves_a_member_in_maintenance(pair):
    n1, _ = pair.hosts
    pair.configure("primitive member ocf:pacemaker:Dummy params fake=own meta maintenance=true\ngroup all member")
    for command in ("resource param member set fake", "configure set member.fake"):
        assert "is empty" in n1.sh(f"! crm {command} '' 2>&1")
    for crm in ("crm", "crm --force"):
        assert "member is still unmanaged" in n1.sh(f"{crm} resource maintenance all on; crm resource maintenance all off 2>&1")
    assert "maintenance=true" in n1.sh("crm configure show member")
    assert "maintenance=true" not in n1.sh("crm --force resource maintenance all off; crm configure show member")
    assert n1.sh("crm cluster stop >&2; ! systemctl is-active lockstepd") == "inactive\n"
