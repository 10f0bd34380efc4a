#!/bin/bash
# Runs every command of docs/how-to/cluster-lifecycle.md in order on three container nodes. A resource must keep running throughout.
# HTML comments in that page specify what happens between the commands.
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need /usr/lib/ocf/resource.d/heartbeat/Dummy

runs() { typed "$1" "crm_mon -1" | grep -q 'srv.*Started'; }
state=/run/resource-agents/Dummy-srv.state
# The agent keeps this file while the resource runs. A restart would recreate it with a new timestamp.
mark() {
    local name
    home=""
    for name in alpha beta; do
        if is_on "$name" && typed "$name" "touch -c -d 2001-01-01 $state; test -e $state"; then home=$name; fi
    done
    [ -n "$home" ] || fail "the service runs nowhere"
}
untouched() { [ -z "$home" ] || typed "$home" "test \$(date -r $state +%Y) = 2001" || fail "the service was touched by: $1"; }

add_service() {
    typed alpha "crm configure property stonith-enabled=false; crm configure primitive srv ocf:heartbeat:Dummy op monitor interval=10s
        crm configure location home srv 100: alpha" >"$scratch/output" 2>&1 || fail "the service: $(cat "$scratch/output")"
    wait_for 20 "the service" runs alpha
    mark
}

# Carries out an event that an HTML comment in the page specifies.
happens() {
    case $1 in
    service)
        wait_for 20 "the pair" online alpha "alpha beta"
        add_service
        ;;
    "power off "*)
        machine_off "${1##* }"
        home=""
        ;;
    "both online")
        wait_for 20 "both nodes" online alpha "alpha beta"
        wait_for 20 "the service" runs alpha
        ;;
    "service runs") wait_for 20 "the service on one of two" runs alpha ;;
    "ten seconds") sleep 11 ;; # The page tells the reader to wait.
    *) common_event "$1" ;;
    esac
}

run_step() {
    [ -z "${home:-}" ] || ! runs alpha 2>/dev/null || mark
    type_command "$@"
    [ -z "${home:-}" ] || untouched "$1# $2"
}

follow_guide docs/how-to/cluster-lifecycle.md
runs alpha || fail "in the end the service does not run"
echo "$count commands of docs/how-to/cluster-lifecycle.md typed; the service ran through them"
