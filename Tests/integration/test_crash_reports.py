"""A crash of the daemon or its scheduler leaves a report, and does not delay recovery."""
import re
import signal

from harness.crashes import REPORT, crash
from harness.lab import eventually


def test_node_whose_daemon_is_not_restarted_is_fenced_and_keeps_the_report(pair):
    n2 = pair.hosts[1]
    n2.write("/run/systemd/system/lockstepd.service.d/test.conf", "[Service]\nRestart=no\n")
    n2.sh("systemctl daemon-reload")
    crash(n2)
    eventually(lambda: pair.fenced() == ["n2"], "n2 to be fenced")
    eventually(lambda: n2.is_up() and "lockstepd crashed on n2" in n2.run("crm", "status").stdout, "the warning")
    report = n2.sh(f"cat {REPORT}")
    assert 'thread "manager" crashed with SIGILL' in report
    assert re.search(r"(?m)^    lockstepd\+0x[0-9a-f]+", report)
    assert re.search(r"Build ID: (\w+)", report)[1] in n2.sh("readelf --notes /usr/sbin/lockstepd")
    assert report in n2.sh("cat /var/log/lockstep/lockstep.log")
    assert report in n2.sh("cd /tmp; crm report --single-node bug >&2; tar -xOf bug.tar* --wildcards '*/crash-daemon.txt'")
    n2.sh(f"rm {REPORT}")
    eventually(lambda: "crashed" not in n2.sh("crm status"), "the warning to go")


def test_scheduler_crash_is_reported_and_a_stuck_disk_does_not_keep_the_daemon_alive(start_lab):
    lab = start_lab(1)
    lab.form_cluster()
    (n1,) = lab.hosts
    lab.configure("property stonith-enabled=false")
    daemon = n1.sh("systemctl show --property MainPID --value lockstepd").strip()
    # Administrators send this signal to Pacemaker, and it is not a crash.
    crash(n1, number=signal.SIGTRAP)
    crash(n1, process="lockstep-sched", thread="lockstep-sched", number=signal.SIGSEGV)
    eventually(lambda: "The scheduler crashed on n1" in n1.sh("crm status"), "the warning")
    assert "Backtrace:" in n1.sh("cat /var/log/lockstep/lockstep.log")
    n1.sh(f"kill -0 {daemon}; mkfifo {REPORT}")  # Opening it blocks.
    crash(n1)
    eventually(lambda: "status=4/ILL" in n1.run("journalctl", "--unit=lockstepd").stdout, "the daemon to die", seconds=20)
    eventually(lambda: n1.status().find("nodes/node[@online='true']") is not None, "the next daemon to start", seconds=20)
