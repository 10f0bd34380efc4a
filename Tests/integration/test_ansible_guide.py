"""Runs the playbook of docs/how-to/ansible.md on real systemd, with the unmodified ha_cluster role in $HA_CLUSTER_ROLE."""
import os
import shutil
import subprocess

import pytest

from harness import guides, pcsd, write_file
from harness.lab import eventually

GUIDE = "docs/how-to/ansible.md"
pytestmark = [pytest.mark.ansible, pytest.mark.timeout(3600)]
# Stands in for ssh, whose last two arguments are the host and the command.
SSH = """#!/bin/bash
exec nsenter --target "$(cat "${0%/*}/${*: -2:1}.pid")" -m -u -i -n -p --wd=/tmp env -i HOME=/tmp PATH=/usr/sbin:/usr/bin bash -c "${*: -1}"
"""


@pytest.fixture
def lab(start_lab):
    if not shutil.which("ansible-playbook") or not os.environ.get("HA_CLUSTER_ROLE"):
        pytest.skip("Ansible or the ha_cluster role is missing; run: make test-ansible")
    lab = start_lab(2)
    pcsd.prepare(lab)
    os.symlink(os.environ["HA_CLUSTER_ROLE"], f"{lab.shared}/linux-system-roles.ha_cluster")
    for name, text in guides.yaml_files(GUIDE).items():
        write_file(f"{lab.shared}/{name}", pcsd.localized(text))
    write_file(f"{lab.shared}/ssh", SSH)
    os.chmod(f"{lab.shared}/ssh", 0o755)
    for host in lab.hosts:
        write_file(f"{lab.shared}/{host.name}.pid", str(host.pid))
    return lab


def follow(lab, heading):
    settings = {"HOME": lab.shared, "SSH_EXECUTABLE": f"{lab.shared}/ssh", "PIPELINING": "1", "SSH_TRANSFER_METHOD": "piped",
                "REMOTE_TEMP": "/tmp/ansible", "DISPLAY_SKIPPED_HOSTS": "0"}
    environment = os.environ | {"LC_ALL": "C.UTF-8"} | {f"ANSIBLE_{name}": value for name, value in settings.items()}
    for _, command in guides.commands(GUIDE, heading):
        result = subprocess.run(command, shell=True, cwd=lab.shared, env=environment, input="", capture_output=True, text=True, check=False)
        print(result.stdout, result.stderr)
        assert result.returncode == 0, f"`{command}` failed:\n{result.stdout[-3000:]}{result.stderr}"


def snapshot(host):
    """Returns the configuration with its version, the cluster's files, and the processes that a restart would replace."""
    return host.sh("""cibadmin -Q | grep -o ' epoch="[0-9]*"'; cibadmin -Q -o configuration; sha256sum /etc/corosync/*.conf /etc/*/authkey
        systemctl show -p MainPID -p UnitFileState lockstepd nginx""")


def test_role_creates_keeps_removes_and_recreates_a_cluster(lab):
    first = lab.hosts[0]
    follow(lab, "Run the playbook")
    eventually(lambda: lab.locations("web"), "the web server")
    for host in lab.hosts:
        host.sh("systemctl is-enabled lockstepd; grep -q 'using the CIB that was written to' /var/log/corosync/corosync.log")

    before = [snapshot(host) for host in lab.hosts]
    follow(lab, "Run the playbook")
    assert [snapshot(host) for host in lab.hosts] == before

    # The role has edited the stored CIB of the running nodes, because it does not see that an alias is running.
    first.sh("pcs cluster stop --all; pcs cluster start --all --wait; pcs resource create old ocf:heartbeat:Dummy --wait")
    eventually(lambda: lab.locations("web"), "the web server")

    follow(lab, "Remove the cluster")
    assert not any(host.is_active("nginx") or host.is_active("lockstepd") for host in lab.hosts)
    follow(lab, "Run the playbook")
    eventually(lambda: lab.locations("web"), "the web server")
    for host in lab.hosts:
        host.sh("! grep -r Dummy /var/lib/lockstep/cib")
    assert not lab.fenced()
