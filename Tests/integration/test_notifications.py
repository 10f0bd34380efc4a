"""Notifications reach a real HTTP server and a real SMTP server, once for each incident."""
import json
import sys

import pytest

from harness import HARNESS, read_file, run
from harness.lab import CLIENTS, MANAGEMENT, SERVICE_ADDRESS, eventually

RECEIVER = "10.77.1.100"


def start_receivers(lab):
    """Returns a function that lists what has arrived by "hook" or by "mail", without test messages."""
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=mail", "-days", "2",
        "-addext", f"subjectAltName=IP:{RECEIVER}", "-keyout", f"{lab.shared}/key.pem", "-out", f"{lab.shared}/ca.pem")
    process = lab.client_node.spawn([sys.executable, f"{HARNESS}/../integration/programs/notification-receivers.py", RECEIVER, lab.shared])
    assert process.stdout.readline().strip() == b"ready"
    return lambda way: [json.loads(line) for line in read_file(f"{lab.shared}/{way}").splitlines() if "Test message" not in line]


def status(host):
    return " ".join(host.run("crm", "status").stdout.split())


def test_each_incident_sends_one_message_whichever_node_fails(pair):
    pytest.importorskip("aiosmtpd")
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("app.service", "[Service]\nExecStart=/bin/sh -c 'echo ready für = all; exec sleep infinity'\n")
    pair.configure(f"""
        primitive vip ocf:lockstep:VirtualIP params ip={SERVICE_ADDRESS} op monitor interval=10s
        primitive app systemd:app op monitor interval=10s
        group site vip app
        alert script /usr/local/bin/missing""")
    n1.sh("crm notify add --secret-url", text=f"http://{RECEIVER}:8080/token\n")
    n1.sh(f"crm notify add mailto:ops@example.com --server smtp://{RECEIVER}:8587 --login ops --ca-file /run/lab/ca.pem", text="sesame\n")
    assert not any(secret in n1.sh("cibadmin -Q") for secret in ("/token", "sesame"))
    n1.sh("crm notify test", status=69)
    received = start_receivers(pair)
    assert n2.sh("crm notify test").count("delivered a message") == 4

    def expect(count, *phrases):
        eventually(lambda: min(len(received("hook")), len(received("mail"))) >= count, f"message {count}")
        hook, mail = received("hook")[count - 1], received("mail")[count - 1]
        assert (hook["state"], hook["text"].strip()) == ("over", mail["text"].strip())
        assert all(phrase in hook["text"] for phrase in phrases), hook["text"]

    n1.sh("crm --wait resource move site n1; crm --wait resource clear site; crm --wait node standby n1; crm --wait node online n1")
    eventually(lambda: "The alert script is failing on n1 and n2" in status(n2), "the warning about the agent")
    n1.sh("crm configure delete script")

    run("touch", f"{pair.shared}/refuse")
    n2.sh("systemctl kill --signal=KILL app")
    eventually(lambda: "webhook cannot be delivered from n1 and n2 (the server answered with HTTP status 503)" in status(n1), "the warning")
    run("rm", f"{pair.shared}/refuse")
    expect(1, "app failed on n2", "app runs on n2. It was down for", "ready für = all")
    eventually(lambda: "delivered" not in status(n1) and "alert" not in status(n1), "the warnings to end")

    # The messages below must pass one that is refused for good.
    pair.configure("primitive poison ocf:pacemaker:Dummy\nlocation poison-home poison inf: n1")
    n1.sh("crm_resource --wait; crm_resource --fail --resource poison --node n1")
    eventually(lambda: all(text in status(n1) for text in ("HTTP status 400", "SMTP status 554")), "the refusals")
    n1.sh("crm --wait resource stop poison; crm configure delete poison")

    # The receivers are behind the cable that is pulled.
    run("ip", "link", "set", pair.network.port("n2", CLIENTS), "down")
    expect(2, "n2 lost the network link of vip", "app runs on n1")
    run("ip", "link", "set", pair.network.port("n2", CLIENTS), "up")
    eventually(lambda: n2.sh("crm notify list").count("refused: ") == 2, "the refused messages to be given up")

    assert n1.status().find("summary/current_dc").get("name") == "n1"
    n1.waits_in_firmware = True
    n1.power_off()
    expect(3, "n1 was lost", "vip runs on n2", "app runs on n2")
    assert (len(received("hook")), len(received("mail"))) == (3, 3)


def test_remote_node_can_be_failed_and_is_named_if_nothing_can_fence_it(start_lab):
    lab = start_lab(2, outsiders=["r1"], prepare=lambda layer: layer.install_pacemaker_remote())
    lab.form_cluster()
    lab.set_up_fencing()
    lab.outsiders[0].sh("systemctl start pacemaker_remote")
    lab.configure("""
        primitive r1 ocf:pacemaker:remote params server=10.77.0.3 op monitor interval=20s
        primitive far ocf:pacemaker:Dummy
        location far-home far inf: r1""")
    assert "No fence device can fence the remote node r1" in status(lab.hosts[0])
    for count, host in enumerate(lab.hosts, 1):
        before = lab.outsiders[0].sh("stat -c %y /run/Dummy-far.state")
        host.sh("crm_resource --fail --resource far --node r1")
        eventually(lambda: lab.outsiders[0].run("stat", "-c", "%y", "/run/Dummy-far.state").stdout not in ("", before), "the restart")
        assert f"value={count}" in host.sh("crm_resource --wait; crm_failcount --query --resource far --node r1")


def test_confirmation_is_not_reported_as_fencing(pair):
    n1, n2 = pair.hosts
    pair.configure("primitive app ocf:pacemaker:Dummy\nlocation home app 10: n2")
    received = start_receivers(pair)
    n1.sh(f"crm notify add http://{RECEIVER}:8080/token")
    pair.network.set_cable("n1", False, MANAGEMENT)
    n2.power_off()
    eventually(lambda: "UNCLEAN" in status(n1), "n2 to be lost")
    n1.sh("crm --force node clearstate n2")
    eventually(lambda: any("n2 was confirmed to be down" in message["text"] for message in received("hook")), "the message")
    assert not any("n2 was fenced" in message["text"] for message in received("hook"))
