"""Recovery is patient while someone else is at work, and never gives up. See docs/explanation/recovery.md."""
import time

from harness.lab import SERVICE_ADDRESS, eventually

# The unit refuses to start while a package's files are missing, and counts its reloads.
APPLICATION = """[Service]
ExecStartPre=/usr/bin/test ! -e /run/unpacking
ExecStart=/bin/sleep 600
ExecReload=/bin/sh -c "test ! -e /run/typo && echo reloaded >>/run/reloads"
"""
# This holds dpkg's lock while it runs a command, as apt does.
WITH_PACKAGE_LOCK = """python3 -c 'import fcntl, subprocess, sys
lock = open("/var/lib/dpkg/lock-frontend", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
subprocess.run(sys.argv[1], shell=True, check=True)'"""


def has_address(host):
    return SERVICE_ADDRESS in host.sh("ip -oneline address")


def failures(host):
    return [failure.get("op_key") for failure in host.status().findall("failures/failure")]


def test_address_survives_network_restarts_and_a_long_outage_on_both_nodes(pair):
    n1, n2 = pair.hosts
    pair.configure(f"primitive vip IPaddr2 params ip={SERVICE_ADDRESS} op monitor interval=60s\nlocation home vip 10: n1")
    n1.sh("ip address flush dev eth1; ip link set eth1 down; sleep 2; ip link set eth1 up; sleep 1; ip address add 10.77.1.1/24 dev eth1")
    eventually(lambda: has_address(n1), "the address to return")
    assert "vip_start_0" not in failures(n1)

    for host in (n2, n1):
        host.sh("ip address flush dev eth1; ip link set eth1 down")
    eventually(lambda: "vip has failed on every node" in " ".join(n2.run("crm", "status").stdout.split()), "the retry to be announced")
    n2.sh("ip address add 10.77.1.2/24 dev eth1; ip link set eth1 up")
    eventually(lambda: has_address(n2), "the retry")
    assert pair.fenced() == []


def test_upgrade_reload_and_unmanaged_command_leave_the_service_on_its_node(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("app.service", APPLICATION)
    pair.configure("primitive app systemd:app op monitor interval=60s\nlocation home app 10: n1")

    assert n2.sh("crm resource reload app").strip() == "Reloaded app on n1"
    assert n1.sh("cat /run/reloads; touch /run/typo").split() == ["reloaded"]
    refused = n2.run("crm", "resource", "reload", "app")
    assert refused.returncode != 0 and "cannot reload app on n1" in refused.stderr
    assert "app.service" in refused.stderr.split("> ", 1)[1] and "resource restart" not in refused.stderr

    result = n1.run("crm", "resource", "run-unmanaged", "app", "sh", "-c", "crm_mon -1; systemctl stop app; exit 3")
    assert result.returncode == 3 and "(unmanaged)" in result.stdout
    eventually(lambda: n1.is_active("app"), "the cluster to start the service")
    n1.sh("crm resource run-unmanaged app systemctl restart app")
    # The second command must find the maintenance mode that the first has begun, and outlast it.
    n1.sh("""crm resource run-unmanaged app sh -c 'touch /run/begun; sleep 2' &
        until [ -e /run/begun ]; do sleep 0.1; done; crm resource run-unmanaged app sleep 3; wait""")
    assert "maintenance" not in n1.sh("crm configure show app")
    # The same hook may run on both nodes.
    process = n1.sh("systemctl show --property MainPID app")
    assert "Assertion failed" in n2.sh("! crm resource run-unmanaged app systemctl restart app 2>&1") and not n2.is_active("app")
    assert n1.sh("systemctl show --property MainPID app") == process
    assert failures(n1) == []

    # The upgrade takes longer than the cluster waits after a stop by hand.
    time.sleep(1)
    n1.sh(f"{WITH_PACKAGE_LOCK} 'touch /run/unpacking; systemctl stop app; sleep 13; rm /run/unpacking'")
    eventually(lambda: n1.is_active("app"), "the cluster to start the upgraded service")
    assert "app_start_0" not in failures(n1)
    assert not n2.is_active("app")


def test_service_returns_when_its_own_package_is_configured(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("app.service", APPLICATION)
    pair.configure("primitive app systemd:app op monitor interval=60s\nlocation home app 10: n1")
    for package, script, command in [
            ("app", "preinst", "touch /run/unpacking; systemctl stop app; until [ -e /run/go ]; do sleep 0.1; done"),
            ("app", "postinst", "rm /run/unpacking"),
            ("other", "postinst", "touch /run/other; until [ -e /run/done ]; do sleep 0.1; done")]:
        n1.sh(f"""mkdir -p /tmp/{package}/DEBIAN; cd /tmp/{package}/DEBIAN
            printf 'Package: {package}\\nVersion: 1\\nArchitecture: all\\nDepends: {"app" if package == "other" else "dpkg"}\\n' >control
            printf '#!/bin/sh\\n{command}\\n' >{script}; chmod 755 . {script}; dpkg-deb --build /tmp/{package}""")
    eventually(lambda: n1.is_active("app") and "monitor" in n1.sh("crm_mon -1o"), "the service to be monitored")
    n1.sh("systemd-run --unit=upgrade dpkg --install /tmp/app.deb /tmp/other.deb")
    eventually(lambda: "app is not working on n1" in n2.run("crm", "status").stdout, "the status to admit the outage")
    time.sleep(12)
    assert failures(n1) == []
    n1.sh("touch /run/go")
    eventually(lambda: n1.is_active("app"), "the cluster to start the upgraded service")
    assert n1.is_active("upgrade") and "app_start_0" not in failures(n1)
    n1.sh("touch /run/done")
