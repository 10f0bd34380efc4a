#!/bin/bash
# SIGHUP, SIGINT or SIGTERM during `crm resource restart` leaves no resource stopped, and the command still dies from the signal.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need python3 /usr/lib/ocf/resource.d/pacemaker/Dummy

make_pair
start_pair

# Each operation takes two seconds: long enough to lose patience.
on n1 configure property stonith-enabled=false
on n1 configure primitive slow ocf:pacemaker:Dummy params op_sleep=2
wait_for 20 "slow to start" sh -c "'$bin/lockstep' --root '$scratch/n1' resource locate slow | grep -q 'running on'"
role() { [ "$(on n1 resource meta slow show target-role)" = "$1" ]; }
for signal in HUP TERM; do
    "$bin/lockstep" --root "$scratch/n1" resource restart slow 2>"$scratch/errors" &
    pid=$!
    wait_for 5 "the restart to stop it" role Stopped
    kill -$signal $pid
    status=0
    wait $pid || status=$?
    [ $status -gt 128 ] || fail "SIG$signal gave the exit status $status: $(cat "$scratch/errors")"
    grep -q 'slow was set to start again' "$scratch/errors" || fail "SIG$signal was not reported: $(cat "$scratch/errors")"
    role Started || fail "after SIG$signal the target role is $(on n1 resource meta slow show target-role)"
    wait_for 20 "slow to start again" sh -c "'$bin/lockstep' --root '$scratch/n1' resource locate slow | grep -q 'running on'"
done

# A terminal that is closed: besides the signal, whatever is written to it fails from then on.
python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$bin/lockstep" --root "$scratch/n1" resource restart slow \
    </dev/null >/dev/null 2>&1 &
terminal=$!
wait_for 5 "the restart to stop it" role Stopped
kill -KILL $terminal
wait_for 5 "slow to be wanted started after its terminal was closed" role Started
wait_for 20 "slow to start again" sh -c "'$bin/lockstep' --root '$scratch/n1' resource locate slow | grep -q 'running on'"
echo "two signals and a closed terminal left nothing stopped"
