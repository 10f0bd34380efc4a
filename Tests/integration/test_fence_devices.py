"""Debian's unmodified fence agents with emulated devices: what `crm fencing setup` writes for them, and how the cluster fences with them.

To show that the cluster does not wait for something, a test makes that wait last an hour.
"""
import contextlib
import math
import os
import re
import signal
import time
from xml.etree import ElementTree

import pytest

from harness import bmc, pdu, read_file, web_devices
from harness.lab import CLUSTER, MANAGEMENT, eventually
from harness.node import send_signal

KDUMP_SEND = "/usr/libexec/fence-agents/fence_kdump_send"
PARTITIONS = 50
# With this, a silent node is suspected and its devices are asked, but only their answer can evict it during a test.
LONG_TOKEN_TIMEOUT = 120000


@pytest.fixture
def lab(start_lab):
    """A pair without fencing."""
    lab = start_lab(2)
    lab.form_cluster()
    return lab


def place(lab, number):
    """Returns an address and the bridge for a device on the management network."""
    return f"10.77.{MANAGEMENT}.{number}", lab.network.bridge(MANAGEMENT)


def start_app(lab, home):
    lab.configure(f"primitive app ocf:heartbeat:Dummy params state=/run/app.state\nlocation home app 10: {home.name}")
    eventually(lambda: runs_app(home), f"app to start on {home.name}")


def runs_app(host):
    return os.path.exists(f"/proc/{host.pid}/root/run/app.state")


def said(host, command):
    """Returns the exit status of a command, and all its output on one line."""
    result = host.run("sh", "-c", command, limit=300)
    print(f"{host.name}# {command}\n{result.stdout}{result.stderr}", end="")
    return result.returncode, " ".join((result.stdout + result.stderr).split())


def set_up(host, arguments):
    host.sh(f"crm --wait fencing setup {arguments} --yes")


def assert_refused(host, arguments, error):
    """Asserts that setup fails with this error, and changes neither the configuration nor the secrets."""
    def state():
        return host.run("sh", "-c", "cibadmin --query --scope configuration; find /var/lib -path '*/secrets/*' -type f").stdout

    before = state()
    status, output = said(host, f"crm fencing setup {arguments} --yes")
    assert status != 0 and error in output
    assert state() == before


def configuration(host):
    return ElementTree.fromstring(host.run("cibadmin", "--query", "--scope", "configuration").stdout)


def values(host, name):
    """Returns the ID of each primitive or the name of each node that has this parameter or attribute, with the value."""
    return [(owner.get("uname") or owner.get("id"), pair.get("value")) for owner in configuration(host).iterfind("*/*")
            for pair in owner.iterfind(f"*/nvpair[@name='{name}']")]


def levels(host, target):
    found = configuration(host).iterfind(f"fencing-topology/fencing-level[@target='{target}']")
    return [level.get("devices") for level in sorted(found, key=lambda level: level.get("index"))]


def assert_secret(host, *credentials):
    cib = host.run("cibadmin", "--query").stdout
    assert "stonith" in cib and [credential for credential in credentials if credential in cib] == []


def remove_devices(host):
    host.sh("crm --force --wait configure delete fence-n1 fence-n2")


def journal(host):
    return host.run("journalctl", "--unit=lockstepd").stdout


def wait_for_trust(host, *sources):
    """Waits until the host has seen its peer "on" at these devices or outlets. Only then does it believe their "off"."""
    for source in sources:
        eventually(lambda: re.search(f"{source} reports that n. is on", journal(host)), f"{source} to be verified")


def set_token_timeout(lab, milliseconds):
    for host in lab.hosts:
        host.sh(f"sed -i -e '/^ *token:/d' -e '/^totem/a token: {milliseconds}' /etc/corosync/corosync.conf")
    lab.hosts[0].sh("crm corosync reload")
    for host in lab.hosts:
        eventually(lambda: f"= {milliseconds}\n" in host.run("corosync-cmapctl", "-g", "runtime.config.totem.token").stdout, "the new token timeout")


