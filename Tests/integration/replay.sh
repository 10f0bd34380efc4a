#!/bin/bash
# All packets of a node's previous run, from startup to shutdown, are replayed with its address after it restarts. The ring must survive.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need python3

make_pair
forger=$top/Tests/integration/programs/forge-packets.py
rings() { grep -c "Forming a new ring" "$scratch/n1/daemon.log"; }
has_ended() { [ -z "$(processes_of "$scratch/n2")" ]; }

start_node n1
python3 "$forger" listen "${bridge}v2" "$scratch/packets" 4 &
listener=$!
start_node n2
wait_for 20 "both nodes online" both_online n1
on n2 stop-node
wait $listener || fail "no packet was heard"
wait_for 20 "the end of n2" has_ended
start_node n2
wait_for 20 "both nodes online again" both_online n2
before=$(rings)
in_node client python3 "$forger" replay "$scratch/packets" 10.97.0.1 10.97.0.2 3 >"$scratch/sent" || fail "no packet was sent"
on n2 configure property stonith-enabled=false >/dev/null || fail "n2 cannot change the CIB"
[ "$(rings)" = "$before" ] || fail "replayed packets ended the ring"
cat "$scratch/sent"
