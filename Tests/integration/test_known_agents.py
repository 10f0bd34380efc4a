"""The entries of `KnownAgent`, each with the unmodified agent and its real software, and the restraint with all other agents.

`make test-long PARTS=agents` runs these tests with the software of each supported Debian release.
test_recovery.py covers IPaddr2.
"""
import os
import re
import subprocess

import pytest

from harness.lab import CLIENTS, eventually
from stock_agents.workloads import MARIADB_DATA, PG_BIN
from test_applications import APPLICATION, IMPORT_IMAGE, PODMAN_FILES, need

FILES = {
    "/etc/nginx/nginx.conf": "pid /run/nginx.pid;\nerror_log /run/nginx.log;\nevents {\n}\nhttp {\nserver {\nlisten 81;\nreturn 200;\n}\n}\n",
    "/etc/apache.conf": """ServerRoot /usr/lib/apache2\nServerName localhost\nListen 80\nPidFile /var/run/site/apache.pid\nErrorLog /run/apache.log
LoadModule mpm_event_module modules/mod_mpm_event.so\nLoadModule authz_core_module modules/mod_authz_core.so
LoadModule status_module modules/mod_status.so\nDocumentRoot /var/local\n<Location /server-status>\nSetHandler server-status\n</Location>\n""",
    "/usr/local/bin/myapp.py": APPLICATION,
}
# For each server: its definition, its program, its PID file, and a pattern for all its processes.
SERVERS = {
    "apache": ("ocf:heartbeat:apache params configfile=/etc/apache.conf httpd=/usr/sbin/apache2", "/usr/sbin/apache2", "/run/site/apache.pid", "apache2"),
    "nginx": ("ocf:heartbeat:nginx params configfile=/etc/nginx/nginx.conf httpd=/usr/sbin/nginx port=81", "/usr/sbin/nginx", "/run/nginx.pid", "nginx"),
    "mysql": ("ocf:heartbeat:mysql params binary=/usr/sbin/mariadbd config=/etc/mysql/my.cnf pid=/run/mysqld/mysqld.pid socket=/run/mysqld/mysqld.sock "
              f"datadir={MARIADB_DATA}", "/usr/sbin/mariadbd", "/run/mysqld/mysqld.pid", "mariadbd"),
    "pgsql": (f"ocf:heartbeat:pgsql params pgctl={PG_BIN}/pg_ctl psql={PG_BIN}/psql pgdata=/var/local/pg",
              f"{PG_BIN}/pg_ctl", "/var/local/pg/postmaster.pid", "postgres"),
}
# Its validation changes the host, and it leaves a daemon behind.
CARELESS_AGENT = """#!/bin/sh
case $1 in
start) echo >>/run/starts; [ ! -e /run/broken ] || exit 1; setsid sleep 900 </dev/null >/dev/null 2>&1 & : >/run/careless ;;
stop) rm -f /run/careless ;;
monitor) [ -e /run/careless ] || exit 7 ;;
validate-all) mkdir /var/local/made; chmod 777 /var/local; echo >>/run/starts; ip address add 192.0.2.1 dev lo
    echo "ocf-exit-reason:no license" >&2; exit 5 ;;
meta-data) echo '<resource-agent name="careless"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
esac
"""


@pytest.fixture
def lab(start_lab):
    lab = start_lab(1)
    for path, text in (FILES | PODMAN_FILES).items():
        lab.hosts[0].write(path, text)
    lab.hosts[0].sh("install -D /dev/stdin /usr/lib/ocf/resource.d/test/careless", text=CARELESS_AGENT)
    lab.form_cluster()
    lab.configure("property stonith-enabled=false\nop_defaults timeout=120s")
    return lab


def warnings(host):
    """Returns the status after a new readiness check."""
    return " ".join(host.run("sh", "-c", "crm check survive >/dev/null; crm status").stdout.split())


def trapped(host):
    return sorted(re.findall(r"(?im)warning: (\w+): ", host.sh("crm configure verify 2>&1")))


def agent(host, name, operation, /, **parameters):
    """Runs a stock agent without the cluster, and returns its exit status."""
    variables = [f"OCF_RESKEY_{key}={value}" for key, value in parameters.items()]
    variables += ["OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=trial", "OCF_RESKEY_CRM_meta_timeout=20000"]
    return host.run("env", *variables, f"/usr/lib/ocf/resource.d/heartbeat/{name}", operation).returncode


def runs(lab, *resources):
    lab.hosts[0].sh("crm_resource --wait")
    return all(lab.locations(resource) == ["n1"] for resource in resources)


