#!/bin/bash
# With default timeouts, a node notices when the other's daemon is killed or its cable is pulled. The times are printed but not checked;
# Benchmarks/messaging/detection measures them. DETECTIONS=N repeats each failure N times.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
count=${DETECTIONS:-1}

make_pair
log=$scratch/n1/daemon.log
start_node n1
start_node n2

rings() { grep -c "installed, members: $1\(,\|\$\)" "$log" || true; }
more_rings() { [ "$(rings "$1")" -gt "$2" ]; }

# time_of COMMAND...: the command takes node 2 away; prints how long node 1 took.
time_of() {
    local before begin
    before=$(rings 1)
    begin=$(date +%s%N)
    "$@"
    until more_rings 1 "$before"; do
        [ $((($(date +%s%N) - begin) / 1000000)) -lt 20000 ] || fail "node 1 notices nothing: $*"
        sleep 0.005
    done
    echo $((($(date +%s%N) - begin) / 1000000))
}

kill_daemon() { kill -9 "$(daemon_of n2)"; }
pull_cable() { ip link set "lst$$v2" down; }

joined=0
await_pair() {
    wait_for 20 "one ring" more_rings "1 2" "$joined"
    joined=$(rings "1 2")
    # Young links are borne with for ten seconds, and yet a node that says nothing any more costs no more than token and consensus.
    sleep 2
}

killed="" pulled=""
for _ in $(seq 1 "$count"); do
    await_pair
    killed="$killed $(time_of kill_daemon)"
    power_off n2
    start_node n2
    await_pair
    pulled="$pulled $(time_of pull_cable)"
    ip link set "lst$$v2" up
done
echo "ms until the new ring: daemon killed$killed; cable pulled$pulled"
