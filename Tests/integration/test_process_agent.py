"""ocf:lockstep:Process when the service hangs, or another user controls the directory of its files."""
import os
import subprocess
from pathlib import Path

import pytest

from harness import REPOSITORY, run
from harness.lab import eventually


def process_agent(**parameters):
    """Returns a function that runs an action, and returns its exit status."""
    environment = os.environ | {f"OCF_RESKEY_{name}": value for name, value in parameters.items()}
    return lambda action: subprocess.call([f"{REPOSITORY}/resource-agents/lockstep/Process", action], env=environment)


@pytest.mark.timeout(120)
@pytest.mark.parametrize("stop_timeout, operation_timeout", [("09", "0"), ("900", "4000")])
def test_hung_worker_is_killed_among_many_processes(stop_timeout, operation_timeout):
    run("sh", "-c", "for number in $(seq 2000); do sleep 900 & done; echo 9000 >/proc/sys/kernel/ns_last_pid")
    # SIGTERM ends the shell that leads the group, but not its worker.
    agent = process_agent(command="(trap '' TERM; exec sleep 901); true", stop_timeout=stop_timeout, CRM_meta_timeout=operation_timeout)
    assert agent("start") == 0
    eventually(lambda: subprocess.call(["pgrep", "-fx", "sleep 901"]) == 0, "the worker")
    assert agent("stop") == 0
    assert subprocess.call(["pgrep", "-fx", "sleep 901"]) == 1


@pytest.mark.parametrize("parameter", ["logfile", "pidfile"])
def test_users_file_is_written_with_the_users_rights(parameter):
    own, protected = Path("/tmp/service/file"), Path("/tmp/protected")
    run("install", "-d", "-o", "nobody", own.parent)
    protected.write_text("unchanged")
    parameters = {"command": "echo hello; exec sleep 900", "user": "nobody", parameter: str(own), "monitor_command": "test $(id -un) = nobody"}
    agent = process_agent(**parameters)
    assert [agent("start"), agent("monitor")] == [0, 0]
    eventually(own.read_text, "the file's content")
    assert own.owner() == "nobody"
    assert [agent("stop"), agent("monitor")] == [0, 7]

    own.unlink(missing_ok=True)
    own.symlink_to(protected)
    # An old PID file is removed first, so that start succeeds.
    assert [agent("start"), agent("stop")] == [4 if parameter == "logfile" else 0, 0]
    assert protected.read_text() == "unchanged"


def test_user_reaches_no_private_directory_through_its_log_or_working_directory(pair):
    n1 = pair.hosts[0]
    n1.sh("install -d -o nobody /run/app; mkdir -m 700 /run/private; mkdir /run/private/app; echo confidential >/run/private/app/log")
    pair.configure("""
        primitive app ocf:lockstep:Process params command="pwd; exec sleep 900" user=nobody directory=/run/app logfile=/run/app/log
        location only app -inf: n2""")
    eventually(lambda: "app: /run/app" in n1.sh("crm resource log app"), "the service's output")
    n1.sh("rm -r /run/app; ln -s /run/private/app /run/app")
    assert "confidential" not in n1.sh("crm resource log app")
    n1.sh("OCF_RESKEY_command=true OCF_RESKEY_user=nobody OCF_RESKEY_directory=/run/app /usr/lib/ocf/resource.d/lockstep/Process start", status=4)

    # A command without `user` may still drop its privileges, and keep its files in that user's directory.
    n1.sh("install -d -o nobody /run/shop; for name in log pid report.tar.bz2 report.tar.gz; do ln -s /run/private/app/log /run/shop/$name; done")
    agent = "OCF_RESKEY_command='echo hello; exec sleep 901' OCF_RESKEY_logfile=/run/shop/log OCF_RESKEY_pidfile=/run/shop/pid " \
        "/usr/lib/ocf/resource.d/lockstep/Process"
    assert "leads through a symbolic link" in n1.sh(f"{agent} start 2>&1", status=4)
    n1.sh("cd /run/shop; crm report --single-node --logfile /run/shop/log report")
    assert "confidential" not in n1.sh("find /run/shop -type f -name 'report.*' -exec tar -xOf {} ';'")
    n1.sh(f"rm /run/shop/log; {agent} start")
    eventually(lambda: "hello" in n1.sh("cat /run/shop/log"), "the command's output")
    assert n1.sh("cat /run/private/app/log").strip() == "confidential"
    # Lockstep 1.0.0 wrote only the configured PID file. It counts unless the user could have written it.
    n1.sh(f"rm /run/resource-agents/Process-Process.pid; {agent} monitor")
    n1.sh(f"chown nobody /run/shop/pid; {agent} monitor", status=7)
    n1.sh(f"chown root /run/shop/pid; {agent} stop; ! test -e /run/shop/pid")
