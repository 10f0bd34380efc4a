"""The commands that use SSH, in a cluster whose nodes have joined with a token and cannot resolve each other's names."""
from harness import REPOSITORY

# Only addresses can be reached.
SSH = '''#!/bin/bash
[[ ${*: -2:1} = root@10.77.0.? ]] || exit 255
host=${*: -2:1}; exec fake-ssh "root@n${host: -1}" "${*: -1}"
'''


def test_nodes_are_reached_by_address_even_after_one_has_failed(start_lab):
    lab = start_lab(3, prepare=lambda layer: layer.add(f"{REPOSITORY}/Tests/integration/programs/fake-ssh.py", "/usr/local/bin/fake-ssh"))
    lab.form_cluster()
    n1, n2, n3 = lab.hosts
    n1.sh("install /dev/stdin /usr/local/bin/ssh", text=SSH)
    n3.sh("systemd-run fake-ssh --serve; until [ -S /run/lab/ssh.n3 ]; do sleep 0.1; done")
    assert n1.sh("crm cluster run hostname n3; crm corosync diff n3").split() == ["[n3]", "n3"]
    assert "/n3/" in n1.sh("crm report /run/report; tar -tf /run/report.tar*")

    n1.sh("crm cluster stop --all")
    assert "could not log in to n2" in n1.sh("crm cluster start --all 2>&1", status=1)
    assert [host.is_active("lockstepd") for host in (n1, n2, n3)] == [True, False, True]
