"""Types the commands of docs/how-to/postgresql.md on real systemd, with Debian's PostgreSQL and PAF."""
import os
import subprocess

import pytest

from harness import guides
from harness.lab import SERVICE_ADDRESS, eventually
from harness.postgresql import DEBIAN_PROGRAMS, VERSION
from harness.sandbox import inside_network
from test_protect import active_on, add_service

GUIDE = "docs/how-to/postgresql.md"
DATA, CONFIGURATION, UNIT = f"/var/lib/postgresql/{VERSION}/main", f"/etc/postgresql/{VERSION}/main", f"postgresql@{VERSION}-main"
DUMP = f"pg_dump@{VERSION}-main"
PAF = f"""primitive postgres ocf:heartbeat:pgsqlms params bindir={DEBIAN_PROGRAMS} pghost=/run/postgresql pgdata={CONFIGURATION} datadir={DATA} \\
    op start timeout=60s op stop timeout=60s op notify timeout=60s op promote timeout=30s op demote timeout=120s \\
    op monitor role=Promoted interval=2s timeout=20s op monitor role=Unpromoted interval=3s timeout=20s
clone db postgres meta promotable=true notify=true
primitive db-ip IPaddr2 params ip={SERVICE_ADDRESS} op monitor interval=10s
colocation ip-with-primary inf: db-ip db:Promoted
order promote-before-ip Mandatory: db:promote db-ip:start symmetrical=false
order demote-before-ip Mandatory: db:demote db-ip:stop symmetrical=false
"""


@pytest.fixture
def lab(pair):
    """Both hosts have what `apt install postgresql` leaves, and n1 has an application's data."""
    if not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/pgsqlms") or not VERSION:
        pytest.skip("PostgreSQL or PAF is not installed; run: tools/packages test")
    for host in pair.hosts:
        host.sh(f"rm -rf /etc/postgresql/* /var/lib/postgresql/*; pg_createcluster -p 5432 {VERSION} main -- --no-sync; systemctl start {UNIT}")
    sql(pair.hosts[0], "create user shop password 'shop'; create database shop owner shop;\n\\connect shop\nset role shop; create table rows as select 1")
    return pair


def sql(host, statements):
    return host.sh("cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1", statements).strip()


def client(lab, statement, address=SERVICE_ADDRESS):
    target = f"host={address} user=shop password=shop connect_timeout=2"
    with inside_network(lab.network.namespace_path("client")):
        return subprocess.run(["timeout", "20", f"{DEBIAN_PROGRAMS}/psql", "-XAtq", "-c", statement, target], capture_output=True, text=True).stdout.strip()


def follow(lab, heading):
    """A user would answer the questions that `--force` skips."""
    for names, command in guides.commands(GUIDE, heading):
        for old, new in (("15", VERSION), ("10.0.0.10", SERVICE_ADDRESS), ("10.0.0.11", "10.77.1.51"), ("10.0.0.0", "10.77.1.0"),
                         ("alpha", "n1"), ("beta", "n2"), ("crm script", "crm -F script"), ("crm resource sync", "crm -F resource sync")):
            command = command.replace(old, new)
        for name in names:
            lab.hosts[name == "beta"].sh(f"cd /; {command}")


def wait_until_replicating(lab):
    eventually(lambda: "synchronous, " in lab.hosts[0].run("crm", "postgresql", "status").stdout, "a synchronous standby")


