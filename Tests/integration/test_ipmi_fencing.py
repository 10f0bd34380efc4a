"""Failovers with Debian's fence_ipmilan, as `crm fencing setup` configures it, and as a client sees them."""
import time

import pytest

from harness.lab import SERVICE_ADDRESS, eventually

WEB_SERVER = "[Service]\nExecStart=/usr/bin/python3 -m http.server --directory /usr/lib/ocf 80\n"
WEB_SITE = f"""
primitive address ocf:heartbeat:IPaddr2 params ip={SERVICE_ADDRESS}
primitive server systemd:web
group site address server
location home site 1: n1
"""


def start_site(pair):
    for host in pair.hosts:
        host.add_unit("web.service", WEB_SERVER)
    pair.configure(WEB_SITE)
    assert pair.locations("server") == ["n1"]
    client = pair.start_client()
    client.start_measuring()
    return client


def test_power_loss_moves_the_service_and_the_bmc_restarts_the_node(pair, record_property):
    n1, n2 = pair.hosts
    client = start_site(pair)
    n1.waits_in_firmware = True
    n1.power_off()
    record_property("summary", f"outage: {client.outage():.2f} s")
    assert n2.is_active("web")
    eventually(lambda: n1.is_powered, "the BMC to power n1 on")
    n1.boot()
    pair.wait_until_online()
    assert n2.bmc.commands == []


def test_client_reports_an_outage_that_includes_the_time_without_a_server(pair):
    client = start_site(pair)
    pair.hosts[0].sh("crm --wait resource stop server")
    stopped = time.monotonic()
    time.sleep(0.5)
    time_without_server = time.monotonic() - stopped
    pair.hosts[0].sh("crm --wait resource start server")
    assert client.outage() >= time_without_server


@pytest.mark.parametrize("count", [2, pytest.param(3, marks=pytest.mark.long)])
def test_stop_that_fails_on_every_node_does_not_leave_them_all_powered_off(start_lab, count):
    lab = start_lab(count)
    lab.form_cluster()
    lab.set_up_fencing()
    controller = lab.hosts[0].status().find("summary/current_dc").get("name")
    for host in lab.hosts:
        # The others fail while the DC is being fenced.
        host.write("/etc/init.d/stuck", "#!/bin/sh\ncase $1 in start) touch /run/stuck ;; status) [ -e /run/stuck ] || exit 3 ;;\n"
                   f"stop) sleep {0 if host.name == controller else 1}; exit 1 ;; esac\n")
        host.sh("chmod +x /etc/init.d/stuck")
        host.bmc.off_delay = 3
    lab.configure("primitive stuck lsb:stuck\nclone all stuck")
    lab.hosts[0].sh("crm resource stop all")
    eventually(lambda: len(lab.fenced()) == count, "all nodes to be fenced", 240)
    eventually(lambda: sum(host.bmc.commands[-1] == "on" for host in lab.hosts) >= count - 1, "all nodes but the last to be powered on")