def test_servers_are_validated_without_a_trace_retried_and_replaced_completely_after_a_crash(lab):
    need("apache2", "nginx", "mariadbd", f"{PG_BIN}/pg_ctl")
    host = lab.hosts[0]
    host.sh("install -d -o mysql -g mysql /run/mysqld /var/log/mysql")
    host.sh(f"install -d -o postgres /var/local/pg /run/postgresql; runuser -u postgres -- {PG_BIN}/initdb --no-sync /var/local/pg")
    lab.configure("".join(f"primitive {name} {server[0]} op monitor interval=600s meta target-role=Stopped\n" for name, server in SERVERS.items()))
    # The probes may have created these.
    host.sh("rm -rf /run/site /run/nginx.log")
    assert "not ready" not in warnings(host)
    host.sh("test ! -e /run/site -a ! -e /run/nginx.log")

    for _, program, _, _ in SERVERS.values():
        host.sh(f"mv {program} {program}.away")
    # From 4.16.0 on, pgsql cannot stop without its program.
    host.sh(f"cp /bin/false {PG_BIN}/pg_ctl")
    for name in ("apache", "nginx", "mysql"):
        eventually(lambda: f"n1 is not ready to run {name}" in warnings(host), f"the warning about {name}")
    host.sh(f"crm resource start {' '.join(SERVERS)}; crm_resource --wait")
    for _, program, _, _ in SERVERS.values():
        host.sh(f"mv {program}.away {program}")
    eventually(lambda: runs(lab, *SERVERS), "the retries", seconds=180)

    for name, (_, _, pid_file, pattern) in SERVERS.items():
        daemon, main = host.sh(f"systemctl show --value --property MainPID lockstepd; head -n 1 {pid_file}").split()
        eventually(lambda: host.run("grep", "-rqsx", f"Pid:\t{main}", f"/proc/{daemon}/fdinfo").returncode == 0, f"{name} to be watched")
        before = set(host.sh(f"pgrep -x {pattern}").split())
        host.sh(f"kill -9 {main}")
        eventually(lambda: host.run("head", "-n", "1", pid_file).stdout.strip() not in ("", main) and runs(lab, name), f"the restart of {name}", seconds=180)
        assert not before & set(host.sh(f"pgrep -x {pattern}").split())


def test_file_system_is_retried_and_a_stock_container_is_only_stopped(lab):
    need("podman", "crun")
    host = lab.hosts[0]
    # A missing image would be a configuration error, which is never retried.
    host.sh(f"mkdir /var/local/data; {IMPORT_IMAGE}")
    lab.configure("""
        primitive data ocf:heartbeat:Filesystem params device=/var/local/source directory=/var/local/data fstype=none options=bind
        primitive wiki ocf:heartbeat:podman params image=localhost/wiki run_opts='-v /usr:/usr:ro -v /var/local/source:/srv'""")
    assert lab.locations("data") == lab.locations("wiki") == []
    host.sh("mkdir /var/local/source; echo kept >/var/local/source/file")
    eventually(lambda: runs(lab, "data"), "the retry", seconds=180)
    assert lab.locations("wiki") == [] and "next attempt" not in host.sh("crm status")
    host.sh("crm resource cleanup wiki; crm_resource --wait")
    assert host.sh("cat /var/local/data/file; podman ps --format {{.Names}}").split() == ["kept", "wiki"]
    # The agent takes a container in which its monitor_cmd fails for stopped.
    host.sh("crm --wait resource stop wiki")
    lab.configure("primitive bare ocf:heartbeat:podman params image=localhost/wiki run_opts='-v /usr:/usr:ro' monitor_cmd=/bin/false op start timeout=5s")
    assert host.sh("podman ps --all --format {{.Names}}:{{.ExitCode}}").startswith("bare:") and host.sh("podman ps --quiet") == ""


def test_unknown_agent_is_validated_swept_and_retried_only_on_request(lab):
    host = lab.hosts[0]
    lab.configure("primitive app ocf:test:careless")
    host.sh("crm --wait resource stop app")
    eventually(lambda: "The last stop of app on n1 left process" in warnings(host), "the leftover to be named")
    assert "not ready" not in warnings(host)
    host.sh("crm resource meta app set leftover-processes terminate; crm --wait resource start app; crm --wait resource stop app; ! pgrep -f '^sleep 900'")

    look = "stat -c %a /var/local; ls /var/local; wc -l /run/starts; ip address show lo"
    before = host.sh(look)
    host.sh("crm resource meta app set readiness-check true")
    eventually(lambda: "(no license), perhaps only because" in warnings(host), "the validation")
    assert host.sh(look) == before

    # A node is not blamed for what a resource before it may provide.
    lab.configure("primitive link ocf:heartbeat:symlink params link=/var/local/app target=/usr meta target-role=Stopped\ngroup site link app")
    host.sh("crm resource meta app set required-files /var/local/app/bin")
    eventually(lambda: "not ready" not in warnings(host), "the warning to go")

    host.sh(": >/run/broken; crm resource start link app; crm_resource --wait; rm /run/broken")
    assert "resource cleanup app" in warnings(host) and "The next attempt" not in warnings(host)
    host.sh("crm resource meta app set auto-retry true")
    eventually(lambda: runs(lab, "app"), "the retry")