def processes(host, name):
    return [pid for pid in host.pids() if read_file(f"/proc/{pid}/comm").strip() == name]


@contextlib.contextmanager
def paused(host):
    daemons = processes(host, "lockstepd")
    send_signal(daemons, signal.SIGSTOP)
    yield
    send_signal(daemons, signal.SIGCONT)


# Powering on after the recovery.

def test_service_recovers_while_a_dead_board_is_being_powered_on_and_the_status_reports_the_failure(lab):
    n1, n2 = lab.hosts
    n1.sh(f"crm {lab.add_bmcs()} pcmk_reboot_timeout=1h")
    start_app(lab, n1)
    n1.bmc.can_power_on = False
    n1.power_off()
    eventually(lambda: runs_app(n2) and "on" in n1.bmc.commands, "the recovery, and the attempt to power n1 on")
    assert processes(n2, "fence_ipmilan"), "the recovery has waited until the agent gave up"
    assert "could not be powered on" not in said(n2, "crm status")[1]

    def has_warned():
        # The agent would wait for the whole hour.
        send_signal(processes(n2, "fence_ipmilan"), signal.SIGKILL)
        return "n1 was fenced, but could not be powered on again" in said(n2, "crm status")[1]

    n2.sh("crm resource unmanage fence-n1")
    eventually(has_warned, "the warning")
    n1.bmc.can_power_on = True
    n2.sh("stonith_admin --unfence n1")
    assert n1.is_powered and "could not be powered on" not in said(n2, "crm status")[1]


def test_pending_power_on_is_taken_over_when_the_dc_fails(start_lab):
    lab = start_lab(3)
    lab.form_cluster()
    lab.set_up_fencing()
    name = lab.hosts[0].status().find("summary/current_dc").get("name")
    dc, heir, victim = sorted(lab.hosts, key=lambda host: host.name != name)
    start_app(lab, victim)
    victim.bmc.can_power_on = False
    # The heir must not be the one that runs the agent.
    lab.configure(f"location near fence-{victim.name} 100: {dc.name}")
    victim.power_off()
    eventually(lambda: "on" in victim.bmc.commands, "the first attempt to power the victim on")
    assert processes(dc, "fence_ipmilan") and victim.bmc.commands.count("on") == 1
    dc.waits_in_firmware = True
    dc.power_off()
    victim.bmc.can_power_on = True
    eventually(lambda: victim.is_powered, f"{heir.name} to power {victim.name} on")


# Partitions of a pair.

def assert_one_survivor(lab, expected):
    """Waits for the end of a race. The loser stays in its firmware, so it cannot send anything later."""
    for host in lab.hosts:
        host.waits_in_firmware = True
    eventually(lambda: not all(host.pid for host in lab.hosts), "a node to lose its power", 120)
    loser, = (host for host in lab.hosts if host is not expected)
    assert lab.fenced() == [loser.name]
    eventually(lambda: runs_app(expected) and loser.is_powered, f"app to run on {expected.name}, and {loser.name} to be powered on")
    assert lab.fenced() == [loser.name]


def test_pair_with_slow_bmcs_keeps_one_node_in_a_partition_and_a_delay_of_two_seconds_causes_warnings(pair):
    n1, n2 = pair.hosts
    start_app(pair, n2)
    (device, delay), = values(n1, "pcmk_delay_base")
    n1.sh(f"crm --wait resource param {device} set pcmk_delay_base 2s")
    for command in ("crm status", "crm check survive"):
        assert re.search(f"both nodes may power each other off.*{device} set pcmk_delay_base", said(n2, command)[1])
    n1.sh(f"crm --wait resource param {device} set pcmk_delay_base {delay}")
    for command in ("crm status", "crm check survive"):
        assert "power each other off" not in said(n2, command)[1]

    n1.bmc.off_delay = n2.bmc.off_delay = 5
    pair.network.partition([["n1"], ["n2"]], links=[CLUSTER])
    assert_one_survivor(pair, n1)


