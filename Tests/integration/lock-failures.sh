#!/bin/bash
# Power losses and network partitions under `lockstep lock`, on a pair and on three nodes: two holders never overlap, fencing tokens only
# grow, and every node gets the lock again afterwards. ROUNDS=N failures on each cluster (2); SEED=N chooses the nodes; TOKEN_TIMEOUT=MS (500).
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
rounds=${ROUNDS:-2} seed=${SEED:-$RANDOM}
RANDOM=$seed
need cc
make_namespaces n1 n2 n3

# Tokens would keep growing with the time of day alone, so the daemons' clocks go back a day whenever the whole cluster restarts.
cc -shared -fPIC -o "$scratch/wall_clock.so" "$top/Tests/chaos/programs/wall_clock.c"
node_mounts="export LD_PRELOAD=$scratch/wall_clock.so CHAOS_CLOCK=$scratch/clock"
days=0
set_clocks_back() {
    days=$((days + 1))
    python3 -c "import struct, sys; sys.stdout.buffer.write(struct.pack('q', -86400 * $days))" >"$scratch/clock"
}

# The delay gives a lock that is granted too early the time to show. flock lets only one node of a pair win the fence race.
mkdir "$scratch/agents"
cat >"$scratch/agents/fence_slow" <<AGENT
#!/bin/sh
input=\$(cat)
case \$input in
*action=metadata*) echo '<resource-agent name="fence_slow"><parameters/><actions><action name="reboot"/></actions></resource-agent>' ;;
*action=reboot*)
    [ ! -e $scratch/broken-fencing ] || exit 0
    node=\$(echo "\$input" | sed -n 's/^nodename=//p')
    sleep 0.2
    flock $scratch/agents $top/resource-agents/fence/fence_lockstep_demo --root=$scratch/\$node && echo \$node >>$scratch/fenced ;;
esac
AGENT

# Every holder appends "TOKEN NODE PID" to one file for as long as it runs, so the order of the lines is the real order of events. It keeps
# the lock while its node has a file named "hold". It ignores SIGTERM, so that only fencing can stop it on a node that has lost quorum.
cat >"$scratch/holder" <<HOLDER
#!/bin/sh
trap '' TERM
record() { echo "\$LOCKSTEP_LOCK_TOKEN \$node \$\$" >>$scratch/activity; }
node=\$1
record
while sleep 0.02 && record && [ -e $scratch/\$node/hold ]; do : >$scratch/\$node/holding; done
HOLDER
cat >"$scratch/contender" <<CONTENDER
#!/bin/sh
while :; do $bin/lockstep --root $scratch/\$1 lock --grace 1h contended -- $scratch/holder \$1 || sleep 0.1; done
CONTENDER
chmod 755 "$scratch"/{agents/fence_slow,holder,contender}

# Reads the activity from standard input. Prints the first violation and fails, or prints the number of grants.
check_activity() {
    awk '$0 == last { next }
        $0 in seen { problem = "overlap: (" $0 ") was still running after (" last ") had started"; exit }
        NF != 3 || $1 <= token { problem = "the token did not grow: (" $0 ") came after (" last ")"; exit }
        { seen[$0]; last = $0; token = $1; grants++ }
        END { print problem ? problem : grants; exit problem != "" }'
}
verify() { grants=$(check_activity <"$scratch/activity") || fail "$step: $grants"; }
has_overlap() { check_activity <"$scratch/activity" | grep -q ^overlap; }

# has_new_grant NODE COUNT: succeeds if a holder on the node has started after the first COUNT lines of activity.
has_new_grant() {
    awk -v node="$1" -v count="$2" 'NR > count && $0 != last && $2 == node { found = 1 } { last = $0 } END { exit !found }' "$scratch/activity"
}

# expect_progress NODE...: waits until each of the nodes has been granted the lock again.
expect_progress() {
    local node count
    verify
    count=$(wc -l <"$scratch/activity")
    for node; do wait_for 60 "$node to get the lock ($step)" has_new_grant "$node" "$count"; done
    verify
}

