"""The fixtures of the Python tests. They need no cleanup, because each test runs in its own sandbox (pytest_isolation.py)."""
import contextlib
import functools
import os
import shutil
import tempfile
from pathlib import Path

import pytest

from harness import postgresql
from harness.lab import Lab
from harness.layer import Layer
from harness.volumes import VolumeCluster


@pytest.fixture
def scratch():
    """pytest's tmp_path is outside the sandbox."""
    with tempfile.TemporaryDirectory() as directory:
        yield Path(directory)


@pytest.fixture
def start_lab(request):
    """A function that takes a number of hosts and returns a `Lab`. Their journals are saved with the logs of the test."""
    for program in ("/lib/systemd/systemd", "dbus-daemon", "fence_ipmilan", "ipmi_sim", "ipmitool", "nft", "openssl", "snmpd", "snmpget", "socat"):
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed; run: tools/packages test")

    def start(count=2, outsiders=(), prepare=lambda layer: None):
        directory = tempfile.mkdtemp(prefix="lab.")
        layer = Layer(f"{directory}/layer")
        layer.install_lockstep("node", "names")
        prepare(layer)
        layer.prepare_for_systemd()
        lab = Lab(directory, layer, count, outsiders)
        request.addfinalizer(lambda: lab.save_journals(request.node.log_directory))
        return lab

    return start


@pytest.fixture
def pair(start_lab):
    """A `Lab` of two hosts after `crm cluster init`, `crm cluster join` and `crm fencing setup`."""
    lab = start_lab(2)
    lab.form_cluster()
    lab.set_up_fencing()
    return lab


@pytest.fixture
def new_cluster(request):
    """Starts a `PostgreSQLCluster`."""
    if missing := [name for name in postgresql.NEEDED if not shutil.which(name) and not os.path.exists(name)]:
        pytest.skip(f"{missing[0]} is not installed; run: tools/packages test")
    with contextlib.ExitStack() as cleanup:
        def start(count=2, **options):
            layer = postgresql.build_layer(f"{tempfile.mkdtemp(prefix='pg.')}/layer")
            cluster = cleanup.enter_context(postgresql.PostgreSQLCluster(layer, count, **options))
            cleanup.callback(cluster.save_logs, request.node.log_directory)
            return cluster
        yield start


@pytest.fixture
def new_volume_cluster(request):
    """Starts a `VolumeCluster`. Its consoles are saved with the logs of the test."""
    for program in ("/lib/systemd/systemd", "dbus-daemon", "depmod", "nft", "rsync", "setfacl", "socat"):
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed; run: tools/packages test")
    return functools.partial(VolumeCluster, f"{request.node.log_directory}/consoles.log")
