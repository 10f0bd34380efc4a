#!/bin/bash
# A libsam client is supervised on lockstepd as on Corosync under every recovery policy, with the same steps and cmap keys.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

need corosync corosync-cmapctl corosync-quorumtool cc /usr/include/corosync/sam.h

make_namespaces n1 n2
clusterctl configure "${pair_addresses[@]}" totem.token=1000 "${messaging_only[@]}"
cc -O2 -o "$scratch/supervised" "$top/Tests/integration/programs/supervised.c" -lsam

is_blocked() { in_node n1 corosync-quorumtool -s 2>/dev/null | grep -q '^Quorate: *No'; }
keys() { in_node n1 corosync-cmapctl resources.process 2>/dev/null | sed 's/process\.[0-9]*/process.PID/; s/last_updated (u64) = .*/last_updated (u64) = TIME/' | sort; }
waits_for_quorum() { keys | grep -q "state (str) = waiting for quorum"; }
says() { grep -q "$1" "$scratch/said"; }

# session FILE: every policy, one at a time.
session() {
    local policy
    for policy in "quit" "restart" "mark" "quit quorum" "restart quorum"; do
        echo "== $policy"
        # shellcheck disable=SC2086
        in_node n1 timeout 20 "$scratch/supervised" $policy >"$scratch/said" 2>&1 && echo "status 0" || echo "status $?"
        cat "$scratch/said"
    done
    echo "== quorum is lost and comes back"
    forget "$scratch/said"
    in_node n1 timeout 20 "$scratch/supervised" wait quorum >"$scratch/said" 2>&1 &
    local program=$!
    wait_for 5 "the program to start" says "instance 1 starts"
    keys
    power_off n2
    wait_for 10 "the loss of quorum" is_blocked
    wait_for 5 "the second instance" says "instance 2 remembr"
    wait_for 5 "the second instance to wait for quorum" waits_for_quorum
    sleep 0.3
    keys
    if says "instance 2 starts"; then fail "it starts without quorum"; fi
    start_daemon $daemon n2
    wait_for 20 "quorum" is_quorate
    wait "$program" && echo "status 0" || echo "status $?"
    cat "$scratch/said"
    keys
}

daemon_options=(--corosync-ipc)
for daemon in corosync lockstep; do
    for node in n1 n2; do start_daemon $daemon $node; done
    wait_for 20 "the pair with $daemon" is_quorate
    session >"$scratch/$daemon.txt" 2>&1 || fail "the session on $daemon: $(tail -n 5 "$scratch/$daemon.txt")"
    for node in n1 n2; do power_off $node; done
done
diff "$scratch/corosync.txt" "$scratch/lockstep.txt" || fail "a supervised program lives differently on lockstepd (>) than on corosync (<)"
grep -q "instance 2 ends well" "$scratch/lockstep.txt" || fail "no second instance"
echo "the same under every policy, $(wc -l <"$scratch/lockstep.txt") lines"
