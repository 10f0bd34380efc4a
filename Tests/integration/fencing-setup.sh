#!/bin/bash
# One command sets up fencing for a new pair. Each node queries the other's fence device, and power-cycling a node verifies it. A device that
# controls the wrong node is detected.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

make_pair
mkdir "$scratch/agents" "$scratch/power"

# Each node's BMC, by address: 10.0.9.1 powers n1. The host at 10.0.9.9 is not in the cluster.
cat >"$scratch/agents/fence_board" <<AGENT
#!/bin/bash
power=$scratch/power
AGENT
cat >>"$scratch/agents/fence_board" <<'AGENT'
if [ "$1" = -o ]; then
    cat <<XML
<resource-agent name="fence_board" shortdesc="Boards of a test"><parameters>
<parameter name="ip" required="1"><content type="string"/><shortdesc lang="en">Address of the board</shortdesc></parameter>
<parameter name="username"><content type="string"/></parameter><parameter name="password"><content type="string"/></parameter>
<parameter name="plug"><content type="string"/></parameter><parameter name="port_as_ip"><content type="boolean"/></parameter>
</parameters><actions><action name="on"/><action name="off"/><action name="reboot"/><action name="status"/><action name="monitor"/></actions>
</resource-agent>
XML
    exit 0
fi
while IFS= read -r line; do case $line in action=* | ip=* | password=*) declare "${line%%=*}=${line#*=}" ;; esac; done
complain() {
    printf "2026-01-01 00:00:00,000 ERROR: %s\n\n2026-01-01 00:00:00,001 ERROR: Please use '-h' for usage\n" "$1" >&2
    exit 1
}
[ "$password" = swordfish ] || complain "Unable to connect/login to fencing device"
case $ip in 10.0.9.[129]) ;; *) complain "No route to $ip" ;; esac
case $action in
    monitor | status) ;;
    *)
        touch "$power/$ip"
        while [ -e "$power/$ip" ]; do sleep 0.05; done
        ;;
esac
AGENT
chmod 755 "$scratch/agents/fence_board"
# The power supply: a node that is powered off starts again, with its daemon.
supply() {
    while sleep 0.05; do
        for node in 1 2; do
            [ -e "$scratch/power/10.0.9.$node" ] || continue
            power_off n$node
            rm "$scratch/power/10.0.9.$node"
            start_node n$node
        done
        rm -f "$scratch/power/10.0.9.9"
    done
}
set_daemon_options "n1 n2" "fence_agents: $scratch/agents"
for node in n1 n2; do start_node $node; done
supply &
supply=$!
trap 'kill $supply 2>/dev/null; clean_up' EXIT
wait_for 20 "both nodes online" both_online n1

# says WORDS COMMAND...: the command says these words, whatever comes of it.
says() {
    local words=$1
    shift
    "$@" >"$scratch/said" 2>&1 </dev/null || true
    tr -s ' \n' ' ' <"$scratch/said" | grep -qF -- "$words" || fail "'$*' does not say \"$words\": $(cat "$scratch/said")"
}
on n1 configure primitive d ocf:lockstep:Dummy 2>/dev/null
says "Resources cannot be started or stopped because no fence device is configured" on n1 status
says "missing parameters for fence_board: n2:ip" on n1 fencing setup fence_board username=admin password=x n1:ip=10.0.9.1
says "could not query the fence device of n1: Unable to connect/login to fencing device" \
    on n1 fencing setup fence_board password=x n1:ip=10.0.9.1 n2:ip=10.0.9.2
on n1 configure show | grep -q fence- && fail "a device that does not answer was written"
on n1 fencing setup fence_board username=admin password=- n1:ip=10.0.9.1 n2:ip=10.0.9.2 <<<swordfish 2>"$scratch/said" ||
    fail "setup: $(cat "$scratch/said")"
on n2 configure show | grep -q swordfish && fail "the password is in the configuration"
started() { runs_on n1 fence-n1 'n[12]' && runs_on n1 fence-n2 'n[12]' && runs_on n1 d 'n[12]'; }
wait_for 20 "the devices and the service" started
says "n1: fence-n1 is reachable from n2 n2: fence-n2 is reachable from n1" on n1 fencing test
says "has not been tested" on n1 status

on n1 resource move d n2 --wait 2>/dev/null
on n1 fencing test --for-real n2 --yes --return 20 2>"$scratch/said" || fail "the proof: $(cat "$scratch/said")"
on n1 history outages d | grep -q 'lost' && fail "d was not moved before its node was fenced: $(on n1 history outages)"
on n1 history outages | grep -q 'fence-n' && fail "fence devices are listed as outages: $(on n1 history outages)"
wait_for 20 "d to return to n2, whose standby has ended" runs_on n1 d n2
on n2 fencing test --for-real n1 --yes --return 20 2>"$scratch/said" || fail "the other proof: $(cat "$scratch/said")"
[ "$(on n2 fencing status 2>/dev/null | grep -c 'tested successfully on')" = 2 ] || fail "fencing was not tested for both nodes: $(on n2 fencing status)"
on n2 status | grep -q Attention && fail "something is still to be done: $(on n2 status)"

# The administrator gives n1's device the address of another host.
on n1 resource param fence-n1 set ip 10.0.9.9 2>/dev/null
says "but the devices have changed since" on n2 fencing status
wait_for 20 "the changed device" started
says "but n1 kept running" on n2 fencing test --for-real n1 --yes --return 2
echo "two devices by one command, both nodes powered off and on, and a wrong address detected"