@pytest.mark.parametrize("seconds", [27, *(pytest.param(seconds, marks=pytest.mark.long) for seconds in range(5, 91, 3))])
def test_pair_keeps_both_nodes_when_the_switch_of_its_link_and_its_bmcs_reboots(pair, seconds):
    n1, n2 = pair.hosts
    start_app(pair, n1)
    wait_for_trust(n1, "fence-n2")
    wait_for_trust(n2, "fence-n1")
    for is_plugged, pause in ((False, seconds), (True, 0)):
        for host in pair.hosts:
            for link in (MANAGEMENT, CLUSTER):
                pair.network.set_cable(host.name, is_plugged, link)
        time.sleep(pause)
    pair.wait_until_online()
    eventually(lambda: not any(processes(host, "fence_ipmilan") for host in pair.hosts), "the fence agents to end", seconds=120)
    n1.sh("crm_resource --wait")
    assert pair.fenced() == [] and runs_app(n1) and not runs_app(n2)


@pytest.mark.long
@pytest.mark.parametrize("seconds", [17, 26, 38, 55])
def test_third_node_keeps_its_power_when_the_switch_of_its_link_and_its_bmc_reboots(start_lab, seconds):
    lab = start_lab(3)
    lab.form_cluster()
    lab.set_up_fencing()
    n1, n2, n3 = lab.hosts
    # Only n2 watches n3, so n1 has never queried the device.
    lab.configure("location runner fence-n3 inf: n1")
    start_app(lab, n3)
    wait_for_trust(n2, "fence-n3")
    with n3.bmc.unreachable():
        lab.network.set_cable("n3", False, CLUSTER)
        time.sleep(seconds)
        lab.network.set_cable("n3", True, CLUSTER)
    lab.wait_until_online()
    eventually(lambda: not any(processes(host, "fence_ipmilan") for host in lab.hosts), "the fence agents to end", seconds=120)
    n1.sh("crm_resource --wait")
    assert lab.fenced() == [] and sum(map(runs_app, lab.hosts)) == 1


@pytest.mark.long
@pytest.mark.parametrize("number", range(PARTITIONS))
def test_exactly_one_node_survives_a_partition(pair, number):
    """The BMC of n2 takes from 0 to 10 s, and that of n1 takes the same, no time, or the rest of 10 s."""
    n1, n2 = pair.hosts
    start_app(pair, pair.hosts[number % 2])
    n2.bmc.off_delay = 10 * number / (PARTITIONS - 1)
    n1.bmc.off_delay = (n2.bmc.off_delay, 0, 10 - n2.bmc.off_delay)[number % 3]
    pair.network.partition([["n1"], ["n2"]], links=[CLUSTER])
    assert_one_survivor(pair, n1)


def test_fencing_test_shortens_the_delay_and_a_node_without_carrier_loses_despite_it(pair):
    n1, n2 = pair.hosts
    start_app(pair, n1)
    (_, untested), = values(n1, "pcmk_delay_base")
    n1.sh("crm --wait maintenance on")
    assert "app would go down with n1" in said(n2, "crm fencing test --for-real n1 --yes")[1]
    n1.sh("crm --wait maintenance off")
    n1.sh("crm fencing test --for-real n2 --yes")
    measured = int(dict(values(n1, "fencing-duration"))["n2"].removesuffix("ms")) / 1000
    tested = math.ceil(2 * measured + 2)
    assert values(n1, "pcmk_delay_base") == [("fence-n1", f"{tested}s")]
    assert "power each other off" not in said(n1, "crm status")[1]

    n1.sh("crm_resource --wait")
    n2.bmc.commands.clear()
    pair.network.set_cable("n1", False, CLUSTER)
    assert_one_survivor(pair, n2)
    assert tested < int(untested.removesuffix("s"))
    assert f"automatic-delay={tested}s" in n2.sh("crm configure show fence-n1")