def test_node_is_not_blamed_behind_an_indirect_ban_or_a_link_into_an_absent_file_system(lab):
    host = lab.hosts[0]
    host.sh("ln -s ../local/data/app /var/local/app")
    lab.configure("""
        rsc_defaults target-role=Stopped
        primitive address ocf:heartbeat:IPaddr2 params ip=10.77.1.50
        location ban address -inf: n1
        primitive member ocf:heartbeat:Dummy meta required-files=/usr/bin/missing
        group site address member
        primitive follower ocf:heartbeat:Dummy meta required-files=/usr/bin/missing
        colocation together inf: follower site
        primitive data ocf:heartbeat:Filesystem params device=/usr directory=/var/local/data fstype=none options=bind
        primitive linked ocf:heartbeat:Dummy meta required-files=/var/local/app/settings
        primitive alone ocf:heartbeat:Dummy meta required-files=/usr/bin/missing""")
    eventually(lambda: re.findall("not ready to run (.*?), because", warnings(host)) == ["alone"], "the one warning")


def test_status_names_what_lockstep_leaves_alone_among_retried_resources_and_numbered_instances(lab):
    host = lab.hosts[0]
    lab.configure("primitive worker ocf:test:careless\nclone workers worker meta globally-unique=true")
    host.sh("crm --wait resource stop workers; : >/run/broken")
    eventually(lambda: "The last stop of worker on n1 left process" in warnings(host), "the leftover to be named")
    lab.configure("primitive old ocf:test:careless")
    host.sh("sleep 1")  # Failures are dated in whole seconds.
    lab.configure("".join(f"primitive new{number} ocf:test:careless meta auto-retry=true\n" for number in range(3)))
    eventually(lambda: all(f"resource cleanup {name}" in warnings(host) for name in ("old", "new")), "the advice for the oldest failure")


def test_verify_warns_about_the_traps_of_stock_agents_until_they_are_avoided(lab):
    need("iptables")
    host = lab.hosts[0]

    host.write("/etc/redis/redis.conf", "appendonly yes\ninclude /etc/redis/l*.conf\n")
    host.write("/etc/redis/local.conf", "APPENDONLY no\n# appendonly yes\n")
    host.sh("ln -s app-1.2+deb12 /var/local/current")
    lab.configure("""
        rsc_defaults target-role=Stopped
        rsc_template redis ocf:heartbeat:redis
        primitive cache @redis
        clone caches cache meta promotable=true
        primitive single @redis params port=6380
        primitive block ocf:heartbeat:portblock params protocol=tcp portno=2049 action=block
        primitive link ocf:heartbeat:symlink params link=/var/local/app target=/var/local/current
        primitive plain ocf:heartbeat:symlink params link=/var/local/c++ target=/opt/app-1.2""")
    # The warning must agree with what the installed agent does.
    for operation in ("start", "stop"):
        assert agent(host, "portblock", operation, protocol="tcp", portno=7, action="block") == 0
    block = ["block"] * ("DROP" in host.sh("iptables -S"))
    assert trapped(host) == [*block, "cache", "cache", "link"]

    # The traps that lose data are named in the status, and refused in a new resource.
    assert all(text in warnings(host) for text in ("unless caches has notify=true", 'Set "appendonly yes" in /etc/redis/redis.conf'))
    second = '<clone id="more"><primitive id="second" template="redis"/>%s</clone>' % (
        '<meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/><nvpair id="n" name="notify" value="true"/></meta_attributes>')
    for command, remedy in (("crm configure clone singles single meta promotable=true", "notify=true"),
                            ("crm configure clone singles single meta promotable=true notify=true", "appendonly yes"),
                            (f"cibadmin -C -o resources -X '{second}'", "appendonly yes")):
        assert remedy in " ".join(host.sh(f"! {command} 2>&1").split())
    host.sh("crm resource meta caches set notify true; crm check acknowledge redis-crash")
    assert "at risk" not in warnings(host)
    host.sh("crm check acknowledge --revoke redis-crash; crm resource param link set target /opt/app; : >/etc/redis/local.conf")
    assert trapped(host) == block and "at risk" not in warnings(host)


