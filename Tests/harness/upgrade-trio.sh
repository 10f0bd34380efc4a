# shellcheck shell=bash disable=SC2154
# For the tests of `cluster upgrade`: resources, client load and checks on the booted nodes alpha, beta and gamma in 10.0.0.0/24. The test
# defines `shell NODE COMMAND`.
nodes=(alpha beta gamma)
output=$scratch/output

# exits STATUS NODE COMMAND
exits() {
    local status=0
    shell "$2" "$3" >"$output" 2>&1 || status=$?
    { echo "$2# $3" && cat "$output"; } >>"${SCREENS:-/dev/null}"
    [ $status = "$1" ] || fail "\"$3\" on $2 exited with status $status instead of $1: $(cat "$output"; shell alpha "lockstep status")"
}

said() { tr -s '[:space:]' ' ' <"$output" | grep -qE -- "$1" || fail "the command did not say \"$1\": $(cat "$output")"; }
shows() { shell alpha "lockstep status" | grep -qE "$1"; }
configuration() { shell alpha "lockstep configure show" | grep -v 'dc-version\|last-lrm-refresh'; }
placement() { shell alpha "lockstep crm_mon -1 --include=none,nodes,resources,attributes,failures,failcounts"; }

# daemons NODE...: prints the PIDs of the nodes' daemons, as the host sees them.
daemons() {
    local node
    for node in "$@"; do pgrep --ns "$(clusterctl init "$node")" --nslist pid -ox lockstepd; done
}

# form_cluster [STATEMENT]: no resource is sticky, and the probe of `flag` fails without its transient attribute.
form_cluster() {
    local node
    for node in "${nodes[@]}"; do
        shell "$node" "install /dev/stdin /usr/sbin/fence_never" <<'END'
#!/bin/sh
case ${*:-$(cat)} in
*metadata*) echo '<resource-agent name="fence_never"><parameters/><actions><action name="reboot"/></actions></resource-agent>' ;;
*action=reboot* | *action=off*) exit 1 ;;
esac
END
    done
    exits 0 beta "$(shell alpha "lockstep cluster init --name trio 2>/dev/null" | sed 's/^ *crm/lockstep/')"
    exits 0 gamma "$(shell alpha "lockstep cluster invite 2>/dev/null" | sed 's/^ *crm/lockstep/')"
    exits 0 alpha "lockstep --force --wait configure load update -" <<END
property stonith-enabled=true
rsc_defaults resource-stickiness=0
op_defaults timeout=90s
primitive fence stonith:fence_never params pcmk_host_list="alpha beta gamma"
primitive address ocf:lockstep:VirtualIP params ip=10.0.0.10 cidr_netmask=24 op monitor interval=30s
primitive server ocf:lockstep:WebServer params address=0.0.0.0 port=8080 docroot=/usr/lib/ocf op monitor interval=30s
group web address server
location web-home web 100: beta
primitive flag ocf:pacemaker:attribute op monitor interval=30s
order flag-after-web web flag
primitive db ocf:lockstep:Stateful op monitor interval=30s role=Promoted op monitor interval=31s role=Unpromoted
clone dbs db meta promotable=true
${1:-}
END
    wait_for 60 "the promotion" shows 'Promoted: '
    exits 0 beta "lockstep node status-attr beta set note 'set by hand'; lockstep crm_resource --wait"
    original=$(configuration)
}

is_restored() {
    diff <(echo "$original") <(configuration) || fail "the configuration was not restored"
    ! shows 'upgrade is unfinished' || fail "the status still reports an unfinished upgrade"
}

# Records the resources, and sends HTTP requests until `stop_load`.
start_load() {
    placed=$(placement)
    clusterctl spawn client : load.log python3 "$top/Tests/integration/programs/http-load.py" 10.0.0.10 8080 "$scratch/requests"
    wait_for 30 "the first request" grep -qx 200 "$scratch/requests"
}

# Fails if a request has failed, or if a resource or an attribute has changed. Sets $requests.
stop_load() {
    [ -n "$(clusterctl pids client)" ] || fail "the client has exited"
    power_off client
    ! grep -v -m 3 '^200$' "$scratch/requests" || fail "requests have failed"
    # shellcheck disable=SC2034
    requests=$(wc -l <"$scratch/requests")
    diff <(echo "$placed") <(placement) || fail "the resources were disturbed"
}