# Devices.

def test_power_loss_that_takes_the_bmc_along_is_foretold_and_the_status_names_the_way_out(lab):
    n1, n2 = lab.hosts
    assert "n1 or n2 loses power together with its BMC" in said(n1, f"crm {lab.add_bmcs()} pcmk_reboot_timeout=1h")[1]
    start_app(lab, n1)
    status, text = said(n2, "crm check survive n1")
    assert status == 1 and re.search("If n1 crashes, all resources survive.*If n1 loses power.*would stop.*witness", text)
    assert "If n1 loses power together with its BMC, app cannot run" in said(n2, "crm status")[1]

    n2.sh("nft add table ip dead; nft add chain ip dead replies '{ type filter hook input priority 0; }'")
    n2.sh(f"nft add rule ip dead replies ip saddr {n1.bmc.address} drop")
    n1.power_off()
    eventually(lambda: re.search("app is probably down.*crm node clearstate n1", said(n2, "crm status")[1]), "the advice")
    assert not runs_app(n2)
    n2.sh("crm --force node clearstate n1")
    eventually(lambda: runs_app(n2), "the recovery")


def test_pdus_behind_a_silent_bmc_report_off_so_the_delay_and_the_first_level_are_skipped(pair):
    n1, n2 = pair.hosts
    first = pdu.PDU({1: n1, 2: n2}, *place(pair, 211), model=pdu.EATON)
    second = pdu.PDU({1: n1, 2: n2}, *place(pair, 212), partner=first, model=pdu.EATON)
    for device in (first, second):
        set_up(n1, f"fence_eaton_snmp ip={device.address} community={pdu.COMMUNITY} n1:plug=1 n2:plug=2 n1:pcmk_delay_base=1h")
    for name in ("n1", "n2"):
        assert levels(n1, name) == [f"fence-{name}", f"fence-{name}-eaton,fence-{name}-eaton-2"]
    assert_secret(n2, bmc.PASSWORD, pdu.COMMUNITY)
    n1.sh("crm --wait resource param fence-n1 set pcmk_delay_base 1h")
    start_app(pair, n1)
    wait_for_trust(n2, "fence-n1-eaton", "fence-n1-eaton-2")

    n1.waits_in_firmware = True
    with n1.bmc.unreachable():
        for device in (first, second):
            device.switch(1, False)
        eventually(lambda: runs_app(n2), "the recovery")
        eventually(lambda: first.is_on[1] and second.is_on[1], "both outlets to be powered on again")


def test_node_with_two_outlets_is_down_only_if_both_are_off_and_an_unknown_outlet_is_never_off(lab):
    n1, n2 = lab.hosts
    device = pdu.PDU({1: n1, 2: n2, 3: n1, 4: n2}, *place(lab, 211), model=pdu.EATON)
    common = f"fence_eaton_snmp ip={device.address} community={pdu.COMMUNITY}"
    set_token_timeout(lab, LONG_TOKEN_TIMEOUT)
    set_up(n1, f"{common} n1:plug=1,3 n2:plug=2,4 pcmk_delay_base=0s")
    start_app(lab, n1)
    wait_for_trust(n2, "outlet 1 of fence device fence-n1", "outlet 3 of fence device fence-n1")

    device.switch(1, False)
    device.queries.clear()
    with paused(n1):
        # A second round of queries shows that the first has not convinced n2.
        eventually(lambda: device.commands or runs_app(n2) or device.queries.count(3) >= 2, "n2 to ask twice")
    assert device.commands == [] and runs_app(n1) and not runs_app(n2)
    device.switch(1, True)
    set_token_timeout(lab, 3000)

    # This agent takes whatever is not "on" for "off".
    n1.sh("crm --force --wait configure delete fence-n1 fence-n2")
    device = pdu.PDU({1: n1, 2: n2, 3: n1, 4: n2}, *place(lab, 212))
    common = f"fence_apc_snmp ip={device.address} community={pdu.COMMUNITY}"
    assert_refused(n1, f"{common} n1:plug=1,9 n2:plug=2,4", "outlet 9")
    set_up(n1, f"{common} n1:plug=1,3 n2:plug=2,4 pcmk_delay_base=0s")
    n1.sh("crm --wait resource param fence-n2 set plug 9")
    assert said(n1, "stonith_admin --fence n2 --timeout 15")[0] != 0, "an outlet that does not exist has fenced n2"
    n1.sh("crm --wait resource param fence-n2 set plug 2,4")

    n1.waits_in_firmware = True
    n2.sh("stonith_admin --reboot n1")
    assert not n1.pid
    eventually(lambda: len(device.commands) == 4, "the outlets to be powered on again")
    assert sorted(device.commands[:2]) == [("off", 1), ("off", 3)] and sorted(device.commands[2:]) == [("on", 1), ("on", 3)]

    device.switch(1, False)
    device.commands.clear()
    n2.sh("stonith_admin --fence n1")
    assert device.commands == [("on", 1), ("off", 1), ("off", 3)]


