"""ocf:lockstep:Process with a `user`, who controls the directory of the service's files."""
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
    parameters = {"command": "echo hello; exec sleep 900", "user": "nobody", parameter: str(own)}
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
