#!/bin/bash
# Lockstep's resource manager runs on top of Debian's Corosync: two nodes run a resource, one fails, and the other recovers it.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need corosync /usr/lib/ocf/resource.d/heartbeat/Dummy
ldconfig -p | grep -q libcpg.so.4 || skip "Corosync's client libraries (libcpg4, libquorum5) are not installed"

# Both daemons read the same file. Corosync ignores the lockstep section.
make_pair totem.token=1000 quorum.wait_for_all=0 lockstep.messaging=corosync logging.to_stderr=yes logging.to_syslog=no

# start_both NODE: starts Corosync and lockstepd, which share the node's private /run.
start_both() {
    mkdir -p "$scratch/$1/corosync"
    node_mounts="mount --bind $scratch/$1/corosync /var/lib/corosync && mount --bind $scratch/$1/etc /etc/corosync &&
        (corosync -f >>$scratch/$1/corosync.log 2>&1 &)" start_node "$1"
}

for node in n1 n2; do start_both $node; done
wait_for 30 "both nodes to be online" both_online n1
on n1 configure property stonith-enabled=false
on n1 configure primitive r ocf:heartbeat:Dummy op monitor interval=5s
on n1 configure location r-home r 50: n1
wait_for 20 "the resource to start on n1" runs_on n2 r n1
grep -q "using corosync for messaging" "$scratch/n1/daemon.log" || fail "lockstepd does not use corosync"

# One reload is enough for both daemons.
if command -v corosync-cfgtool >/dev/null; then
    in_node n2 corosync-cfgtool -R >/dev/null || fail "corosync does not read its configuration again"
    for node in n1 n2; do
        wait_for 10 "lockstepd on $node to follow corosync's reload" grep -q 'was reloaded, and the new configuration' "$scratch/$node/daemon.log"
    done
fi

power_off n1
begin=$(date +%s%N)
wait_for 30 "the resource to come up on n2 after n1 died" runs_on n2 r n2
echo "recovery after the death of a node (token 1000 ms, corosync's consensus 1200 ms): $((($(date +%s%N) - begin) / 1000000)) ms"

# The node comes back, and takes part again.
start_both n1
wait_for 30 "n1 to be online again" both_online n2

# A corosync that ends takes lockstepd with it, which says why.
pkill_in() { ip netns pids "$(namespace_of "$1")" | while read -r pid; do
    [ "$(cat "/proc/$pid/comm")" != corosync ] || kill -9 "$pid"
done; }
pkill_in n2
wait_for 10 "lockstepd on n2 to notice that corosync is gone" grep -q "messaging by corosync: .*the connection to it was lost" "$scratch/n2/daemon.log"