def test_queries_close_their_bmc_sessions_and_one_kdump_message_from_the_given_address_is_enough(pair):
    n1, n2 = pair.hosts
    set_token_timeout(pair, LONG_TOKEN_TIMEOUT)
    start_app(pair, n1)
    wait_for_trust(n2, "fence-n1")
    n1.bmc.answer_delay = 0.8
    for _ in range(2):
        queries = n1.bmc.queries
        with paused(n1):
            eventually(lambda: n1.bmc.queries > queries, "n2 to query the BMC")
        eventually(lambda: not processes(n2, "ipmitool"), "the query to end")
    n1.bmc.answer_delay = 0
    # This is shorter than the time after which the BMC drops a session, and lets a monitor finish.
    eventually(lambda: n1.bmc.open_sessions() == 0, "all sessions to be closed", 15)

    # The crash kernel sends from another address than that of the node's name.
    for host in pair.hosts:
        host.write("/etc/hosts", "127.0.0.1 localhost\n10.77.0.1 n1\n10.77.0.2 n2\n")
    set_up(n1, f"fence_kdump n1:nodename=10.77.{MANAGEMENT}.1")
    assert levels(n1, "n1") == ["fence-n1-kdump", "fence-n1"]
    send_signal(processes(n1, "lockstepd"), signal.SIGSTOP)
    eventually(lambda: n2.run("ss", "-Hlun", "sport = 7410").stdout, "fence_kdump to listen")
    n1.sh(f"{KDUMP_SEND} -c 1 10.77.{MANAGEMENT}.2")
    eventually(lambda: runs_app(n2), "the recovery")
    assert pair.fenced() == []


def test_setup_works_with_proxmox_which_still_fences_when_it_is_slower_than_the_timeouts_of_the_agent(lab):
    n1, n2 = lab.hosts
    device = web_devices.Proxmox({"101": n1, "102": n2}, *place(lab, 220))
    common = f"fence_pve ip={device.address} {web_devices.PARAMETERS}"
    assert_refused(n1, common, "missing parameters for fence_pve: n1:plug and n2:plug")
    set_up(n1, f"{common} n1:plug=101 n2:plug=102")
    assert_secret(n2, bmc.PASSWORD)
    start_app(lab, n2)
    device.answer_delay, n2.waits_in_firmware = 6, True
    lab.network.isolate("n2")
    lab.network.set_cable("n2", False, MANAGEMENT)
    eventually(lambda: runs_app(n1), "the recovery", 120)
    assert device.commands[0] == ("off", "n2")