def test_existing_database_is_protected_restored_and_handed_back(lab):
    first, second = lab.hosts
    for host, relation in ((first, "Requires"), (second, "PartOf"), (first, "Requisite")):
        host.sh(f"systemd-run --unit=shop --property={relation}={UNIT}.service sleep infinity")
        assert "shop.service requires" in first.sh(f"crm -F script run postgresql id=db virtual-ip:ip={SERVICE_ADDRESS} 2>&1", status=1)
        host.sh("systemctl stop shop")
    first.sh(f"systemctl enable --now {DUMP}.timer")
    follow(lab, "Setting it up")
    assert "former data" not in first.sh("crm postgresql status")
    assert client(lab, "insert into rows values (2) returning pg_is_in_recovery()") == "f"
    eventually(lambda: client(lab, "select pg_is_in_recovery()", "10.77.1.51") == "t", "the readers' address on the standby")
    assert not first.is_active(UNIT) and not second.is_active(UNIT)
    first.sh(f"echo 'work_mem = 9MB' >{CONFIGURATION}/conf.d/new.conf; crm resource reload db")
    eventually(lambda: sql(first, "show work_mem") == "9MB", "the new setting")
    for file, line in (("conf.d/new.conf", "work_mem = much"), ("pg_hba.conf", "nonsense")):
        first.sh(f"cd {CONFIGURATION}; echo {line} >>{file}")
        assert "cannot reload db on n1" in first.sh("crm resource reload db 2>&1", status=1)
        first.sh(f"cd {CONFIGURATION}; sed -i '$d' {file}")
    first.sh(f"rm {CONFIGURATION}/conf.d/new.conf; crm resource reload db")
    follow(lab, "Daily work")
    follow(lab, "What happens in a failure")

    boot = first.pid
    first.sh("systemctl reboot")
    eventually(lambda: first.pid not in (boot, None), "the reboot")
    first.wait_for_boot()
    assert client(lab, "insert into rows values (3) returning 1") == "1"
    wait_until_replicating(lab)
    assert not lab.fenced()

    # A backup wants the distribution's unit, which must not start a server that the cluster has stopped.
    eventually(lambda: first.is_active(f"{DUMP}.timer"), "the backup timer")
    first.sh(f"systemctl start {DUMP}; ls /var/backups/postgresql/*/*.dump/shop.dump")
    first.sh(f"crm --wait node standby n1; ! systemctl start {DUMP}")
    first.sh(f"systemd-run --unit=report --on-calendar=yearly --property=Requisite={UNIT}.service true")
    first.sh("! pg_isready && crm --wait node online n1")
    eventually(lambda: "report.service requires" in " ".join(first.sh("crm postgresql status").split()), "the unit that cannot run")
    first.sh("systemctl stop report.timer")
    wait_until_replicating(lab)

    rows = client(lab, "select count(*) from rows")
    follow(lab, "Backups")
    wait_until_replicating(lab)
    assert client(lab, "select count(*) from rows") == rows

    follow(lab, "Removing it")
    assert first.is_active(UNIT)
    assert sql(first, "create table alone (); select count(*) from pg_replication_slots") == "0"
    assert "db" not in first.sh("crm configure show").split()


def test_application_follows_the_primary_and_both_outlast_the_cluster(lab):
    first, second = lab.hosts
    follow(lab, "Setting it up")
    add_service(lab, "myapp", "ExecStartPre=/bin/test ! -e /run/broken")
    first.sh("crm protect myapp --needs db --address 10.77.1.60 --data none; crm --force postgresql switchover; crm_resource --wait")
    assert active_on(lab, "myapp") == ["n2"]
    wait_until_replicating(lab)

    # The application could run on n1, but the database must not move for it.
    started = sql(second, "select pg_postmaster_start_time()")
    second.sh("touch /run/broken; ! crm resource restart myapp; crm_resource --wait")
    assert active_on(lab, "myapp") == [] and sql(second, "select pg_postmaster_start_time(), pg_is_in_recovery()") == f"{started}|f"
    second.sh("rm /run/broken; crm --wait resource cleanup myapp")

    # These hosts have no package to purge; packages.sh does that.
    for names, command in guides.commands("docs/how-to/uninstall.md"):
        for name in names * (not command.startswith("apt ")):
            lab.hosts[name == "beta"].sh(command)
    assert active_on(lab, "myapp", UNIT) == ["n2", "n2"] and not lab.fenced()
    for host in lab.hosts:
        host.reset()
        host.wait_for_boot()
    assert active_on(lab, "myapp") == ["n2"]
    # The hosts lack the generator that reads this file at boot.
    assert [host.sh(f"grep '^[a-z]' {CONFIGURATION}/start.conf").strip() for host in lab.hosts] == ["manual", "auto"]
    second.sh(f"systemctl start {UNIT}")
    eventually(lambda: client(lab, "insert into rows select * from rows returning 1", "10.77.1.2") == "1", "a write")


