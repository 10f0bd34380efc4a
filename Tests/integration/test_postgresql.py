"""ocf:lockstep:PostgreSQL and its commands, with Debian's PostgreSQL.

Tests/chaos/postgresql adds random faults, test_postgresql_production.py an archive and subscribers, and test_postgresql_guide.py the guide.
"""
import contextlib
import glob
import signal
import time

import pytest

from harness import postgresql, read_file, wait_until
from harness.postgresql import ADDRESS, KEEPER, SERVER, VERSION, WAL_DISK

READERS = "10.77.0.101"
CONFIGURATION = f"/etc/postgresql/{VERSION}/main"
# Enough WAL for several files, without a large table.
WRITE_WAL = "select pg_logical_emit_message(true, '', ''), pg_switch_wal();\n" * 6 + "checkpoint; checkpoint"


def words(cluster, arguments, name=None, status=0):
    result = cluster.crm(f"{arguments} 2>&1", name, check=False)
    assert (result.returncode == 0) == (status == 0), result.stdout
    return " ".join(result.stdout.split())


def expect_status(cluster, text):
    cluster.expect(f'"{text}" in the status', lambda: text in " ".join(cluster.crm("status", check=False).stdout.split()), 0.3)


def record(cluster):
    return cluster.sh(cluster.running()[0], "crm_attribute -Gq -n replication-record-db-server").stdout.strip()


def former_directories(cluster, name):
    return glob.glob(cluster.path(name, f"{cluster.data_directory}.old-*"))


def lose_standby(cluster):
    """Returns a commit that only n1 has."""
    cluster.power_off("n2")
    return cluster.write(limit=60)


def test_no_commit_is_lost_in_a_switchover_a_crash_or_a_power_failure(new_cluster):
    cluster = new_cluster()
    cluster.set_up(f"reader-ip:ip={READERS}")
    cluster.start_writer()
    assert "n2: standby, timeline 1, synchronous" in words(cluster, "status")
    cluster.expect("the readers' address on n2", lambda: READERS in cluster.sh("n2", "ip -o address").stdout)

    cluster.wait_until_switchover_is_allowed()
    words(cluster, "configure location home db rule role=Promoted 50: '#uname' eq n1")
    assert "away from n2 again" in words(cluster, "postgresql switchover db", status=1)
    words(cluster, "configure delete home")
    assert "n2 is now the primary" in words(cluster, "postgresql switchover db")
    assert "cli-prefer" not in words(cluster, "configure show")
    assert "only one step" in words(cluster, "history undo", status=1)
    cluster.wait_until_replicating()
    cluster.expect("the readers' address on n1", lambda: READERS in cluster.sh("n1", "ip -o address").stdout)

    cluster.kill("n2")
    cluster.wait_for_commit(lambda commit: commit.node == "n1")
    cluster.wait_until_replicating()
    assert not cluster.fenced()

    # This leaves n1 with WAL that n2 never gets.
    with cluster.cut_off("n1"):
        cluster.sql("n1", "set synchronous_commit = local; create table never_acknowledged as select 1")
        cluster.power_off("n1")
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    cluster.start_nodes()
    cluster.wait_until_replicating()
    assert "finished rewinding" in cluster.log_tails(500) and "started by hand" not in cluster.log_tails(500)
    assert not cluster.lost()
    assert not former_directories(cluster, "n1")

    # The server keeps running, and refuses every client.
    cluster.sh("n2", f"until rm -rf {cluster.data_directory}/base/*; do :; done")
    cluster.wait_for_commit(lambda commit: commit.node == "n1")
    cluster.wait_until_replicating()
    assert not cluster.lost()

    # Here it refuses only new clients.
    cluster.sh("n1", "rm -f /dev/shm/PostgreSQL.*")
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    cluster.wait_until_replicating()
    assert not cluster.lost()


def test_planned_steps_give_up_neither_unlogged_tables_nor_the_only_node_with_every_commit(new_cluster):
    cluster = new_cluster()
    cluster.set_up(f"reader-ip:ip={READERS}")
    cluster.wait_until_switchover_is_allowed()
    cluster.sql("n1", 'create unlogged table unused (n serial primary key); create unlogged table "Day\'s rows" as select 7', "shop")
    ban = '<rsc_location id="ban" rsc="db" node="n1" score="-INFINITY"/>'
    for command in ("crm postgresql restart db", "crm -F postgresql switchover db", "crm -F resource move db n2", "crm -F node standby n1",
                    "crm node standby n1 reboot", "crm_standby -N n1 -l reboot -v on", "crm_standby -N n1 -v on", "crm cluster stop",
                    "crm cluster restart", "crm fencing test --for-real --yes n1", f"cibadmin -C -o constraints -X '{ban}'"):
        result = cluster.sh("n1", f"{command} 2>&1", check=False)
        assert result.returncode and 'has: public."Day\'s rows" in shop ' in " ".join(result.stdout.split()), (command, result.stdout)
    expect_status(cluster, "db has unlogged tables")

    cluster.expect("the readers' address on n2", lambda: READERS in cluster.sh("n2", "ip -o address").stdout)
    assert "db-reader-vip" in words(cluster, "--wait resource stop db")
    assert "those of the stopped server" in words(cluster, "-F node standby n1; crm resource start db", status=1)
    cluster.crm("node online n1; crm --wait resource start db")
    cluster.wait_until_replicating()
    assert cluster.sql("n1", 'table "Day\'s rows"', "shop") == "7"

    # As at a reboot.
    cluster.wait_until_switchover_is_allowed()
    cluster.stop_daemons("n1")
    expect_status(cluster, "db can have its primary only on n1")
    assert cluster.role("n2") != "primary"
    cluster.start_nodes("n1")
    cluster.wait_until_replicating()
    assert cluster.sql("n1", 'table "Day\'s rows"', "shop") == "7"

    cluster.crm("check acknowledge unlogged-tables")
    assert "unlogged" not in words(cluster, "status")
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql switchover db n2")
    cluster.crm("check acknowledge --revoke unlogged-tables")
    # A table that has had rows is no reason to refuse.
    cluster.sql("n2", "insert into unused default values; delete from unused", "shop")
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql switchover db n1")

    cluster.crm("--wait node standby n2")
    cluster.write(limit=60)
    assert "only n1 has all the data of db" in words(cluster, "cluster remove n1", "n2", status=1)


