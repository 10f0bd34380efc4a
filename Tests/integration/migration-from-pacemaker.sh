#!/bin/bash
# A node-by-node migration: while Debian's Pacemaker runs on n1, Lockstep on n2 neither fences n1 nor starts its resource again.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need unshare nsenter pacemakerd /usr/lib/ocf/resource.d/pacemaker/Dummy
getent passwd hacluster >/dev/null || skip "the user hacluster is missing"

make_pair
recording_fence_agent
printf 'lockstep {\n    fence_agents: %s\n}\n' "$scratch/agents" >>"$scratch/n2/etc/corosync.conf"
start_stack n1
wait_for 40 "Pacemaker on n1" in_stack n1 crmadmin --status n1
start_node n2
wait_for 20 "n2 to notice Pacemaker" status_says n2 "n1 is running Pacemaker"

on n2 configure load update - >/dev/null 2>&1 <<'LINES'
primitive f stonith:fence_record params pcmk_host_list="n1 n2"
primitive d ocf:pacemaker:Dummy
LINES
wait_for 20 "n2 to probe the resource" grep -q 'action-finished.*d_monitor_0' "$scratch/n2/daemon.log"
if on n2 node fence n1 --force >"$scratch/output" 2>&1; then fail "n1 was fenced on request"; fi
grep -q "n1 is running Pacemaker" "$scratch/output" || fail "the refusal gives no reason: $(cat "$scratch/output")"
on n2 --wait configure property stonith-enabled=false >/dev/null 2>&1
[ ! -s "$scratch/fenced" ] || fail "a fence agent was called: $(cat "$scratch/fenced")"
! grep -q 'action-started.*d_start_0' "$scratch/n2/daemon.log" || fail "the resource was started on n2"

# The migration is finished: n1 runs Lockstep too.
power_off n1
cp "$scratch/n2/etc/corosync.conf" "$scratch/n1/etc/corosync.conf"
start_node n1
wait_for 40 "the resource to start" status_says n2 "Dummy\): Started n[12]"
! status_says n2 "running Pacemaker, so" || fail "the status still mentions Pacemaker"
echo "nothing was fenced or started while Pacemaker ran"
