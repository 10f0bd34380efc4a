"""Secrets stay off the wire in a cluster without a key, and out of files and process lists."""
import sys

from harness.lab import eventually

RECORDER = """import socket, sys
wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
with open(sys.argv[1], "wb", 0) as file:
    print("ready", flush=True)
    while True:
        file.write(wire.recv(65536))"""


def test_cluster_without_a_key_leaks_nothing_and_gets_one_while_it_runs(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.sh("systemctl stop lockstepd")
    for host in pair.hosts:
        host.sh("rm /etc/corosync/authkey; crm corosync set totem.crypto_cipher none; crm corosync set totem.crypto_hash none")
        host.sh(r"printf '\357\273\277SITE=\042far east\042\n' >/etc/default/pacemaker; systemctl start lockstepd")
    pair.wait_until_online()
    assert "The cluster has no key" in n2.sh("crm status")
    recorder = n2.start(sys.executable, "-c", RECORDER, "/run/lab/wire", is_piped=True)
    assert recorder.stdout.readline().strip() == b"ready"

    pair.configure("""
        primitive app ocf:lockstep:Process params command="DB=herring; echo $SITE >/run/site; sleep 900" \\
            meta health-check="/bin/true herring; ps -eo args >>/run/processes" op monitor interval=10s
        location home app inf: n1""")
    eventually(lambda: "sleep 900" in n1.run("cat", "/run/processes").stdout, "the health check")
    assert "herring" not in n1.sh("cat /run/processes") and n1.sh("cat /run/site") == "far east\n"
    n1.sh("crm notify add http://127.0.0.1:9/herring")
    assert "herring" in n2.sh("cat /var/lib/pacemaker/lrm/secrets/webhook/url")
    n1.sh("install -m 644 /dev/null /run/input; crm_simulate --live-check --save-input /run/input --save-graph /run/graph")
    assert n1.sh("stat -c %a /run/input /run/graph") == "640\n640\n"
    n1.sh("crm report --single-node --as-directory /run/report; grep -rq 'ocf.*Process' /run/report")
    assert n1.run("grep", "-rl", "herring", "/run/report").stdout == ""

    before = n1.sh("pgrep -fx 'sleep 900'; corosync-quorumtool | grep 'Ring ID'")
    n1.sh("crm cluster key --new")
    eventually(lambda: "has no key" not in n2.sh("crm status"), "n2 to use the key")
    n2.sh("crm --wait node standby n2")
    assert n1.sh("pgrep -fx 'sleep 900'; corosync-quorumtool | grep 'Ring ID'") == before
    key = bytes.fromhex(n2.sh("od -An -v -tx1 /etc/corosync/authkey"))
    with open(f"{pair.shared}/wire", "rb") as file:
        wire = file.read()
    # The name of the process group shows that the messages were recorded.
    assert b"lockstep.resource-manager" in wire and b"herring" not in wire and key[:16] not in wire

    n2.sh("systemctl restart lockstepd")
    eventually(lambda: n1.run("crm", "status").stdout.count("n2: standby"), "n2 to rejoin with the key")
