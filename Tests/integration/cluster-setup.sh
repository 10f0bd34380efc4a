#!/bin/bash
# Sets up a pair with one command per node, then adds a third node, removes one, adds two at once, and replaces a failed one. A resource keeps
# running throughout. A node without an invitation is refused.
# shellcheck source-path=SCRIPTDIR source=library.sh disable=SC2016
. "$(dirname "$0")/library.sh"
need unshare /usr/lib/ocf/resource.d/heartbeat/Dummy

make_namespaces alpha beta gamma delta
mkdir "$scratch/bin"
for name in crm lockstep; do ln -s "$bin/lockstep" "$scratch/bin/$name"; done
# crm NODE COMMAND...: typed on that machine, which has a host name and directories of its own.
crm() {
    local node=$1
    shift
    mkdir -p "$scratch/$node/etc"
    LOCKSTEP_ROOT=$scratch/$node in_node "$node" unshare -u sh -c 'hostname "$1" && shift && exec "$@"' sh "$node" "$scratch/bin/crm" "$@"
}
# refuses WORDS NODE COMMAND...: the command fails, and says these words.
refuses() {
    local words=$1
    shift
    if crm "$@" >"$scratch/refused" 2>&1; then fail "this was not refused: $*: $(cat "$scratch/refused")"; fi
    grep -q "$words" "$scratch/refused" || fail "'$*' says: $(cat "$scratch/refused")"
}
online() { crm "$1" status | grep -q "Online: \[ $2 \]"; }
votes() { grep -c "two_node: 1" "$scratch/$1/etc/corosync.conf"; }
# same_lists NODES...: all have the same configuration.
same_lists() {
    local node
    for node in "$@"; do cmp "$scratch/$1/etc/corosync.conf" "$scratch/$node/etc/corosync.conf" || fail "$node has another corosync.conf than $1"; done
}

# 1. The first node, and a service on it.
began=$(date +%s%N)
join=$(crm alpha cluster init --name pair 2>"$scratch/said") || fail "init: $(cat "$scratch/said")"
[[ "$join" =~ ^crm\ cluster\ join\ [0-9a-z-]+@10\.97\.0\.1:7632$ ]] || fail "init prints: $join"

