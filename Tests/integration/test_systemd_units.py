"""Resources of the systemd class, on real systemd."""
import pytest

from harness.lab import eventually

SLEEPER = "[Service]\nExecStart=/bin/sleep infinity\n"


def failed_operations(host):
    return {(failure.get("task"), failure.get("node")) for failure in host.status().iterfind("failures/failure")}


@pytest.mark.parametrize("unit", ["ngnix", "broken", "sleeper@", "@sleeper"], ids=["missing", "invalid", "template", "invalid-name"])
def test_unit_that_cannot_be_loaded_stays_stopped_without_fencing(pair, unit):
    for host in pair.hosts:
        host.add_unit("broken.service", "[Service]\n")
        host.add_unit("sleeper@.service", SLEEPER)
    pair.configure(f"primitive other systemd:sleeper@other\nprimitive web systemd:{unit}")
    assert failed_operations(pair.hosts[0]) == {("start", "n1"), ("start", "n2")}
    assert pair.fenced() == []
    assert pair.locations("web") == []
    assert len(pair.locations("other")) == 1


def test_running_unit_whose_file_was_deleted_is_stopped_before_it_moves(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.add_unit("sleeper.service", SLEEPER)
    pair.configure("primitive web systemd:sleeper\nlocation home web 10: n1")
    assert n1.is_active("sleeper")
    n1.sh("rm /etc/systemd/system/sleeper.service; systemctl daemon-reload; crm --wait resource move web n2")
    assert (n1.is_active("sleeper"), n2.is_active("sleeper")) == (False, True)
    assert pair.fenced() == []


def test_inactive_unit_that_refuses_to_be_stopped_gets_no_node_fenced(pair):
    for host in pair.hosts:
        host.add_unit("failing.service", "[Unit]\nRefuseManualStart=yes\nRefuseManualStop=yes\n" + SLEEPER)
    pair.configure("primitive web systemd:failing")
    assert failed_operations(pair.hosts[0]) == {("start", "n1"), ("start", "n2")}
    assert pair.fenced() == []


def test_active_unit_that_refuses_to_be_stopped_gets_its_node_fenced(pair):
    for host in pair.hosts:
        host.add_unit("stubborn.service", "[Unit]\nRefuseManualStop=yes\n" + SLEEPER)
    pair.configure("primitive web systemd:stubborn\nlocation home web 10: n2")
    pair.hosts[0].sh("crm resource stop web")
    eventually(lambda: pair.fenced() == ["n2"], "n2 to be fenced")
