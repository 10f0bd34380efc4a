#!/bin/bash
# Runs every command of docs/how-to/cluster-lifecycle.md in order on three container nodes. A resource must keep running throughout.
# HTML comments in that page specify what happens between the commands.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need ip unshare nsenter /usr/lib/ocf/resource.d/heartbeat/Dummy

# The nodes see the host's files with Lockstep on top, and without the host's own cluster configuration.
make_layer

subnets=10.0.0 make_namespaces alpha beta gamma
is_on() { clusterctl init "$1" >/dev/null; }
# machine_on NAME: boots the node from its existing disk, without starting a daemon.
machine_on() {
    clusterctl boot-overlay "$1" "$layer"
    # As under systemd, removing the primary address must not remove the secondary ones.
    in_node "$1" sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries'
}
machine_off() { clusterctl power-off "$1"; }

online() { typed "$1" "crm_mon -1" | grep -q "Online: \[ $2 \]"; }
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
    "new disk for "*) rm -rf "${scratch:?}/${1##* }" ;;
    "both online")
        wait_for 20 "both nodes" online alpha "alpha beta"
        wait_for 20 "the service" runs alpha
        ;;
    "service runs") wait_for 20 "the service on one of two" runs alpha ;;
    "ten seconds") sleep 11 ;; # The page tells the reader to wait.
    *) fail "the page mentions '$1', which this test cannot do" ;;
    esac
}

count=0 block="" text="" token=""
while IFS= read -r line; do
    case $line in
    '```text') block=told ;;
    '```') if [ -z "$block" ]; then block=typed; else block=""; fi ;;
    '<!-- '*' -->')
        text=${line#<!-- }
        IFS=';' read -ra events <<<"${text% -->}"
        for event in "${events[@]}"; do happens "${event# }"; done
        ;;
    *'# '*)
        [ "$block" = typed ] || continue
        name=${line%%#*} command=${line#*# }
        is_on "$name" || machine_on "$name"
        # Use the join token that was printed last.
        case $command in *"cluster join "*) command="crm cluster join $token" ;; esac
        [ -n "${home:-}" ] || ! runs alpha 2>/dev/null || mark
        typed "$name" "$command" >"$scratch/output" 2>"$scratch/said" </dev/null ||
            fail "$name# $command: status $?: $(cat "$scratch/output" "$scratch/said")"
        ! grep -q "cluster join" "$scratch/output" || token=$(sed -n 's/.*cluster join //p' "$scratch/output")
        count=$((count + 1))
        [ -z "${home:-}" ] || untouched "$line"
        ;;
    esac
done <"$top/docs/how-to/cluster-lifecycle.md"
runs alpha || fail "in the end the service does not run"
echo "$count commands of docs/how-to/cluster-lifecycle.md typed; the service ran through them"
