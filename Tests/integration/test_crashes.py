"""A crash of the daemon costs no node and no request, on real systemd."""
import collections
import itertools
import os
import signal
import sys
import tempfile

import pytest

from harness import REPOSITORY, postgresql, write_file
from harness.crashes import REPORT, crash, daemon, threads
from harness.lab import SERVICE_ADDRESS, eventually
from test_notifications import RECEIVER, start_receivers, status

sys.path.insert(0, f"{REPOSITORY}/Tests/chaos")
from operating.installation import Installation  # noqa: E402

DATABASE_ADDRESS = "10.77.1.51"


def survive(lab, *hosts, thread="manager", number=signal.SIGILL):
    """Crashes daemons together, and waits until the next ones have joined and the cluster is idle."""
    def run_of(host):
        return host.run("cibadmin", "--query", "--no-children", "--xpath", f"//node_state[@uname='{host.name}'][@join='member']").stdout

    before = {host: run_of(host) for host in hosts}
    crash(*hosts, thread=thread, number=number)
    for host in hosts:
        eventually(lambda: run_of(host) not in ("", before[host]), f"the next daemon on {host.name}")
    hosts[0].sh("crm_resource --wait")
    assert lab.fenced() == []


def add_service(lab, start=""):
    for host in lab.hosts:
        host.add_unit("app.service", f"[Service]\nExecStartPre={start}\nExecStart=/bin/sleep infinity\n")
    lab.configure("primitive app systemd:app op monitor interval=10s op start timeout=5min\nlocation home app 10: n1")


def service(host):
    return host.run("systemctl", "show", "--property=MainPID", "--value", "app").stdout.strip()


def expect_recovery(host):
    before = service(host)
    host.sh("systemctl kill --signal=KILL app")
    eventually(lambda: service(host) not in ("0", before), "the service to be restarted")


class Site:
    """nginx with a health check and PostgreSQL, each behind an address and with a client."""

    def __init__(self, lab):
        self.lab, n1 = lab, lab.hosts[0]
        for host in lab.hosts:
            host.sh("rm -rf /etc/postgresql/* /var/lib/postgresql/*")
        n1.sh(f"""pg_createcluster -p 5432 -o 'listen_addresses=*' {postgresql.VERSION} main -- --no-sync
                  echo host all shop 10.77.1.100/32 trust >>/etc/postgresql/{postgresql.VERSION}/main/pg_hba.conf
                  pg_ctlcluster {postgresql.VERSION} main start
                  runuser -u postgres -- psql -c 'create user shop; create table commits (at timestamptz); grant all on commits to shop'
                  crm -F script run postgresql id=db virtual-ip:ip={DATABASE_ADDRESS}
                  crm -F protect nginx.service --address {SERVICE_ADDRESS} --check http://127.0.0.1/ --data disposable
                  crm_resource --wait""")
        self.reader = lab.start_client(timeout=30)
        self.reader.wait_for_service()
        write_file("/tmp/commit.sql", "insert into commits values (now());\n")
        # It exits after the first error.
        self.writer = lab.client_node.spawn([f"{postgresql.DEBIAN_PROGRAMS}/pgbench", "-n", "-f", "/tmp/commit.sql", "-R", "20", "-T", "9999",
                                             "-h", DATABASE_ADDRESS, "-U", "shop", "postgres"])
        self.before = self._processes()

    def _processes(self):
        return [(host.pid, host.run("sh", "-c", "pgrep -ox nginx; pgrep -ox postgres").stdout) for host in self.lab.hosts]

    def _commits(self):
        return self.lab.hosts[-1].run("runuser", "-u", "postgres", "--", "psql", "-Atc", "select count(*) from commits").stdout

    def expect_no_harm(self):
        commits = self._commits()
        eventually(lambda: self._commits() not in ("", commits), "a commit to reach the standby")
        assert (self.reader.outages(), self.writer.poll(), self._processes()) == ([], None, self.before)