# 2. The second, with the line that the first one printed.
# shellcheck disable=SC2086
crm beta ${join#crm } 2>"$scratch/said" || fail "join: $(cat "$scratch/said")"
wait_for 20 "the pair" online alpha "alpha beta"
took=$((($(date +%s%N) - began) / 1000000))
same_lists alpha beta
[ "$(votes alpha)" = 1 ] || fail "the pair has no two_node"
# The inviting node notices within a second that no invitation is left.
is_closed() { ! in_node gamma bash -c ': </dev/tcp/10.97.0.1/7632'; }
wait_for 5 "the door to close" is_closed
# shellcheck disable=SC2086
refuses "cannot connect to .* on TCP port" gamma ${join#crm }
refuses "is already the cluster node" beta cluster init
refuses "is already the cluster node" beta cluster join "${join##* }"

crm alpha configure property stonith-enabled=false 2>/dev/null
crm alpha configure primitive srv ocf:heartbeat:Dummy op monitor interval=10s
crm alpha configure location home srv 100: alpha
runs() { crm alpha status | grep -q "srv.*Started alpha"; }
wait_for 20 "the service" runs
state=$scratch/alpha/run/resource-agents/Dummy-srv.state
touch -d '2001-01-01' "$state"
untouched() { [ "$(date -r "$state" +%Y)" = 2001 ] || fail "the service was restarted: $1"; }

# 3. A node cannot join without an invitation, or with a withdrawn one. All use the same port.
withdrawn=$(crm alpha cluster invite --quiet)
crm alpha cluster invite --withdraw
first=$(crm alpha cluster invite --quiet)
second=$(crm alpha cluster invite --quiet)
[ "${first##*:} ${second##*:} ${withdrawn##*:}" = "7632 7632 7632" ] || fail "an invitation has a port of its own: $first, $second"
refuses "does not recognize this invitation" gamma cluster join "${withdrawn##* }"
token=${first##* }
case $token in z*) wrong=y ;; *) wrong=z ;; esac
refuses "a mistyped character" gamma cluster join "$wrong${token:1}"
refuses "already has a node named beta" gamma cluster join "${first##* }" --as beta
[ ! -e "$scratch/gamma/etc/corosync.conf" ] || fail "a machine that was refused is configured"

# 4. Two at once, by the two invitations.
crm gamma cluster join "${first##* }" 2>"$scratch/gamma.said" &
one=$!
crm delta cluster join "${second##* }" 2>"$scratch/delta.said" &
other=$!
wait $one || fail "gamma: $(cat "$scratch/gamma.said")"
wait $other || fail "delta: $(cat "$scratch/delta.said")"
wait_for 20 "four nodes" online alpha "alpha beta delta gamma"
same_lists alpha beta gamma delta
for line in 'refused: no valid token' 'sending the cluster key to gamma' 'succeeded'; do
    grep -q "join from .*$line" "$scratch/alpha/var/log/lockstep.log" || fail "the log of alpha lacks: $line"
done
[ "$(votes alpha)" = 0 ] || fail "four nodes have two_node"
untouched "when nodes joined"

# 5. One leaves, running; then one that died. What is off cannot learn of changes: they wait for it.
crm gamma cluster remove delta 2>"$scratch/said" || fail "remove: $(cat "$scratch/said")"
online alpha "alpha beta gamma" || fail "delta is still there: $(crm alpha status)"
if crm alpha status | grep -q delta; then fail "the cluster still knows delta"; fi
refuses "already configured for a cluster" delta cluster init
power_off gamma
wait_for 20 "gamma to be gone" online alpha "alpha beta"
refuses "gamma is offline and would miss the change" alpha cluster remove beta
online alpha "alpha beta" || fail "beta was stopped for nothing"
crm alpha cluster remove gamma 2>"$scratch/said" || fail "remove: $(cat "$scratch/said")"
same_lists alpha beta
[ "$(votes alpha)" = 1 ] || fail "the pair that is left has no two_node"
online alpha "alpha beta" || fail "the pair is not alone: $(crm alpha status)"

# 6. A successor with the name of the dead one, and the removed node, which gives up what it had.
clusterctl check
rm -rf "$scratch/gamma"
join=$(crm beta cluster invite --quiet)
# Its power fails at any moment of that; whatever is done by then, one more command brings it in.
for moment in 0.05 0.1 0.15 0.2; do
    crm gamma cluster join "${join##* }" 2>"$scratch/said" &
    sleep $moment
    kill -9 $! 2>/dev/null || true
    power_off gamma
    [ ! -e "$scratch/gamma/etc/corosync.conf" ] || break
done
if [ -e "$scratch/gamma/etc/corosync.conf" ]; then next=(start); else next=(join "${join##* }"); fi
crm gamma cluster "${next[@]}" 2>"$scratch/said" || fail "the successor, ${next[0]}: $(cat "$scratch/said")"
wait_for 20 "the successor" online alpha "alpha beta gamma"
crm delta cluster remove --force 2>/dev/null
join=$(crm beta cluster invite --quiet)
crm delta cluster join "${join##* }" 2>"$scratch/said" || fail "delta again: $(cat "$scratch/said")"
wait_for 20 "four nodes again" online alpha "alpha beta delta gamma"
same_lists alpha beta gamma delta
untouched "when nodes left and came"

# 7. Down to one: it keeps its quorum. Then by ssh, from either side.
for node in delta gamma beta; do
    crm alpha cluster remove $node 2>"$scratch/said" || fail "remove $node: $(cat "$scratch/said")"
    crm $node cluster remove --force 2>/dev/null
done
refuses "cannot remove itself" alpha cluster remove alpha
[ "$(votes alpha)" = 0 ] || fail "a node alone has two_node"
cat >"$scratch/bin/ssh" <<SSH
#!/bin/bash
# Runs a command on another machine of this test.
shift \$((\$# - 2))
node=\${1#root@}
export LOCKSTEP_ROOT=$scratch/\$node PATH=$scratch/bin:\$PATH
exec ip netns exec lst$$-\$node unshare -u sh -c "hostname \$node; \$2"
SSH
chmod +x "$scratch/bin/ssh"
export PATH=$scratch/bin:$PATH
crm beta cluster join -c alpha 2>"$scratch/said" || fail "join by ssh: $(cat "$scratch/said")"
crm beta cluster add gamma 2>"$scratch/said" || fail "add by ssh: $(cat "$scratch/said")"
wait_for 20 "three nodes by ssh" online alpha "alpha beta gamma"
untouched "when one was left, or others came by ssh"
runs || fail "the service does not run any more"
echo "a pair by two commands in $took ms, then two nodes at once, a removed, a dead and a new one; the service ran through it"