def test_primary_without_its_socket_stops_waiting_for_a_lost_standby(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.sh("n1", "rm /run/postgresql/.s.PGSQL.5432")
    assert lose_standby(cluster)


def test_old_record_cannot_be_brought_back(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.sh("n1", "cibadmin -Q -o configuration >/var/old.xml; crm configure show >/var/old.crm")
    old = record(cluster)
    assert lose_standby(cluster)
    new = record(cluster)
    assert "standbys=n2" in old and "standbys" not in new
    for command in ("cibadmin --replace -o configuration -x /var/old.xml", "crm -F configure load replace /var/old.crm",
                    "crm -F configure load update /var/old.crm", f"crm_attribute -n replication-record-db-server -v '{old}'",
                    "crm_attribute -D -n replication-record-db-server", "crm configure property batch-limit=9; crm -F history undo"):
        cluster.sh("n1", command, check=False)
        assert record(cluster) == new, command
    assert "restoring" not in cluster.log_tails(100)
    assert "because n2 is offline" in words(cluster, "resource move db n2", status=1)
    assert "db cannot fail over" in words(cluster, "status")


def test_stale_node_that_starts_alone_is_promoted_only_on_request(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    commit = lose_standby(cluster)
    cluster.power_off("n1")
    cluster.start_nodes("n2")
    cluster.expect("the confirmation", lambda: cluster.crm("-F node clearstate n1", check=False).returncode == 0, 0.5)
    # n2's own copy of the record still lists it.
    assert "standbys=n2" in record(cluster)
    cluster.crm("-F configure location force db role=Promoted inf: n2")
    expect_status(cluster, "run: lockstep postgresql promote db n2 --accept-data-loss")
    cluster.expect("n2 to answer", lambda: cluster.role("n2"), 0.3)
    assert cluster.role("n2") == "standby"
    cluster.crm("configure delete force")

    assert "add --accept-data-loss" in words(cluster, "postgresql promote db n2", status=1)
    cluster.crm("postgresql promote db n2 --accept-data-loss")
    cluster.start_nodes()
    cluster.wait_until_replicating()
    assert cluster.primary() == "n2"
    assert cluster.lost() == [commit]
    assert len(former_directories(cluster, "n1")) == 1


def test_record_survives_when_an_older_cib_wins(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    assert lose_standby(cluster)
    cluster.power_off("n1")
    cluster.start_nodes("n2")
    cluster.expect("the confirmation", lambda: cluster.crm("-F node clearstate n1", check=False).returncode == 0, 0.5)
    cluster.sh("n2", "cibadmin --modify --xml-text '<cib admin_epoch=\"5\"/>'")
    cluster.start_nodes()
    cluster.wait_until_replicating()
    assert cluster.primary() == "n1"
    assert not cluster.lost()


def test_strict_mode_waits_and_parameters_change_without_a_restart(new_cluster):
    cluster = new_cluster()
    cluster.set_up("mode=strict")
    cluster.crm("--wait node standby n2")
    assert not cluster.write()
    expect_status(cluster, "Commits on db are waiting for a standby")
    cluster.crm("node online n2")
    cluster.wait_until_replicating()

    assert "expected synchronous or strict" in words(cluster, "resource param db-server set mode asynchronous", status=1)
    assert "cannot be renamed" in words(cluster, "-F configure rename db-server other", status=1)
    cluster.start_writer()
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql switchover db")
    # The cluster reloads no instance whose last operation was a demotion.
    cluster.crm("--wait resource param db-server set mode synchronous")
    cluster.crm("resource secret db-server set password other")
    cluster.expect("the new password", lambda: all("=other\0" in read_file(f"{path}/environ")
                                                   for name in cluster.nodes for path in cluster.processes(name, KEEPER)), 0.5)
    cluster.wait_until_replicating()
    cluster.expect("a status without problems", lambda: (status := cluster.status())["primary"] and not status["problems"], 0.3)
    assert not cluster.lost()


def test_standby_is_copied_again_but_no_data_is_ever_deleted(new_cluster):
    cluster = new_cluster()
    cluster.form()
    cluster.create_database()
    for name in cluster.nodes:
        cluster.sh(name, "install -d -o postgres /var/lib/space")
    cluster.sql("n1", "create tablespace space location '/var/lib/space'; create table far tablespace space as select 7; "
                      "alter system set wal_keep_size = '1MB'; select pg_reload_conf()")
    cluster.crm(cluster.setup_command("slot_limit=32MB"))

    cluster.crm("--wait node standby n2")
    cluster.sql("n1", WRITE_WAL)
    cluster.expect("the slot to be dropped", lambda: not cluster.sql("n1", "select 1 from pg_replication_slots"), 0.3)
    cluster.sql("n1", WRITE_WAL)
    cluster.crm("node online n2")
    cluster.wait_until_replicating()
    assert len(former_directories(cluster, "n2")) == 1
    assert cluster.sql("n2", "table far") == "7"

    cluster.crm("--wait node standby n2")
    cluster.sh("n2", f"mv {cluster.data_directory} {cluster.data_directory}.mine; initdb --no-sync {cluster.data_directory}", user="postgres")
    cluster.crm("node online n2")
    expect_status(cluster, "the system identifier differs")
    assert len(former_directories(cluster, "n2")) == 1

    cluster.sh("n2", "mount -t tmpfs -o size=20m,uid=postgres tmpfs /var/lib/space")
    assert "a new copy needs" in words(cluster, "postgresql rebuild db n2", status=1)
    cluster.sh("n2", "umount /var/lib/space")
    cluster.crm("postgresql rebuild db n2")
    cluster.wait_until_replicating()
    assert len(former_directories(cluster, "n2")) == 2


def test_rolling_restart_applies_settings(new_cluster):
    def set_connections(number):
        cluster.sh("n1", f"echo max_connections = {number} >{CONFIGURATION}/conf.d/mine.conf; crm -F resource sync db")

    def connections():
        return [cluster.sql(name, "show max_connections") for name in cluster.nodes]

    cluster = new_cluster(3)
    cluster.set_up()
    cluster.start_writer()
    set_connections(120)
    cluster.sql("n1", "select pg_reload_conf()")
    expect_status(cluster, "db needs a restart to apply max_connections")
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql restart db")
    assert connections() == ["120"] * 3
    set_connections(50)
    cluster.sql(cluster.primary(), "create unlogged table staging as select 7")
    assert "unlogged" in words(cluster, "cluster stop --all", status=1)
    cluster.crm("--wait resource restart db")
    cluster.wait_until_replicating()
    assert cluster.sql(cluster.primary(), "show max_connections; table staging; drop table staging") == "50\n7"
    expect_status(cluster, "to apply max_connections. To restart it, run: lockstep postgresql restart db")
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql restart db")
    assert connections() == ["50"] * 3
    assert not cluster.lost()


def test_settings_and_processes_that_are_changed_by_hand(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.sql("n1", "alter system set synchronous_standby_names = ''; alter system set synchronous_commit = off; select pg_reload_conf()")
    cluster.expect("the settings", lambda: cluster.sql("n1", "show synchronous_standby_names; show synchronous_commit") == 'FIRST 1 ("lockstep:n2")\non')
    cluster.crm("-F --wait resource param db-server set standby_timeout soon")
    expect_status(cluster, 'invalid value "soon" for standby_timeout')
    cluster.sh("n1", f"sed -i '1i local all all reject' {CONFIGURATION}/pg_hba.conf; pg_ctlcluster {VERSION} main reload")
    cluster.expect("the agent's line", lambda: read_file(cluster.path("n1", f"{CONFIGURATION}/pg_hba.conf")).startswith("local all lockstep_agent"))
    cluster.sh("n1", f"sed -i '/reject/d' {CONFIGURATION}/pg_hba.conf; pg_ctlcluster {VERSION} main reload")
    cluster.kill("n1", KEEPER)
    cluster.expect("a new keeper", lambda: cluster.processes("n1", KEEPER))
    cluster.wait_until_replicating()

    cluster.crm("--wait maintenance on")
    cluster.sh("n2", f"pg_ctlcluster {VERSION} main stop")
    assert cluster.write(limit=60)
    assert not wait_until(2, lambda: cluster.processes("n2", SERVER), 0.2)
    cluster.sh("n2", f"pg_ctlcluster {VERSION} main start")
    expect_status(cluster, "it was started by hand")
    cluster.crm("maintenance off")
    cluster.wait_until_replicating()
    cluster.crm("--wait maintenance on")
    # A switchover by hand.
    cluster.sh("n1", f"pg_ctlcluster {VERSION} main stop")
    cluster.sql("n2", "select pg_promote()")
    assert cluster.write("n2", limit=60)
    cluster.crm("maintenance off")
    cluster.wait_until_replicating()
    assert not cluster.lost() and not cluster.fenced()


def test_setup_creates_a_database_but_never_replaces_one_with_data(new_cluster):
    cluster = new_cluster()
    cluster.form()
    cluster.create_database("n2")
    command = f"protect postgresql --address {ADDRESS}"
    assert "holds another database, which has data" in words(cluster, f"-F {command}", status=1)
    assert 'Did you mean "mode"' in words(cluster, cluster.setup_command("mdoe=strict"), status=1)
    cluster.sql("n2", "drop database shop")
    output = words(cluster, command, status=1)
    assert "Create a PostgreSQL" in output and "Stop the empty database on n2" in output and "add --force" in output
    assert cluster.processes("n2", SERVER)

    assert "db is protected" in words(cluster, f"-F {command}")
    assert cluster.sql("n2", "select pg_is_in_recovery()") == "t"
    assert len(former_directories(cluster, "n2")) == 1
    password = read_file(cluster.path("n2", f"{cluster.data_directory}/base/pgsql_tmp/pgsql_tmp.lockstep")).split(":")[-1].strip()
    assert password and password not in cluster.sh("n1", "cibadmin -Q").stdout + cluster.log_tails(1000)
    assert "only one step" in words(cluster, "history undo", status=1)
    assert "already has this data directory" in words(cluster, f"-F {command}", status=1)


def test_restored_backups_do_not_pass_for_a_node(new_cluster):
    cluster = new_cluster()
    cluster.set_up("mode=strict")
    for name in cluster.nodes:
        cluster.sh(name, "cd; pg_basebackup -c fast -D backup; touch backup/postgresql.conf; echo local all all peer >backup/pg_hba.conf", user="postgres")
    cluster.crm("--wait node standby n2")
    cluster.sh("n2", f"cd; cp -a {cluster.data_directory}/base/pgsql_tmp backup/base; pg_ctl -D backup -o '-p 5433' -l backup.log start", user="postgres")
    cluster.expect("the copy to be refused", lambda: "no password supplied" in read_file(cluster.path("n2", "/var/lib/postgresql/backup.log")))
    assert not cluster.write()
    cluster.crm("node online n2")
    cluster.wait_until_replicating()

    # A point-in-time recovery by hand, after which the administrator forgets to tell the cluster.
    cluster.crm("--wait resource stop db")
    cluster.sh("n1", f"""cd; mv {cluster.data_directory} lost; mv backup {cluster.data_directory}; touch {cluster.data_directory}/recovery.signal
                         pg_ctlcluster -o '-c restore_command=false' {VERSION} main start""", user="postgres")
    cluster.expect("the recovery", lambda: cluster.role("n1") == "primary")
    cluster.sh("n1", f"pg_ctlcluster {VERSION} main stop; crm resource start db")
    cluster.wait_until_replicating()
    assert cluster.primary() == "n2" and not cluster.lost()


def test_readers_and_an_archive_do_not_hold_up_a_recovery(new_cluster):
    cluster = new_cluster()
    cluster.form()
    cluster.create_database()
    cluster.sh("n1", f"""install -d -m 777 /run/lab/archive
        printf '%s\\n' "max_standby_streaming_delay = -1" "archive_mode = on" "archive_command = 'cp %p /run/lab/archive/%f'" \\
            "restore_command = 'cp /run/lab/archive/%f %p || ! flock -s /run/lab/archive true'" >{CONFIGURATION}/conf.d/mine.conf""")
    cluster.crm(cluster.setup_command())
    cluster.nodes["n2"].start("runuser", "-u", "postgres", "--", "psql", "shop", "-c", "begin; lock commits in access share mode; select pg_sleep(900)")
    cluster.expect("the reader", lambda: cluster.sql("n2", "select 1 from pg_stat_activity where wait_event = 'PgSleep'"), 0.2)
    cluster.sql("n1", "alter table commits add note text", "shop")
    with cluster.cut_off("n1"):
        cluster.sql("n1", "set synchronous_commit = local; create table never_acknowledged (); checkpoint")
        cluster.power_off("n1")
    cluster.expect("the history in the archive", lambda: glob.glob(f"{cluster.shared}/archive/00000002.history"))
    cluster.start_nodes()
    cluster.wait_until_replicating()
    assert not former_directories(cluster, "n1")

    cluster.start_writer()
    cluster.nodes["n1"].start("flock", "/run/lab/archive", "sleep", "900")
    cluster.power_off("n2")
    cluster.wait_for_commit(lambda commit: commit.node == "n1")
    assert not cluster.lost()


def test_full_disks_and_exhausted_connections(new_cluster):
    def fill(name):
        cluster.sh(name, "cat /dev/zero >/var/lib/postgresql/filler", check=False)

    cluster = new_cluster()
    cluster.form()
    for name in cluster.nodes:
        cluster.sh(name, "mount -t tmpfs -o size=300m,uid=postgres,mode=755 tmpfs /var/lib/postgresql")
    cluster.create_database()
    cluster.sql("n1", "alter system set max_connections = 8")
    cluster.crm(cluster.setup_command("refusal_timeout=10min"))
    fill("n2")
    expect_status(cluster, "its disk is full")
    words(cluster, "postgresql switchover db", status=1)
    assert cluster.status()["nodes"]["n2"]["promotable"]
    cluster.sh("n2", "rm /var/lib/postgresql/filler")
    cluster.wait_until_replicating()

    with contextlib.closing(postgresql.Connection(cluster, ADDRESS)) as connection:
        cluster.kill("n1", KEEPER, signal.SIGSTOP)
        cluster.sql("n1", "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'lockstep agent'")
        cluster.nodes["n1"].start("runuser", "-u", "postgres", "--", "sh", "-c", "for i in $(seq 9); do psql -c 'select pg_sleep(900)' & sleep 0.1; done; wait")
        cluster.expect("no connection to be left", lambda: cluster.sh("n1", "psql -c ''", user="postgres", check=False).returncode and not time.sleep(1), 0.5)
        cluster.kill("n1", KEEPER, signal.SIGCONT)
        fill("n1")
        expect_status(cluster, "on n1 reports: its disk is full")
        cluster.power_off("n2")
        assert cluster.commit(connection, limit=60)
    assert "Failed" not in words(cluster, "status")


def test_setup_refuses_a_stale_node_and_sync_a_link_of_the_database_user(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.sh("n2", "mkdir /etc/innocent")
    cluster.sh("n2", f"mv {CONFIGURATION} {CONFIGURATION}.real; ln -s /etc/innocent {CONFIGURATION}; chown -h postgres {CONFIGURATION}")
    assert "leads through a symbolic link" in words(cluster, "-F resource sync db", status=1)
    for data in (f"{CONFIGURATION}/new/data", CONFIGURATION):
        instance = f', "config_file": "/etc/postgresql/{VERSION}/new/postgresql.conf"' * (data == CONFIGURATION)
        task = f'{{"data_directory": "{data}", "bin_directory": "/usr/lib/postgresql/{VERSION}/bin"{instance}}}'
        assert "leads through a symbolic link" in cluster.sh("n2", "lockstep __task postgresql create 2>&1 || true", task).stdout
    assert cluster.sh("n2", "stat -c %U /etc/innocent; ls /etc/innocent").stdout == "root\n"
    cluster.sh("n2", f"rm {CONFIGURATION}; mv {CONFIGURATION}.real {CONFIGURATION}")

    cluster.crm("--wait node standby n2")
    assert cluster.write(limit=60)
    cluster.sh("n1", "crm --wait resource stop db; crm configure delete db-vip db-server; crm --wait node online n2")
    assert "n1 has commits that n2 may lack" in words(cluster, cluster.setup_command(), "n2", status=1)


def test_servers_that_cannot_admit_readers_without_more_wal(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql switchover db n2")
    # This is what a standby has if it stops just after it has begun to stream a new timeline.
    cluster.crm("--wait node standby n2")
    newest = sorted(glob.glob(cluster.path("n1", f"{cluster.data_directory}/pg_wal/*.history")))[-1]
    cluster.sh("n2", f"""cd {cluster.data_directory}/pg_wal; cat >{newest[-16:]}; last=$(pg_controldata .. | sed -n 's/.*REDO WAL file: *........//p')
                         head -c 8192 $(ls ????????$last | tail -n 1) >{newest[-16:-8]}$last; truncate -s 16M {newest[-16:-8]}$last""",
               read_file(newest), user="postgres")
    cluster.crm("node online n2")
    cluster.wait_until_replicating()
    assert not former_directories(cluster, "n2")

    # One that was started by hand could turn to the archive during its promotion, so it has no score until it is restarted.
    cluster.crm("--wait maintenance on")
    cluster.sh("n2", f"pg_ctlcluster {VERSION} main stop; pg_ctlcluster -o --hot_standby=off {VERSION} main start")
    expect_status(cluster, "it was started by hand")
    cluster.crm("maintenance off")
    cluster.wait_until_replicating()

    assert lose_standby(cluster)
    savepoints = "".join(f"savepoint s; insert into commits values (-{number});" for number in range(1, 100))
    cluster.nodes["n1"].start("runuser", "-u", "postgres", "--", "psql", "shop", "-c", f"begin; {savepoints} select pg_sleep(900)")
    cluster.expect("the transaction", lambda: cluster.sql("n1", "select 1 from pg_stat_activity where wait_event = 'PgSleep'"), 0.2)
    cluster.sql("n1", "checkpoint")
    cluster.kill("n1")
    cluster.expect("a commit", cluster.write, 0.5)
    assert not cluster.lost()


@pytest.mark.parametrize("catalog, timeout", [
    ("pg_authid", 0), *(pytest.param(*case, marks=pytest.mark.long) for case in (("pg_database", 500), ("pg_class", 0)))])
def test_lock_on_a_catalog_prevents_neither_a_promotion_nor_the_release_of_a_standby(new_cluster, catalog, timeout):
    def in_background(name, statements):
        cluster.sh(name, f"psql -c '{statements}' </dev/null >/dev/null 2>&1 &", user="postgres")

    cluster = new_cluster()
    cluster.set_up(settings=f"lock_timeout = {timeout}")
    # The switch sends the lock to the standby.
    in_background("n1", f"lock {catalog}; select pg_switch_wal(); select pg_sleep(600)")
    cluster.expect("the lock on n2", lambda: cluster.sh("n2", "timeout 3 psql -c 'select now()'", user="postgres", check=False).returncode)
    cluster.power_off("n1")
    cluster.expect("a commit on n2", cluster.write)
    cluster.start_nodes()
    cluster.wait_until_replicating()

    servers = cluster.sql("n2", "select pg_postmaster_start_time()")
    with cluster.cut_off("n1"):
        in_background("n2", f"create table holds_the_lock (); lock {catalog}")
        cluster.expect("the commit to wait", lambda: cluster.sh("n2", "pgrep -f 'TABLE [w]aiting for'", check=False).returncode == 0)
        cluster.power_off("n1")
    cluster.expect("a commit without n1", cluster.write)
    assert cluster.sql("n2", "select pg_postmaster_start_time()") == servers

    cluster.sh("n2", f"echo host all all 10.0.0.9 md5 >>{CONFIGURATION}/pg_hba.conf; psql -c 'select pg_reload_conf()'", user="postgres")
    expect_status(cluster, "pg_hba.conf has an error")


@pytest.mark.long
def test_strict_replication_continues_over_the_second_link(new_cluster):
    cluster = new_cluster(links=2)
    cluster.set_up("mode=strict", settings="wal_sender_timeout = 0")
    cluster.network.cut([("n1", "n2"), ("n2", "n1")], links=[0])
    assert cluster.write(limit=90)


def test_standby_without_its_tablespace_is_neither_started_nor_left_to_take_over(new_cluster):
    cluster = new_cluster()
    # Otherwise the failover at the end would race the request for a copy.
    cluster.set_up("refusal_timeout=1h")
    for name in cluster.nodes:
        cluster.sh(name, "install -d -o postgres /var/space")
    cluster.sql("n1", "create tablespace space location '/var/space'; create table kept () tablespace space")
    cluster.wait_until_replicating()
    cluster.crm("--wait node standby n2")
    cluster.sh("n2", "mount -t tmpfs tmpfs /var/space")
    cluster.crm("--wait node online n2")
    expect_status(cluster, "/var/space is empty or not mounted")
    assert "would stay down" in cluster.crm("node standby n1", check=False).stderr
    # The demotion waits for a standby that is about to be ready.
    cluster.crm("--force node standby n1")
    cluster.expect("the demotion", lambda: cluster.processes("n1", "__postgresql demote"))
    cluster.sh("n2", "umount /var/space")
    cluster.expect("a commit on n2", lambda: cluster.write("n2"))
    cluster.sql("n2", "select from kept")

    cluster.crm("node online n1")
    cluster.wait_until_replicating()
    # A checkpoint that still had to sync a file there would end the server.
    cluster.sql("n2", "checkpoint")
    cluster.sh("n2", "mount -t tmpfs tmpfs /var/space")
    # Without its tablespace, the primary lets a standby leave the record only if its WAL advances.
    cluster.start_writer(interval=0.2)
    # The command would wait for a minute.
    cluster.crm("--force postgresql rebuild db n1 </dev/null >/dev/null 2>&1 &")
    expect_status(cluster, "/var/space is empty on n2")


def test_objects_and_settings_of_users_do_not_disturb_the_agent(new_cluster):
    cluster = new_cluster()
    cluster.set_up("standby_timeout=1h", settings="wal_level = logical\n")

    # The subscription is already running when it gets PostgreSQL's default, and must still confirm nothing that n2 lacks.
    worker = "select coalesce(wait_event, 'none') from pg_stat_activity join pg_stat_subscription using (pid)"
    cluster.sql("n1", "create table source (n int); create publication feed for table source;"
                " select pg_create_logical_replication_slot('feed', 'pgoutput')", "shop")
    cluster.sql("n1", "create table source (n int); create subscription feed connection 'dbname=shop' publication feed"
                " with (create_slot = off, copy_data = off)")
    cluster.expect("the subscription to start", lambda: cluster.sql("n1", worker))
    cluster.sql("n1", "alter subscription feed set (synchronous_commit = off)")
    cluster.expect("the setting", lambda: cluster.sql("n1", "select subsynccommit from pg_subscription") == "on")
    cluster.kill("n2", "walreceiver", signal.SIGSTOP)
    cluster.sql("n1", "set synchronous_commit = local; insert into source values (1)", "shop")
    cluster.expect("the subscription to wait for n2", lambda: cluster.sql("n1", worker) == "SyncRep")
    cluster.kill("n2", "walreceiver", signal.SIGCONT)
    cluster.sql("n1", "drop subscription feed")
    cluster.crm("--wait resource param db-server delete standby_timeout")

    cluster.sql("n1", """alter database shop set synchronous_commit = remote_apply;
        create function public.pg_create_physical_replication_slot(text, bool) returns void language plpgsql as $$ begin raise 'mine'; end $$;
        create function audit() returns event_trigger language plpgsql as $$ begin raise 'no DDL today'; end $$;
        create event trigger audit on ddl_command_end execute function audit(); alter event trigger audit enable always""")
    cluster.crm("--wait resource param db-server set slot_limit 10GB")
    cluster.sql("n2", "select pg_wal_replay_pause(); alter system set recovery_target_name = old")
    assert cluster.write(limit=60)
    cluster.crm("--wait node standby n2")
    cluster.sql("n1", "select pg_drop_replication_slot(slot_name) from pg_replication_slots")
    cluster.crm("node online n2")
    cluster.wait_until_replicating()
    assert not cluster.sql("n2", "select name from pg_file_settings where name = 'recovery_target_name'")


def test_mistakes_in_the_files_block_neither_a_failover_nor_commits(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.expect("the saved settings", lambda: all(glob.glob(cluster.path(name, f"{cluster.data_directory}.last-valid.conf")) for name in cluster.nodes))
    cluster.sql("n1", "alter role postgres nologin")
    for name in cluster.nodes:
        cluster.sh(name, f"""cd {CONFIGURATION}; echo shared_bufers = 1 >conf.d/typo.conf
                             printf '%s\\n' 'local all all scram-sha-256' '{cluster.access_rule}' >pg_hba.conf; pkill -HUP -o postgres""")
    expect_status(cluster, "keeps the last valid settings")
    cluster.start_writer()
    cluster.power_off("n1")
    cluster.wait_for_commit(lambda commit: commit.node == "n2")

    # Only the agent may start a former primary.
    cluster.power_on("n1")
    cluster.sh("n1", f"mv {CONFIGURATION}/conf.d/typo.conf /var; rm {cluster.data_directory}/postmaster.pid")
    result = cluster.sh("n1", f"pg_ctlcluster {VERSION} main start", check=False)
    assert result.returncode and "only-the-cluster-may-start" in result.stdout + result.stderr
    cluster.sh("n1", f"mv /var/typo.conf {CONFIGURATION}/conf.d")
    cluster.start_nodes()
    cluster.wait_until_replicating()

    for name in cluster.nodes:
        cluster.sh(name, f"echo work_mem = 9MB >{CONFIGURATION}/conf.d/typo.conf; pkill -HUP -o postgres")
    cluster.expect("the corrected files", lambda: cluster.query("show work_mem") == [("9MB",)], 0.3)
    assert not cluster.lost()


def test_primary_whose_disk_hangs_is_replaced_and_returns_with_its_disk(new_cluster):
    cluster = new_cluster(has_wal_volume=True)
    cluster.set_up()
    cluster.start_writer()
    cluster.wait_for_commit()
    cluster.kill("n1", WAL_DISK, signal.SIGSTOP)
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    assert not cluster.lost()
    cluster.expect("n1 to wait or be fenced",
                   lambda: cluster.fenced() or "has not answered since" in cluster.crm("postgresql status db", "n2", check=False).stdout)
    cluster.kill("n1", WAL_DISK, signal.SIGCONT)
    cluster.start_nodes()
    cluster.wait_until_replicating()


def test_node_is_fenced_if_the_processes_of_its_database_cannot_be_killed(new_cluster):
    cluster = new_cluster(has_wal_volume=True)
    # A process cannot be killed once a FUSE server has taken its request, so the one that hangs is behind another.
    cluster.sh("n1", "umount /var/wal; mkdir /var/middle; bindfs /var/disk /var/middle; bindfs --multithreaded /var/middle /var/wal")
    cluster.set_up()
    cluster.kill("n1", "^bindfs /var/disk ", signal.SIGSTOP)
    cluster.expect("the promotion of n2", lambda: cluster.role("n2") == "primary")
    assert cluster.fenced() == ["n1"], "n2 was promoted beside a primary whose demotion had failed"
    cluster.start_writer()
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    assert not cluster.lost()


def test_agent_whose_role_has_lost_its_rights_restores_them(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.start_writer()
    before = cluster.wait_for_commit()
    cluster.sql("n1", "alter role lockstep_agent nosuperuser")
    cluster.expect("the rights", lambda: cluster.sql("n1", "select rolsuper from pg_roles where rolname = 'lockstep_agent'") == "t", 0.5)
    cluster.wait_until_replicating()
    assert cluster.wait_for_commit().server == before.server and "Failed" not in cluster.crm("status").stdout


@pytest.mark.parametrize("volume", ["/var/lib/postgresql", pytest.param("/var/volume", marks=pytest.mark.long)])
def test_primary_is_replaced_if_the_disk_of_its_data_or_a_tablespace_hangs(new_cluster, volume):
    cluster = new_cluster()
    cluster.form()
    for name in cluster.nodes:
        cluster.sh(name, f"""install -d -o postgres /var/disk /var/wal /var/volume; bindfs /var/disk {volume}
                             install -d -o postgres /var/volume/space""")
    cluster.has_wal_volume = True
    cluster.create_database()
    cluster.sql("n1", "create tablespace space location '/var/volume/space'")
    cluster.crm(cluster.setup_command())
    cluster.wait_until_replicating()
    cluster.start_writer()
    cluster.kill("n1", WAL_DISK, signal.SIGSTOP)
    cluster.patience = 200
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    # If the killed processes are slow to exit, the demotion fails too, and the status shows the later failure.
    status = cluster.crm("status", "n2").stdout
    assert "PostgreSQL hangs" in status or "its disk does not answer" in status or cluster.fenced(), status
    assert not cluster.lost()


def test_primary_whose_volume_is_unmounted_does_not_run_on(new_cluster):
    cluster = new_cluster()
    for name in cluster.nodes:
        cluster.sh(name, "install -d -o postgres /var/volume; mount --bind /var/volume /var/lib/postgresql")
    cluster.set_up()
    cluster.start_writer()
    cluster.sh("n1", "umount --lazy /var/lib/postgresql")
    cluster.wait_for_commit(lambda commit: commit.node == "n2")
    assert not cluster.processes("n1", SERVER) and not cluster.lost() and not cluster.fenced()


def test_mistake_in_the_automatic_settings_does_not_block_commits(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.start_writer()
    cluster.sql("n1", "alter system set temp_buffers = '9MB'")
    cluster.sh("n1", f"echo 'work_mem = 64 MB' >>{cluster.data_directory}/postgresql.auto.conf")
    cluster.power_off("n2")
    assert cluster.wait_for_commit().node == "n1" and cluster.sql("n1", "show temp_buffers") == "9MB"


def test_former_primary_does_not_start_with_a_replaced_configuration(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.power_off("n1")
    cluster.expect("n1 to be fenced", lambda: cluster.is_offline("n1"))
    cluster.power_on("n1")
    cluster.sh("n1", f"sed -i /Lockstep/d /etc/postgresql/{VERSION}/main/postgresql.conf")
    assert cluster.sh("n1", f"pg_ctlcluster {VERSION} main start", check=False).returncode != 0 and not cluster.processes("n1", SERVER)


def test_locks_a_stuck_checkpoint_and_a_hung_keeper_are_no_failures_of_the_primary(new_cluster):
    cluster = new_cluster()
    cluster.set_up("mode=strict", settings="archive_mode = on\narchive_command = 'true'\narchive_timeout = 2\nautovacuum = off")
    before = cluster.write()
    cluster.kill("n1", "checkpointer", signal.SIGSTOP)
    cluster.sh("n1", "psql -c 'lock pg_authid; select pg_sleep(40)' </dev/null >/dev/null 2>&1 &", user="postgres")
    cluster.kill("n1", KEEPER, signal.SIGSTOP)
    cluster.power_off("n2")
    assert not wait_until(35, lambda: "Failed" in words(cluster, "status"), 2)
    cluster.kill("n1", "checkpointer", signal.SIGCONT)
    cluster.crm("resource param db-server set mode synchronous")
    cluster.expect("a commit", cluster.write, 1)
    assert cluster.commits[-1].server == before.server

    # Nor does the monitor write WAL that would fill the archive.
    def archived():
        time.sleep(12)
        return cluster.sql("n1", "select archived_count from pg_stat_archiver")

    cluster.expect("the archive to stay as it is", lambda: archived() == archived())


def test_older_copy_is_not_promoted_and_no_copy_lands_on_another_volume(new_cluster):
    def mount(name):
        cluster.sh(name, "install -d -o postgres /var/volume; mount --bind /var/volume /var/lib/postgresql")

    cluster = new_cluster()
    cluster.form()
    for name in cluster.nodes:
        mount(name)
    cluster.create_database()
    cluster.crm(cluster.setup_command())
    cluster.start_writer()
    cluster.kill("n2", SERVER, signal.SIGSTOP)
    cluster.sh("n2", "cp -a /var/volume /var/snapshot", check=False)
    cluster.kill("n2", SERVER, signal.SIGCONT)
    cluster.wait_until_replicating()
    cluster.expect("the volume to be noted", lambda: glob.glob(cluster.path("n2", "/var/lib/lockstep/*.volumes")))
    cluster.power_off("n1", "n2")
    for name in cluster.nodes:
        cluster.power_on(name)
        cluster.sh(name, "[ ! -e /var/snapshot ] || { rm -r /var/volume; mv /var/snapshot /var/volume; }")
        mount(name)
    # n1 is slow to recover.
    cluster.sh("n1", f"""cd /usr/lib/postgresql/{VERSION}/bin; mv pg_ctl pg_ctl.real
                         printf '#!/bin/sh\\n[ "$1" != start ] || sleep 8; exec "$0.real" "$@"' >pg_ctl; chmod 755 pg_ctl""")
    cluster.start_nodes()
    cluster.wait_until_replicating()
    assert cluster.primary() == "n1" and not cluster.lost()

    assert lose_standby(cluster)
    cluster.start_nodes()
    expect_status(cluster, "the volume /var/lib/postgresql is not mounted")
    assert not cluster.sh("n2", "ls /var/lib/postgresql").stdout
    assert "which may lack writes" in words(cluster, "explain db")


def test_node_that_could_not_take_over_loses_the_fencing_race(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.wait_until_switchover_is_allowed()
    cluster.crm("postgresql switchover db n2")
    cluster.crm("--wait node standby n1")
    with cluster.network.dropping([("n1", "n2"), ("n2", "n1")]):
        cluster.expect("a fencing", cluster.fenced)
    assert cluster.fenced() == ["n1"] and cluster.write(limit=60)


def test_setup_does_not_take_the_configuration_of_a_database_in_another_directory(new_cluster):
    cluster = new_cluster()
    cluster.form()
    cluster.create_database()
    cluster.sh("n2", f"pg_createcluster {postgresql.VERSION} main --datadir /var/lib/postgresql/other")
    assert "belongs to another database" in cluster.crm(cluster.setup_command(), check=False).stderr


@pytest.mark.long
def test_new_standby_does_not_take_the_configuration_of_a_database_in_another_directory(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.crm("--wait node standby n2")
    cluster.sh("n2", f"rm -r {cluster.data_directory} {CONFIGURATION}; pg_createcluster {VERSION} main --datadir /var/lib/postgresql/other")
    cluster.crm("--wait node online n2", check=False)
    assert "belongs to another database" in " ".join(cluster.crm("status", check=False).stdout.split())


def test_database_that_a_node_brings_along_is_left_alone(new_cluster):
    cluster = new_cluster()
    cluster.set_up()
    cluster.crm("--wait node standby n2")
    cluster.sh("n2", f"mv {cluster.data_directory} {cluster.data_directory}.mine; initdb --no-sync {cluster.data_directory}", user="postgres")
    cluster.sh("n2", f"pg_ctlcluster {VERSION} main start")
    cluster.sql("n2", "create table own as select pg_postmaster_start_time() as began")
    cluster.crm("--wait resource refresh db n2")
    cluster.crm("--wait node online n2", check=False)
    expect_status(cluster, "holds another database, which has data")
    assert cluster.sql("n2", "select began = pg_postmaster_start_time() from own") == "t"
    cluster.sh("n2", f"test ! -e {cluster.data_directory}/standby.signal && pg_ctlcluster {VERSION} main stop")
    cluster.crm("postgresql rebuild db n2")
    cluster.crm("resource cleanup db")
    cluster.wait_until_replicating()