def test_verify_warns_about_a_trap_exactly_if_the_installed_agent_has_it(lab):
    need("iptables", "redis-server")
    host = lab.hosts[0]
    host.write("/etc/redis/redis.conf", "dir /var/lib/redis\nrequirepass example\n")
    host.sh("ip route add 10.77.0.0/16 dev eth2 metric 5")
    lab.configure("""
        rsc_defaults target-role=Stopped
        primitive ports ocf:heartbeat:portblock params protocol=tcp portno=137,138 action=unblock
        primitive address ocf:heartbeat:IPaddr2 params ip=10.77.1.50
        primitive pinned ocf:heartbeat:IPaddr2 params ip=10.77.1.51 nic=eth1
        primitive macvlan ocf:heartbeat:iface-macvlan params name=mac0 device=eth1
        primitive blocking ocf:heartbeat:iface-macvlan params name=mac1 device=eth1 op stop on-fail=block
        primitive cache ocf:heartbeat:redis""")
    assert "cache" not in trapped(host)

    has_trap = {"ports": agent(host, "portblock", "validate-all", protocol="tcp", portno="137,138", action="block") != 0}
    assert agent(host, "IPaddr2", "start", ip="10.77.1.50") == 0
    has_trap["address"] = "10.77.1.50" not in host.sh("ip address show eth1")
    assert agent(host, "redis", "start") == 0
    host.sh("chown -R redis /etc/redis; REDISCLI_AUTH=example redis-cli config rewrite | grep OK")
    has_trap["cache"] = agent(host, "redis", "monitor") != 0
    assert agent(host, "iface-macvlan", "start", name="mac2", device="eth1") == 0
    lab.network.set_cable("n1", False, CLIENTS)
    eventually(lambda: "LOWER_UP" not in host.sh("ip link show mac2"), "the carrier to go")
    has_trap["macvlan"] = agent(host, "iface-macvlan", "stop", name="mac2", device="eth1") != 0
    lab.network.set_cable("n1", True, CLIENTS)

    said = " ".join(host.sh("crm configure verify 2>&1").split())
    print(has_trap)
    assert has_trap.pop("ports") == ("rejects a list of ports" in said)
    assert set(trapped(host)) - {"ports"} == {name for name, is_trapped in has_trap.items() if is_trapped}


def test_ethmonitor_reports_a_lost_carrier_and_its_return_before_its_monitor_is_due(lab):
    host = lab.hosts[0]
    lab.configure("primitive cable ocf:heartbeat:ethmonitor params interface=eth1 link_status_only=true repeat_count=1 op monitor interval=1h")
    for is_plugged in (False, True):
        lab.network.set_cable("n1", is_plugged, CLIENTS)
        eventually(lambda: f'value="{int(is_plugged)}"' in host.run("attrd_updater", "--query", "--name", "ethmonitor-eth1").stdout, "the attribute")
    assert "Failed Resource Actions" not in host.sh("crm status")


def test_disk_is_not_mounted_twice_when_its_link_leads_to_another_path(pair):
    """From 4.16.0 on, the agent then disowns its mount, and its stop succeeds without unmounting."""
    need("mkfs.ext4", "losetup")
    subprocess.run(["sh", "-ec", "truncate -s 16M $0; mkfs.ext4 -q $0", image := f"{pair.shared}/disk"], check=True)
    paths = [subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip() for _ in range(2)]
    # The devices go away with their last user.
    held = [os.open(path, os.O_RDONLY) for path in paths]
    subprocess.run(["losetup", "--detach", *paths], check=True)
    for host in pair.hosts:
        for number, device in enumerate(os.fstat(descriptor).st_rdev for descriptor in held):
            host.sh(f"mknod /dev/path{number} b {os.major(device)} {os.minor(device)}")
        host.sh("mkdir -p /var/local/data /run/resource-agents; ln -s path0 /dev/disk0")
        host.waits_in_firmware = True
    pair.configure("""
        primitive data ocf:heartbeat:Filesystem params device=/dev/disk0 directory=/var/local/data fstype=ext4 op monitor interval=2s
        location home data 10: n1""")
    n1, n2 = pair.hosts

    def mounted():
        hosts = [host for host in pair.hosts if host.is_up() and host.run("mountpoint", "/var/local/data").returncode == 0]
        assert len(hosts) < 2
        return hosts

    n1.sh("echo kept >/var/local/data/file; sync /var/local/data/file /var/local/data; ln -sfn path1 /dev/disk0")
    n2.sh("crm resource move data n2")
    eventually(lambda: mounted() == [n2], "the move", seconds=120)
    assert n2.sh("cat /var/local/data/file") == "kept\n"
