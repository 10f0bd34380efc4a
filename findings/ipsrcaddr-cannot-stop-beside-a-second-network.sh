#!/bin/bash
# resource-agents 4.12.0: IPsrcaddr starts, but fails to stop, if its interface also has an address in a second network.
#
# You would guess that an address in another network does not concern the agent. Its stop restores the interface's primary address as the source,
# and expects there to be one, but the kernel has a primary address for each network. A cluster fences a node on which a stop fails, so a planned
# move powers off a healthy node. What to do: put the second network on another interface, or set on-fail=block for the stop.
#
# Output: one network: start 0, stop 0; two networks: start 0, stop 1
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

export OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=source OCF_RESKEY_ipaddress=192.0.2.50 OCF_RESKEY_cidr_netmask=24
export HA_BIN=$folder/root/usr/libexec/heartbeat
result=$(unshare --map-root-user --net bash <<'END'
agent() { "$OCF_ROOT/resource.d/heartbeat/IPsrcaddr" "$1" >/dev/null 2>&1 </dev/null; echo $?; }
ip link add eth0 up type veth peer name switch
ip link set switch up
ip address add 192.0.2.1/24 dev eth0
ip address add 192.0.2.50/24 dev eth0
ip route add default via 192.0.2.254
echo -n "one network: start $(agent start), stop $(agent stop); "
ip address add 198.51.100.1/24 dev eth0
echo "two networks: start $(agent start), stop $(agent stop)"
END
)
echo "$result"
[ "$result" = "one network: start 0, stop 0; two networks: start 0, stop 1" ]
