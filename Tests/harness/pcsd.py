"""Prepares the hosts of a `Lab` for the guides about pcs and Ansible, whose nodes are alpha, beta and gamma."""
import os
import subprocess

import pytest

from harness import bmc
from harness.lab import SERVICE_ADDRESS

NAMES = {"alpha": "n1", "beta": "n2", "gamma": "n3"}


def prepare(lab):
    """Leaves what installing pcs, nginx and lockstep-compat would: none of the programs that it replaces, and no cluster. Adds BMCs."""
    if not all(map(os.path.exists, ("/usr/sbin/pcsd", "/usr/sbin/nginx"))):
        pytest.skip("pcs or nginx is not installed; run: tools/packages test")
    replaced = subprocess.getoutput("dpkg --listfiles corosync pacemaker pacemaker-cli-utils crmsh")
    programs = "\n".join(path for path in replaced.splitlines() if path.startswith(("/usr/bin/", "/usr/sbin/", "/usr/lib/pacemaker/")))
    for host in lab.hosts:
        host.write("/etc/hosts", "127.0.0.1 localhost\n" + "".join(f"10.77.0.{name[1]} {name}\n" for name in NAMES.values()))
        host.sh("""while read -r path; do [ -L $path ] || rm -f $path; done
            rm -rf /var/lib/pacemaker /var/lib/pcsd/*; systemd-tmpfiles --create lockstep-compat.conf""", programs + "\n")
    lab.add_bmcs()


def localized(text):
    """Replaces the names, addresses and credentials of a guide with those of the lab."""
    for old, new in (*NAMES.items(), ("10.0.0.10", SERVICE_ADDRESS), ("10.0.1.", "10.77.2.20"), ("BMC-PASSWORD", bmc.PASSWORD)):
        text = text.replace(old, new)
    return text
