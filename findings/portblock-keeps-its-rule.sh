#!/bin/bash
# resource-agents 4.12.0 with iptables 1.8.9, as in Debian 12: portblock stops with success, but leaves its DROP rule. Each start adds another.
#
# You would guess that two packages of one release work together. The agent searches the output of `iptables -n -L` for "tcp", where this version
# of iptables prints "6". It concludes that there is nothing to remove. What to do: use resource-agents 4.14.0 or later, or another iptables.
#
# Output: start 0, stop 0, rules 1; start 0, stop 0, rules 2
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages or a network namespace cannot be had.
set -u
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
if ! { apt-get download -qq resource-agents=1:4.12.0-2 {iptables,libxtables12}=1.8.9-2 libmnl0 libnftnl11 2>/dev/null &&
    unshare --map-root-user --net true; }; then
    echo "skipped: this needs resource-agents 4.12.0 and iptables 1.8.9 from apt-get, and a network namespace"
    exit 75
fi
for package in *.deb; do dpkg -x "$package" root; done
ln -s xtables-nft-multi root/usr/sbin/iptables

libraries=$(echo "$folder"/root/usr/lib/*-linux-gnu)
export PATH=$folder/root/usr/sbin:$PATH LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables
export OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=block
export OCF_RESKEY_protocol=tcp OCF_RESKEY_portno=2049 OCF_RESKEY_action=block
result=$(unshare --map-root-user --net bash <<'END'
agent() { "$OCF_ROOT/resource.d/heartbeat/portblock" "$1" >/dev/null 2>&1 </dev/null; echo $?; }
round() { echo "start $(agent start), stop $(agent stop), rules $(iptables -S | grep -c DROP)"; }
echo "$(round); $(round)"
END
)
echo "$result"
[ "$result" = "start 0, stop 0, rules 1; start 0, stop 0, rules 2" ]
