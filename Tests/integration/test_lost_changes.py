"""No client takes a change on a node that is cut off without saying that it may be lost. See docs/explanation/cib-durability.md."""
import json
import shutil

import pytest

from harness import pcsd
from harness.lab import eventually

API = "curl -s --unix-socket /run/lockstep/lockstep.sock http://localhost/v1"


def said(host, command):
    result = host.run("sh", "-c", command, limit=120)
    print(f"{host.name}# {command}\n{result.stdout}{result.stderr}", end="")
    return result.returncode, " ".join((result.stdout + result.stderr).split())


def test_every_client_warns_or_fails_and_the_ways_out_of_lost_quorum_work(start_lab):
    if not shutil.which("/usr/sbin/cibadmin"):
        pytest.skip("Pacemaker's tools are not installed; run: tools/packages test")
    lab = start_lab(3)
    n1 = lab.hosts[0]
    shutil.copy("/usr/sbin/cibadmin", f"/proc/{n1.pid}/root/usr/local/their-cibadmin")
    pcsd.prepare(lab)
    lab.form_cluster()
    lab.configure("property stonith-enabled=false\nprimitive d ocf:heartbeat:Dummy")
    theirs = "/usr/local/their-cibadmin --modify --xml-text '<primitive id=\"d\" description=\"{}\"/>'".format
    n1.sh(f"pcs resource disable d; pcs resource enable d; {theirs('together')}")

    for host in lab.hosts[1:]:
        host.power_off()
    eventually(lambda: not json.loads(n1.run("sh", "-c", f"{API}/status").stdout)["quorate"], "the loss of quorum")
    before = n1.sh("cibadmin --query --scope configuration")
    for command in ("pcs resource disable d", "pcs node standby"):
        status, text = said(n1, command)
        assert status != 0 and "could be lost" in text
    assert said(n1, theirs("alone"))[0] != 0
    assert n1.sh("cibadmin --query --scope configuration") == before

    for command in ("crm resource stop d", "crm_resource -Q --ban -r d -N n2", "crm_resource --output-as=xml -r d -m -p priority -v 1",
                    "crm node standby n2", "crm_attribute -q -N n2 -n color -v red", "crm configure export /run/all && crm configure apply /run/all",
                    f"""{API}/nodes/n1/attributes -d '{{"name": "color", "value": "blue"}}'"""):
        for _ in range(2):
            status, text = said(n1, command + "; status=$?; rm -f /run/all; exit $status")
            assert status == 0 and "may be lost" in text

    n1.sh("pcs property set no-quorum-policy=ignore; pcs property set no-quorum-policy=stop; pcs quorum expected-votes 1")
    assert said(n1, "pcs resource enable d") == (0, "")
    eventually(lambda: lab.locations("d") == ["n1"], "d to start")
