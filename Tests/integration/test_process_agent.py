"""ocf:lockstep:Process when another user controls the directory of the service's files."""
import os
import subprocess
from pathlib import Path

import pytest

from harness import REPOSITORY, run
from harness.lab import eventually


@pytest.mark.parametrize("parameter", ["logfile", "pidfile"])
def test_users_file_is_written_with_the_users_rights(parameter):
    own, protected = Path("/tmp/service/file"), Path("/tmp/protected")
    run("install", "-d", "-o", "nobody", own.parent)
    protected.write_text("unchanged")
    parameters = {"command": "echo hello; exec sleep 900", "user": "nobody", parameter: str(own), "monitor_command": "test $(id -un) = nobody"}
    environment = os.environ | {f"OCF_RESKEY_{name}": value for name, value in parameters.items()}

    def agent(action):
        return subprocess.call([f"{REPOSITORY}/resource-agents/lockstep/Process", action], env=environment)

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
