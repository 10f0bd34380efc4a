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
