#!/bin/bash
# resource-agents 4.12.0: if the interface is down, IPaddr2 stops with success and leaves the address assigned. A probe says "not running".
#
# You would guess that a successful stop means that the address is gone. Without `nic` and `cidr_netmask`, the agent finds the interface through the
# routing table, and an interface that is down has no routes. It takes that for "nothing to stop". When the interface comes up again, the address
# is back in use, while the cluster has started it on another node. What to do: ask the kernel after the stop, and remove the address.
#
# Output: start 0, monitor 1, probe 7, stop 0; the address is on: eth0
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the package or a network namespace cannot be had.
set -u
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
if ! { apt-get download -qq resource-agents=1:4.12.0-2 2>/dev/null && unshare --map-root-user --net true; }; then
    echo "skipped: this needs resource-agents 4.12.0 from apt-get, and a network namespace"
    exit 75
fi
dpkg -x resource-agents_*.deb root

export OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=vip OCF_RESKEY_ip=192.0.2.50 OCF_RESKEY_arp_count=1
result=$(unshare --map-root-user --net bash <<'END'
agent() { OCF_RESKEY_CRM_meta_interval=${2:-0} "$OCF_ROOT/resource.d/heartbeat/IPaddr2" "$1" >/dev/null 2>&1 </dev/null; echo $?; }
ip link add eth0 up type veth peer name switch
ip link set switch up
ip address add 192.0.2.1/24 dev eth0
start=$(agent start)
ip link set eth0 down
echo -n "start $start, monitor $(agent monitor 10000), probe $(agent monitor), stop $(agent stop); "
ip link set eth0 up
echo "the address is on: $(ip -oneline address show to 192.0.2.50 | cut -d' ' -f2)"
END
)
echo "$result"
[ "$result" = "start 0, monitor 1, probe 7, stop 0; the address is on: eth0" ]
