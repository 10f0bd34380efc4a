#!/bin/bash
# Real builds with different protocol versions. A pair is upgraded node by node to a build that also speaks a next version, without
# restarting its resource; a build with no version in common is turned away while the other node keeps working.
#
# The other builds are made from a copy of these sources, in which the next version has another message format.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need swift curl /usr/lib/ocf/resource.d/pacemaker/Dummy

# shellcheck source-path=SCRIPTDIR source=../harness/daemon-variant.sh
. "$top/Tests/harness/daemon-variant.sh"
next=$((current + 1))
build_variant next "$current" $next
build_variant incompatible $next $next

speaks() { curl -s --unix-socket "$scratch/$1/run/lockstep.sock" http://localhost/v1/status | grep -q "\"protocol\":$2,"; }
stop_node() {
    kill "$(daemon_of "$1")"
    wait_for 30 "$1 to stop" is_stopped "$1"
}

write_configuration n1=127.65.43.1 n2=127.65.43.2
recording_fence_agent
set_daemon_options "n1 n2" "fence_agents: $scratch/agents"
start_pair
on n1 configure load update - >/dev/null 2>&1 <<LINES
primitive f stonith:fence_record params pcmk_host_list="n1 n2"
primitive d ocf:pacemaker:Dummy params state=$scratch/state-on-n1 op monitor interval=1s
location only d resource-discovery=never -inf: n2
LINES
wait_for 20 "the resource on n1" runs_on n1 d n1

for step in "n2 $current" "n1 $next"; do
    read -r node version <<<"$step"
    on n1 --wait maintenance on >/dev/null 2>&1
    stop_node "$node"
    bin=$scratch/next start_node "$node"
    wait_for 30 "$node to rejoin with protocol version $version" speaks "$node" "$version"
    on "$node" --wait maintenance off >/dev/null 2>&1
    wait_for 20 "both nodes online" both_online n1
    speaks n1 "$version" || fail "n1 does not use protocol version $version"
done
[ "$(grep -c 'action-started.*d_st\(art\|op\)_0' "$scratch/n1/daemon.log")" = 1 ] || fail "the resource was restarted"

# Back to the current build on n1, which the incompatible build cannot talk to.
on n1 --wait maintenance on >/dev/null 2>&1
stop_node n1
start_node n1
wait_for 30 "n1 to rejoin with protocol version $current" speaks n1 "$current"
on n1 --wait maintenance off >/dev/null 2>&1
stop_node n2
bin=$scratch/incompatible start_node n2
refusal="n2 cannot join the cluster: .* supports protocol version $next, but the other nodes need version.* $current"
wait_for 30 "n1 to turn n2 away" status_says n1 "$refusal"
wait_for 30 "n2's daemon to exit" is_stopped n2
grep -q "$refusal" "$scratch/n2/daemon.log" || fail "n2's log gives no reason"
rm "$scratch/state-on-n1"
wait_for 30 "n1 to recover the resource" test -e "$scratch/state-on-n1"
[ ! -s "$scratch/fenced" ] || fail "a node was fenced: $(cat "$scratch/fenced")"
echo "upgraded from protocol version $current to $next without a restart; an incompatible build was turned away"
