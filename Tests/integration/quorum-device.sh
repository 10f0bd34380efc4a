#!/bin/bash
# A pair with Debian's corosync-qdevice, and corosync-qnetd on a third host. Corosync and lockstepd must report the same quorum after a
# network partition, after it heals, after a node fails, and after the third host fails too.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

need_root
need corosync corosync-quorumtool corosync-qnetd corosync-qdevice corosync-qdevice-tool

# start_program NODE PROGRAM OPTION...: starts a program with a private /run, and writes its PID to $scratch/NODE/PROGRAM.pid.
start_program() { clusterctl spawn "$1" "mkdir /run/$2 && echo \$\$ >$scratch/$1/$2.pid" "$2.log" "${@:2}"; }

begin_node() {
    start_daemon "$stack" "$1"
    wait_for 20 "the daemon of $1" in_node "$1" corosync-cmapctl -g runtime.votequorum.this_node_id
    start_program "$1" corosync-qdevice -f -d
}

# Lets the nodes of the pair reach each other, or only the third machine.
cut() {
    local port
    for port in 1 2; do bridge link set dev "lst$$v$port" isolated "$1"; done
}

# Whether node $1 says about its votes what $2 says, an extended regular expression.
votes_are() { in_node "$1" corosync-quorumtool -s 2>/dev/null | tr -s ' \n' '  ' | grep -qE "$2"; }

tell() {
    echo "== $1"
    for node in ${2:-n1 n2}; do
        in_node "$node" corosync-quorumtool -s | grep -vE '^(Date|Ring ID):' || true
    done
}

# What the nodes report during the scenario.
scenario() {
    start_program client corosync-qnetd -f -d -s off
    begin_node n1
    begin_node n2
    for node in n1 n2; do wait_for 30 "the device's vote on $node" votes_are "$node" 'Nodes: 2 .*Total votes: 3 .*A,V,NMW.*A,V,NMW'; done
    tell "a pair with its device"
    cut on
    wait_for 30 "the loss of quorum on n2" votes_are n2 'Nodes: 1 .*Quorate: No'
    wait_for 30 "the device's choice of n1" votes_are n1 'Nodes: 1 .*Total votes: 2 '
    tell "cut in two"
    cut off
    for node in n1 n2; do wait_for 30 "the healed pair on $node" votes_are "$node" 'Nodes: 2 .*Total votes: 3 .*A,V,NMW.*A,V,NMW'; done
    tell "healed"
    power_off n1
    wait_for 30 "the device's choice of n2" votes_are n2 'Nodes: 1 .*Total votes: 2 .*A,V'
    tell "without n1" n2
    kill "$(cat "$scratch/client/corosync-qnetd.pid")"
    wait_for 30 "n2 to be without votes" votes_are n2 'Quorate: No'
    tell "without the third machine" n2
    in_node n2 corosync-quorumtool -f
    tell "the device taken away by force" n2
    power_off n2
    power_off client
}

make_namespaces n1 n2
clusterctl configure "${pair_addresses[@]}" totem.token=1000 "${messaging_only[@]}" \
    quorum.device.{model=net,votes=1,timeout=4000,sync_timeout=8000} quorum.device.net.{host=10.97.0.100,algorithm=ffsplit,tls=off}
daemon_options=(--corosync-ipc)
for stack in ${STACKS:-corosync lockstep}; do
    scenario >"$scratch/$stack.txt"
done
diff "$scratch/corosync.txt" "$scratch/lockstep.txt" || fail "votes are others on lockstepd (>) than on corosync (<)"
echo "the same votes as on corosync, $(grep -c == "$scratch/lockstep.txt") situations"