def test_redfish_chassis_needs_a_system_for_each_node_and_fences_after_an_outage_of_its_own(lab):
    n1, n2 = lab.hosts
    device = web_devices.Redfish({"2": n2, "1": n1}, *place(lab, 220))
    common = f"fence_redfish ip={device.address} {web_devices.PARAMETERS}"
    assert_refused(n1, common, "n2:systems_uri=")
    set_up(n1, f"{common} n1:systems_uri={device.SYSTEMS}/1 n2:systems_uri={device.SYSTEMS}/2")
    start_app(lab, n2)

    device.is_down = True
    n1.sh("crm resource stop fence-n2 --wait; crm resource start fence-n2")
    eventually(lambda: n1.status().find("failures/failure[@task='start']") is not None, "the device to fail")
    n1.sh("crm_resource --wait")
    assert lab.locations("fence-n2") == []
    device.is_down = False
    eventually(lambda: lab.locations("fence-n2"), "the device to start again", 120)

    n2.waits_in_firmware = True
    send_signal(processes(n2, "lockstepd"), signal.SIGSTOP)
    eventually(lambda: runs_app(n1) and len(device.commands) == 2, "the recovery")
    assert device.commands == [("off", "n2"), ("on", "n2")]


# Setup.

def test_setup_rejects_wrong_answers_and_takes_bmcs_on_one_address_the_users_delay_and_aws(lab):
    n1, n2 = lab.hosts
    address, bridge = place(lab, 200)
    for port, host in enumerate(lab.hosts, 6231):
        host.bmc = bmc.BMC(host, address, bridge, port=port)
    common, ports = f"fence_ipmilan ip={address} {bmc.PARAMETERS}", "n1:ipport=6231 n2:ipport=6232"
    for arguments, error in (
            (f"{common} ipport=6231", "refers to the host that fence-n1 already fences"),
            (f"{common} {ports} n2:password=wrong", "could not query the fence device of n2"),
            (f"{common} {ports} pasword=x", 'has no parameter "pasword"'),
            (f"{common} {ports} n3:ipport=6233", "n3 is not a node"),
            (f"{common} {ports} pcmk_reboot_timeout=soon", 'invalid value "soon"'),
            ("fence_kdump", "has no other fence device"),
            ("watchdog", "requires three nodes")):
        assert_refused(n1, arguments, error)
    assert_refused(n1, "fence_apc_snmp ip=10.77.1.211 n1:plug=1,3 n2:plug=3,2", "refers to the host that fence-n1 already fences")
    set_up(n1, f"{common} {ports} n1:pcmk_delay_base=10s")
    assert_refused(n1, "fence_heuristics_ping ping_targets=10.77.0.1 --level first", "--level does not apply")
    assert_refused(n1, "fence_kdump --level 1", "--level does not apply")
    assert values(n1, "ipport") == [("fence-n1", "6231"), ("fence-n2", "6232")]
    assert values(n1, "pcmk_delay_base") == [("fence-n1", "10s")]
    remove_devices(n1)

    cloud = web_devices.EC2({"i-01": n1, "i-02": n2}, *place(lab, 220))
    for host in lab.hosts:
        host.write("/etc/hosts", f"127.0.0.1 localhost\n{cloud.address} {cloud.HOST_NAME}\n")
        host.write("/etc/ssl/certs/ca-certificates.crt", cloud.certificate)
    common = f"fence_aws region={cloud.REGION} access_key=capstan secret_key=bowsprit"
    assert_refused(n1, common, "missing parameters for fence_aws: n1:plug and n2:plug")
    set_up(n1, f"{common} n1:plug=i-01 n2:plug=i-02")
    assert_secret(n2, "capstan", "bowsprit")
    assert values(n1, "pcmk_reboot_timeout") == [("fence-n1", "600s"), ("fence-n2", "600s")]
    assert lab.locations("fence-n1") and lab.locations("fence-n2")
    assert "has no effect" not in said(n1, "crm configure verify")[1]
    assert_refused(n1, f"fence_ipmilan ip={address} {bmc.PARAMETERS} {ports} pcmk_delay_base=soon", 'invalid value "soon"')


# The configuration.

