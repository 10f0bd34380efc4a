#!/bin/bash
# The counter example loses no acknowledged increment when its process crashes, when it fails over, or when the active node is
# killed and fenced. A client increments the counter all the time.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need cc make

example=$top/examples/counter
write_configuration n1=127.43.0.1 n2=127.43.0.2 totem.token=1000
start_node n1
start_node n2
build=$scratch/libraries
make -s -j2 -C "$top/Libraries" BUILD="$build" CFLAGS=-O0 amf ckpt
cc -Wall -Werror -pthread -I"$build/include" -o "$scratch/counter" "$example/counter.c" \
    -L"$build/lib" -Wl,-rpath,"$build/lib" -lSaAmf -lSaCkpt
wait_for 20 "both nodes to be online" both_online n1
sed "s|/tmp/counter|$scratch|; s/ pcmk_delay_base=2s//" "$example/fencing.crm" | on n1 configure load update -
sed "s|/tmp/counter|$scratch|" "$example/amf.conf" | on n1 amf load - 2>"$scratch/warnings"
[ ! -s "$scratch/warnings" ] || fail "loading amf.conf printed: $(cat "$scratch/warnings")"

# The client runs as a node of its own, so that the cleanup stops it.
answers=$scratch/client/answers
mkdir "$scratch/client"
clusterctl spawn client : answers bash -c "while '$example/increment'; do sleep 0.01; done"

# served_by NODE: waits for five more increments from the node.
served_by() {
    local before
    before=$(wc -l <"$answers")
    has_answers() { [ "$(tail -n "+$((before + 1))" "$answers" | grep -c " 127.43.0.$1\$")" -ge 5 ]; }
    wait_for 20 "increments on $1" has_answers "${1#n}"
}
counter_on() { pgrep -f "^$scratch/counter 127.43.0.${1#n} "; }
is_replaced() { [ "$(counter_on "$1" || echo "$2")" != "$2" ]; }
crash() {
    local process
    process=$(counter_on "$1")
    kill -KILL "$process"
    wait_for 20 "the counter on $1 to restart" is_replaced "$1" "$process"
}
has_roles() { status_says "$1" "Promoted: \[ $1 \] \* Unpromoted: \[ $2 \]"; }

served_by n1
crash n1
served_by n1
[ "$(cat "$scratch/n2/var/log/amf-counter-pair-server.out")" = standby ] || fail "the first crash caused a failover"
status_says n1 "its process exited" || fail "the status does not say why the component failed"

# The second crash escalates to a failover, and the counter does not move back when n1 has recovered.
crash n1
served_by n2
wait_for 20 "n1 to become the standby" has_roles n2 n1
served_by n2

# Only fencing stops the counter process, which is frozen and so cannot notice that its daemon has died.
frozen=$(counter_on n2)
kill -STOP "$frozen"
kill -KILL "$(daemon_of n2)"
served_by n1
! counter_on n2 || fail "n1 became active before n2 was fenced"

power_off client
awk '$1 <= last { print "value " $1 " came after " last; exit 1 } { last = $1 }' "$answers" || fail "an increment was lost"
on n1 resource stop amf-counter-pair-server-clone --wait --force >/dev/null 2>&1
! counter_on n1 || fail "the counter is still running after it was stopped"
echo "$(wc -l <"$answers") increments, none lost in a restart, a failover and the loss of the active node"
