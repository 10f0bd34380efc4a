"""A node that an administrator reboots with systemctl."""
from harness.lab import eventually


def test_rebooted_node_hands_its_service_over_and_rejoins_without_fencing(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("sleeper.service", "[Service]\nExecStart=/bin/sleep infinity\n")
        # systemd would stop these in the opposite order.
        host.add_unit("helper.service", "[Unit]\nBefore=sleeper.service\n[Service]\nExecStart=/bin/sleep infinity\n")
    pair.configure("primitive web systemd:sleeper\nprimitive helper systemd:helper\ngroup site web helper\nlocation home site 10: n1")
    first_boot, n1.waits_in_firmware = n1.pid, True
    n1.sh("systemctl start --no-block reboot.target")
    eventually(lambda: n1.pid != first_boot and n1.is_powered and n2.is_active("sleeper"), "n1 to shut down and n2 to take over")
    n1.boot()
    pair.wait_until_online()
    assert pair.fenced() == []
