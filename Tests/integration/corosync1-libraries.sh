#!/bin/bash
# Corosync 1.4's libevs and libconfdb work on a pair, and libevs reports the loss of the other node and of its own daemon.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need cc make corosync-quorumtool /usr/include/corosync/{cpg,cmap,cfg}.h

make_pair totem.token=1000 "${messaging_only[@]}"
daemon_options=(--corosync-ipc)
for node in n1 n2; do start_node $node; done

build=$scratch/libraries
make -s -j2 -C "$top/Libraries" BUILD="$build" CFLAGS=-O0 evs confdb
for library in evs confdb; do
    cc -Wall -Wextra -Werror -pthread -I"$build/include" -o "$scratch/$library" "$top/Tests/integration/ais-clients/$library.c" \
        -L"$build/lib" -Wl,-rpath,"$build/lib" -l$library
done

has_pair() { in_node "$1" corosync-quorumtool -s 2>/dev/null | grep -q '^Nodes: *2'; }
for node in n1 n2; do wait_for 20 "the pair to form" has_pair $node; done
for library in evs confdb; do in_node n1 timeout 60 "$scratch/$library" || fail "the test of lib$library failed"; done

in_node n2 timeout 60 "$scratch/evs" echo >"$scratch/echo.txt" &
responder=$!
wait_for 20 "the client on n2 to listen" grep -q listening "$scratch/echo.txt"
in_node n1 timeout 60 "$scratch/evs" pair >"$scratch/pair.txt" &
sender=$!
wait $responder || fail "the client on n2 failed"
wait_for 20 "the answer from n2" grep -q answered "$scratch/pair.txt"
power_off n2
wait_for 20 "libevs to report the loss of n2" grep -q alone "$scratch/pair.txt"
kill -KILL "$(daemon_of n1)"
wait $sender || fail "the client on n1 failed"