HELD_AGENT = """#!/bin/sh
# fence_ipmilan, whose metadata takes until the test lets it go on.
[ $# = 0 ] || exec fence_ipmilan "$@"
input=$(cat)
case $input in *action=metadata*) touch /run/lab/asked; until [ -e /run/lab/answer ]; do sleep 0.1; done ;; esac
echo "$input" | fence_ipmilan
"""
CONFLICTING_OPTIONS = """<crm_config>
<cluster_property_set id="old"><nvpair id="old-fencing" name="stonith-enabled" value="true"/></cluster_property_set>
<cluster_property_set id="cib-bootstrap-options"><nvpair id="fencing" name="stonith-enabled" value="{}"/></cluster_property_set>
</crm_config>"""


def test_fencer_and_verification_read_the_configuration_as_the_scheduler_does_and_a_deleted_device_fences_nobody(lab):
    n1, n2 = lab.hosts
    n1.sh("cibadmin --replace --scope crm_config --xml-pipe", text=CONFLICTING_OPTIONS.format("false"))
    start_app(lab, n2)
    assert not re.search("no fence device|no STONITH", said(n1, "crm configure verify")[1])
    n1.sh("cibadmin --replace --scope crm_config --xml-pipe", text=CONFLICTING_OPTIONS.format("true"))
    assert re.search("no fence device|no STONITH", said(n1, "crm configure verify")[1])

    lab.add_bmcs()
    wrong = bmc.BMC(n2, *place(lab, 210))
    lab.configure(f"""
        primitive a-retired stonith:fence_ipmilan params ip={wrong.address} {bmc.PARAMETERS} pcmk_host_list=n2
        group retired a-retired meta target-role=Stopped
        primitive fence-n1 stonith:fence_ipmilan params ip={n1.bmc.address} {bmc.PARAMETERS} pcmk_host_list=n1 pcmk_delay_base=15s
        primitive fence-n2 stonith:fence_ipmilan \\
            params 2: rule #uname eq n1 ip={n2.bmc.address} \\
            params 1: ip={wrong.address} {bmc.PARAMETERS} pcmk_host_list=n2""")

    for host in lab.hosts:
        host.write("/usr/sbin/fence_held", HELD_AGENT)
        host.sh("chmod +x /usr/sbin/fence_held")
    n1.sh("""cibadmin --create --scope resources --xml-text '<primitive id="new" class="stonith" type="fence_held"/>'""")
    eventually(lambda: os.path.exists(f"{lab.shared}/asked") and "operation=new_start_0" in journal(n1), "the start to wait for the metadata")
    n1.sh("""cibadmin --delete --xml-text '<primitive id="new"/>'; touch /run/lab/answer; crm_resource --wait""")
    assert lab.fenced() == [] and wrong.commands == []

    n2.waits_in_firmware = True
    send_signal(processes(n2, "lockstepd"), signal.SIGSTOP)
    eventually(lambda: runs_app(n1), "the recovery")
    assert lab.fenced() == ["n2"] and wrong.commands == []


def test_raritan_px3_is_given_time_to_answer(start_lab):
    lab = start_lab(2)
    lab.form_cluster()
    for host in lab.hosts:
        # It takes the place of telnet.
        host.write("/usr/local/bin/px3", """#!/usr/bin/python3
import os, time
os.system("stty -echo igncr")
for prompt in ("", "", "Username: ", "Password: "):
    input(prompt)
while (line := input("[My PDU] # ").strip()) != "EXIT":
    if line == "show outlets":
        print("\\nOutlet 1:\\nPower state: On\\nOutlet 2:\\nPower state: On")
        time.sleep(0.5)
""")
        host.sh("chmod +x /usr/local/bin/px3")
    login = "ip=localhost username=admin password=swordfish telnet_path=/usr/local/bin/px3"
    setup = f"crm fencing setup fence_raritan_px3 {login} n1:plug=1 n2:plug=2 --yes"
    assert "could not query" in lab.hosts[0].sh(f"! {setup} disable_timeout=true 2>&1")
    lab.hosts[0].sh(setup)