# hold_on NODE: waits until the node has the lock, and makes it keep the lock.
hold_on() {
    rm -f "$scratch/$1/holding"
    touch "$scratch/$1/hold"
    wait_for 60 "$1 to hold the lock ($step)" test -e "$scratch/$1/holding"
}

disconnect() { ip link set "${bridge}v${1#n}" nomaster; }

# A node that has no power does not even send ICMP errors. Its holders and contenders die with it.
cut_power() {
    local node
    for node; do disconnect "$node"; done
    for node; do power_off "$node"; done
}

boot() {
    local node
    for node; do
        ip link set "${bridge}v${node#n}" master "$bridge"
        start_node "$node"
        clusterctl spawn "$node" : daemon.log "$scratch/contender" "$node"
    done
}

# fail_one_node ROUND: odd rounds are partitions, and even rounds are power losses. In every eight rounds, the lock is held four times by
# the node that fails and twice by another node, and twice it is changing hands.
fail_one_node() {
    local index=$((RANDOM % ${#nodes[@]})) fenced survivors
    local target=${nodes[index]} other=${nodes[index - 1]}
    case $((($1 - 1) / 2 % 4)) in
    0 | 2) hold_on "$target" ;;
    1) sleep "0.$((RANDOM % 3))$((RANDOM % 10))" ;;
    3) hold_on "$other" ;;
    esac
    forget "$scratch/fenced"
    if (($1 % 2)); then disconnect "$target"; else cut_power "$target"; fi
    wait_for 60 "fencing ($step)" test -s "$scratch/fenced"
    rm -f "$scratch"/n?/hold
    fenced=$(head -n 1 "$scratch/fenced")
    mapfile -t survivors < <(printf '%s\n' "${nodes[@]}" | grep -vx "$fenced")
    expect_progress "${survivors[@]}"
    wait_for 60 "$fenced to be offline ($step)" status_says "${survivors[0]}" "OFFLINE: \[ $fenced \]"
    ip link set "${bridge}v${target#n}" master "$bridge"
    boot "$fenced"
    expect_progress "${nodes[@]}"
}

# test_cluster NODE...
test_cluster() {
    nodes=("$@") step="$# nodes, start"
    local node round settings=("totem.token=${TOKEN_TIMEOUT:-500}" totem.token_coefficient=0 quorum.wait_for_all=1)
    for node; do settings+=("$node=10.97.0.${node#n}"); done
    clusterctl check
    rm -rf "$scratch"/n?
    forget "$scratch/activity"
    write_configuration "${settings[@]}" "quorum.two_node=$(($# == 2))" "lockstep.fence_agents=$scratch/agents"
    boot "$@"
    wait_for 60 "all nodes to be online" status_says n1 "Online: \[ $* \]"
    on n1 configure primitive fencing stonith:fence_slow params pcmk_host_list="$*" >/dev/null
    expect_progress "$@"
    for round in $(seq "$rounds"); do
        step="$# nodes, round $round, SEED=$seed"
        fail_one_node "$round"
        ((round % 10 == 0 || round == rounds)) || continue
        step="$step, restart of the whole cluster"
        cut_power "$@"
        set_clocks_back
        boot "$@"
        expect_progress "$@"
    done
    summary+="$grants grants on $# nodes, "
}

summary=""
test_cluster n1 n2 n3
cut_power n1 n2 n3
test_cluster n1 n2

# The checker must notice a token that goes back, and the overlap that results when a fence device only claims to have worked.
if printf '2 n1 100\n1 n2 200\n' | check_activity >/dev/null; then fail "the checker accepted a token that went back"; fi
step="broken fencing"
touch "$scratch/broken-fencing"
hold_on n1
disconnect n1
wait_for 60 "the checker to report the overlap that broken fencing causes" has_overlap
echo "$((2 * rounds)) power losses and partitions, ${summary}no overlap"
