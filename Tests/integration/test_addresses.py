"""An address that the kernel still has is not stopped, whatever Debian's agents say."""
import re

from harness.lab import SERVICE_ADDRESS, eventually
from harness.network import add_inner_namespace


def interfaces(host, address, options=""):
    return [line.split()[1] for line in host.sh(f"ip {options} -oneline address show to {address}").splitlines()]


def test_address_moves_without_fencing_and_is_not_left_on_a_downed_interface(pair):
    n1, n2 = pair.hosts
    pair.configure(f"primitive vip IPaddr2 params ip={SERVICE_ADDRESS} op monitor interval=10s\nlocation home vip 10: n1")
    assert interfaces(n1, SERVICE_ADDRESS) == ["eth1"]
    n1.sh("ip link set eth1 down")
    eventually(lambda: interfaces(n2, SERVICE_ADDRESS), "the failover")
    assert interfaces(n1, SERVICE_ADDRESS) == []
    assert interfaces(n1, "10.77.1.1") == ["eth1"]
    assert pair.fenced() == []


def test_only_addresses_of_resources_are_removed_and_not_during_maintenance(start_lab):
    lab = start_lab(1)
    lab.form_cluster()
    (n1,) = lab.hosts
    add_inner_namespace(n1, "inner")
    n1.sh("""mkdir /run/proc; mount -t proc proc /run/proc; echo 1 >/run/proc/sys/net/ipv6/conf/eth1/keep_addr_on_down
        ip address add fd00::1/64 dev eth1 nodad
        ip address add 10.77.1.61/24 dev eth1
        ip address add 10.77.1.62/32 dev lo
        ip -n inner link add inner0 up type veth peer name inner1
        ip -n inner link set inner1 up
        ip -n inner address add 10.99.0.1/24 dev inner0""")
    lab.configure("""
        property stonith-enabled=false
        primitive added IPaddr2 params ip=10.77.1.60 iflabel=web
        primitive adopted IPaddr2 params ip=10.77.1.61
        primitive balanced IPaddr2 params ip=10.77.1.62 lvs_support=true meta target-role=Stopped
        primitive typo IPaddr2 params ip=10.77.1.1
        primitive six IPaddr2 params ip=fd00:0::60 nodad=true
        primitive old-six IPv6addr params ipv6addr=fd00::61 cidr_netmask=64 nic=eth1
        primitive old IPaddr params ip=10.77.1.63 nic=eth1
        primitive inner IPaddr2 params ip=10.99.0.60 network_namespace=inner
        primitive many IPaddr2 params ip=10.77.1.70 unique_clone_address=true
        clone all many meta globally-unique=true clone-max=2 clone-node-max=2""")
    owned = ["10.77.1.60", "10.77.1.61", "10.77.1.63", "10.77.1.70", "10.77.1.71", "fd00::60", "fd00::61"]

    def assigned():
        return [address for address in owned if interfaces(n1, address)] + interfaces(n1, "10.99.0.60", "-n inner")

    # The next daemon finds out from the kernel, not from the agent's probe, that the addresses are still there.
    n1.sh("crm --wait configure property maintenance-mode=true; ip link set eth1 down; ip -n inner link set inner0 down")
    n1.sh("systemctl restart lockstepd")
    eventually(lambda: "10.77.1.60/24 on eth1 is still assigned" in n1.run("crm_mon", "-1").stdout, "the probe to fail")
    n1.sh("crm_resource --wait")
    assert assigned() == [*owned, "inner0"]

    n1.sh("crm --wait configure property stop-all-resources=true maintenance-mode=false")
    assert assigned() == []
    assert [interfaces(n1, address) for address in ("10.77.1.1", "fd00::1", "10.77.1.62")] == [["eth1"], ["eth1"], ["lo"]]
    assert n1.status().find("failures/failure[@task='stop']") is None


def test_virtual_ip_does_not_follow_the_default_route_when_its_network_is_gone(pair):
    n1, n2 = pair.hosts
    for host in pair.hosts:
        host.sh("ip route add default via 10.77.2.254")
    pair.configure(f"primitive vip ocf:lockstep:VirtualIP params ip={SERVICE_ADDRESS} op monitor interval=2s\nlocation home vip 10: n1")
    n1.sh("ip address flush dev eth1")
    eventually(lambda: interfaces(n2, SERVICE_ADDRESS) == ["eth1"], "the failover")
    n1.sh("systemctl restart lockstepd")
    pair.wait_until_online()
    n1.sh("crm_resource --wait")
    assert interfaces(n1, SERVICE_ADDRESS) == []
    n2.sh("ip address flush dev eth1")
    eventually(lambda: "eth1 on n2 has no carrier" in n1.sh("crm status"), "the warning")
    n1.sh("ip address add 10.77.1.1/24 dev eth1")
    eventually(lambda: [interfaces(host, SERVICE_ADDRESS) for host in pair.hosts] == [["eth1"], []], "the move back")

    # An address that has never been in a network of the nodes does follow the route.
    pair.configure("primitive routed ocf:lockstep:VirtualIP params ip=10.99.0.1\nlocation away routed 10: n2")
    assert interfaces(n2, "10.99.0.1") == ["eth2"]

    # So does one that was deleted since.
    n1.sh("crm --wait --force configure delete vip")
    pair.configure(f"primitive again ocf:lockstep:VirtualIP params ip={SERVICE_ADDRESS}\nlocation there again 10: n2")
    assert interfaces(n2, SERVICE_ADDRESS) == ["eth2"]


def test_virtual_ip_is_removed_from_an_interface_that_was_renamed(pair):
    n1, n2 = pair.hosts
    pair.configure(f"primitive vip ocf:lockstep:VirtualIP params ip={SERVICE_ADDRESS} nic=eth1\nlocation home vip 10: n1")
    n1.sh("ip link set eth1 down; ip link set eth1 name lan; ip link set lan up; crm --wait node standby n1")
    assert [interfaces(host, SERVICE_ADDRESS) for host in pair.hosts] == [[], ["eth1"]]


def test_agent_that_cannot_stop_without_a_carrier_is_monitored_early_only_once_it_is_back(pair):
    n1, n2 = pair.hosts
    n1.sh("ip link add trunk up type veth peer name switch; ip link set switch up")
    pair.configure("primitive link ocf:heartbeat:iface-macvlan params device=trunk name=service op monitor interval=1h\n"
                   "location home link resource-discovery=exclusive 10: n1")
    assert pair.locations("link") == ["n1"]

    def early_monitors():
        return re.findall("running the monitor of link because (.*)", n1.run("journalctl", "--unit=lockstepd").stdout)

    n1.sh("ip link set switch down; sleep 3; ip link set switch up")
    eventually(lambda: any(reason.endswith("is back") for reason in early_monitors()), "the monitor")
    assert early_monitors()[0].endswith("is back")
    n1.sh("crm_resource --wait")
    assert pair.fenced() == [] and pair.locations("link") == ["n1"]
