#!/bin/bash
# A pair with RESOURCES (5000) resources survives the loss and the return of each node.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
count=${RESOURCES:-5000}

write_configuration n1=127.65.42.1 n2=127.65.42.2
recording_fence_agent
mkdir -p "$scratch/ocf/resource.d/test" "$scratch/running"/n{1,2}
cat >"$scratch/ocf/resource.d/test/tiny" <<AGENT
#!/bin/sh
file=$scratch/running/\$OCF_RESKEY_CRM_meta_on_node/\$OCF_RESOURCE_INSTANCE
case \$1 in
start) : >"\$file" ;;
stop) rm -f "\$file" ;;
monitor) [ -f "\$file" ] || exit 7 ;;
meta-data) echo '<resource-agent name="tiny"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
esac
AGENT
chmod 755 "$scratch/ocf/resource.d/test/tiny"
set_daemon_options "n1 n2" "fence_agents: $scratch/agents" "ocf_root: $scratch/ocf"
start_pair
{
    echo 'primitive f stonith:fence_record params pcmk_host_list="n1 n2"'
    echo 'rsc_defaults resource-stickiness=100'
    seq -f 'primitive r%.0f ocf:test:tiny op monitor interval=10min timeout=120s' "$count"
} | OCF_ROOT=$scratch/ocf on n1 configure load update - >/dev/null

# Each resource runs exactly once, and the cluster is idle.
all_run() {
    sleep 0.5
    [ "$(find "$scratch/running" -type f | wc -l) $(find "$scratch/running" -type f -printf '%f\n' | sort -u | wc -l)" = "$count $count" ] &&
        curl -s --unix-socket "$scratch/$1/run/lockstep.sock" http://localhost/v1/status | grep -q '"state":"idle"'
}
wait_for 600 "all resources to start" all_run n1

for lost in n1 n2; do
    survivor=n$((3 - ${lost#n}))
    power_off $lost
    find "$scratch/running/$lost" -type f -delete
    wait_for 600 "all resources on $survivor" all_run $survivor
    start_node $lost
    wait_for 600 "$lost to come back" both_online $survivor
    wait_for 600 "the probes on $lost" all_run $survivor
done
[ "$(tr '\n' ' ' <"$scratch/fenced")" = "reboot n1 reboot n2 " ] || fail "expected one fencing of each node: $(cat "$scratch/fenced")"
! grep -E 'treated as failed|cannot send|over the limit' "$scratch"/n?/daemon.log || fail "a message or a member was lost"
echo "$count resources survived the loss and return of each node"