@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("kind, count", [("device", 3), *(pytest.param(kind, 34, marks=pytest.mark.long) for kind in ("device", "witness", "trio"))])
def test_clients_notice_no_crash(request, start_lab, kind, count):
    if kind == "witness":
        (installation := Installation(tempfile.mkdtemp(prefix="lab."), kind, is_verbose=False)).set_up()
        lab = installation.lab
        request.addfinalizer(lambda: lab.save_journals(request.node.log_directory))
    else:
        (lab := start_lab(3 if kind == "trio" else 2)).form_cluster()
        lab.set_up_fencing()
    site = Site(lab)
    counts = collections.Counter()
    # A node that has just crashed is not the DC, so crashing it again covers that case.
    victims = [lab.hosts[0], *lab.hosts, lab.hosts[-1]]
    for host in itertools.islice(itertools.cycle(victims), count):
        # Some threads are started only when they are needed. They come last.
        thread = min(reversed(threads(daemon(host))), key=counts.__getitem__)
        counts[thread] += 1
        print(f"the thread {thread} crashes on {host.name}")
        survive(lab, host, thread=thread)
        site.expect_no_harm()
        # This is not meant to be a crash loop.
        host.sh("rm /run/lockstep/actions/crashes.memory")
    survive(lab, *lab.hosts)
    site.expect_no_harm()
    for host in lab.hosts:
        assert "was down" not in host.sh("crm history outages") and "Failed" not in host.sh("crm status")


def test_crash_is_reported_once_in_each_way(pair):
    pytest.importorskip("aiosmtpd")
    n1, n2 = pair.hosts
    add_service(pair)
    n1.sh(f"crm web enable; crm notify add http://{RECEIVER}:8080/token")
    received = start_receivers(pair)
    survive(pair, n1, number=signal.SIGKILL)
    for host in pair.hosts:
        eventually(lambda: "lockstepd crashed on n1" in status(host) and REPORT in status(host), "the warning")
    assert "probably killed" in n1.sh(f"cat {REPORT}")
    metrics = n1.sh('curl -sk -H "Authorization: Bearer $(cat /var/lib/lockstep/web/metrics-token)" https://127.0.0.1:7630/metrics | grep crash')
    assert f'lockstep_crash_last_timestamp_seconds{{node="n1",process="daemon",report="{REPORT}"}}' in metrics
    eventually(lambda: received("hook"), "the notification")
    expect_recovery(n1)
    eventually(lambda: "app failed" in received("hook")[-1]["subject"], "the next notification")
    message, _ = received("hook")
    assert message["subject"].endswith("lockstepd crashed on n1; no service was interrupted") and REPORT in message["text"]


def test_only_crashes_of_a_single_node_make_a_crash_loop(pair):
    n1, n2 = pair.hosts
    add_service(pair)
    before = service(n1)
    for _ in range(5):
        survive(pair, n1, n2, number=signal.SIGKILL)
    for host in pair.hosts * 5:
        survive(pair, host, number=signal.SIGKILL)
    for _ in range(4):
        survive(pair, n1, number=signal.SIGKILL)
    assert service(n1) == before
    n1.waits_in_firmware = True
    crash(n1)
    eventually(lambda: n2.is_active("app"), "the failover")
    assert pair.fenced() == ["n1"]


def test_last_node_of_a_pair_carries_on(pair):
    n1, n2 = pair.hosts
    add_service(pair)
    n2.sh("crm cluster stop")
    before = service(n1)
    for _ in range(2):
        survive(pair, n1)
    assert service(n1) == before
    expect_recovery(n1)
    n2.sh("crm cluster start")
    pair.wait_until_online()
    assert pair.fenced() == []


def test_restart_does_not_wait_for_a_unit_that_is_starting(pair):
    n1, n2 = pair.hosts
    add_service(pair, start="/bin/sh -c 'while [ -e /run/lab/slow ]; do touch /run/lab/starting; sleep 0.1; done'")
    n1.sh("touch /run/lab/slow; systemctl kill --signal=KILL app")
    eventually(lambda: os.path.exists(f"{pair.shared}/starting"), "the start")
    crash(n1)
    eventually(lambda: "daemon-crashed" in n2.sh("crm history events daemon-crashed node-lost") or pair.fenced(), "the next daemon")
    n2.sh("rm /run/lab/slow; crm_resource --wait")
    assert pair.fenced() == [] and n1.is_active("app") != n2.is_active("app")


def test_cluster_stop_fails_if_the_daemon_crashes_meanwhile(pair):
    n1, _ = pair.hosts
    add_service(pair)
    n1.write("/run/systemd/system/app.service.d/slow.conf", "[Service]\nExecStop=/bin/sh -c 'touch /run/lab/stopping; sleep 5'\n")
    n1.sh("systemctl daemon-reload")
    said = n1.sh("""(until [ -e /run/lab/stopping ]; do sleep 0.1; done; sleep 1; systemctl kill --kill-whom=main --signal=KILL lockstepd) &
                    crm cluster stop 2>&1""", status=1)
    assert "this node has not stopped" in said