@pytest.mark.parametrize("start", [
    pytest.param(f"ExecStart={DEBIAN_PROGRAMS}/postgres", id="simple"),
    pytest.param(f"Type=oneshot\nRemainAfterExit=yes\nExecStart={DEBIAN_PROGRAMS}/pg_ctl start", id="oneshot", marks=pytest.mark.long)])
def test_setup_refuses_a_server_that_depends_on_its_unit(lab, start):
    def refusal():
        return " ".join(first.sh(f"crm -F script run postgresql id=db virtual-ip:ip={SERVICE_ADDRESS} 2>&1", status=1).split())

    first = lab.hosts[0]
    first.write(f"/etc/systemd/system/{UNIT}.service.d/token.conf", "[Service]\nEnvironment=TOKEN=7\n")
    first.write("/etc/systemd/system/shop.service", f"[Service]\nUser=postgres\nKillSignal=INT\n{start} -D {CONFIGURATION}\n")
    first.sh("systemctl daemon-reload")
    assert f"has TOKEN from {UNIT}.service" in refusal()
    first.sh(f"systemctl stop {UNIT}; systemctl start shop; until pg_isready; do sleep 0.2; done")
    assert "runs as shop.service" in refusal() and first.is_active("shop")


@pytest.mark.long
def test_failing_archiver_is_in_the_metrics(lab):
    def values():
        text = first.sh('curl -sk -H "Authorization: Bearer $(cat /var/lib/lockstep/web/metrics-token)" https://localhost:7630/metrics')
        return [line.split()[-1] for line in text.splitlines() if line.startswith("lockstep_postgresql_archiving_failing")]

    first = lab.hosts[0]
    sql(first, "alter system set archive_mode = on; alter system set archive_command = 'exit 255'")
    follow(lab, "Setting it up")
    first.sh("crm web enable")
    eventually(lambda: values() == ["1", "0"], "the failure")
    sql(first, "alter system set archive_command = 'true'; select pg_reload_conf()")
    eventually(lambda: values() == ["0", "0"], "the end of the failure")


def test_paf_still_switches_over_and_its_database_is_taken_over(lab):
    first, second = lab.hosts
    for host, other in ((first, 2), (second, 1)):
        host.sh(f"""systemctl stop {UNIT}; cd {CONFIGURATION}; echo manual >start.conf
            printf '%s\\n' "listen_addresses = '*'" "wal_keep_size = 128MB" \\
                "primary_conninfo = 'host={SERVICE_ADDRESS} user=postgres application_name={host.name}'" >conf.d/paf.conf
            printf '%s\\n' "host replication postgres 10.77.1.{other}/32 trust" "host shop shop 10.77.1.0/24 scram-sha-256" >>pg_hba.conf""")
    first.sh(f"systemctl start {UNIT}")
    second.sh(f"cd /; rm -r {DATA}; runuser -u postgres -- sh -c 'pg_basebackup -h 10.77.1.1 -c fast -D {DATA}; touch {DATA}/standby.signal'")
    first.sh(f"systemctl stop {UNIT}")
    lab.configure(PAF)
    for target in ("n2", "n1"):
        eventually(lambda: first.sh("cibadmin -Q | grep -c 'name=\"master-postgres\" value=\"100[01]\"' || :").strip() == "2", "PAF's scores")
        first.sh(f"crm --wait resource move db {target}; crm resource clear db")
        assert client(lab, "insert into rows values (2) returning 1") == "1"
        assert lab.locations("db-ip") == [target]

    follow(lab, "Moving from PAF")
    first.sh("crm postgresql switchover db")
    assert client(lab, "select count(*) from rows") == "3"
