#!/bin/bash
# "lockstep lock", "lockstep ais" and their HTTP counterparts work on a pair, and a command is stopped when its lock is lost.
# shellcheck source-path=SCRIPTDIR source=library.sh disable=SC2016
. "$(dirname "$0")/library.sh"
need curl
cd "$scratch"

no_op_fence_agent
write_configuration n1=127.65.36.1 n2=127.65.36.2 totem.token=1000
set_daemon_options "n1 n2" "fence_agents: $scratch/fence" "group: nogroup"
printf 'uidgid {\n    uid: daemon\n}\n' >>n1/etc/corosync.conf
start_pair
on n1 configure primitive f stonith:fence_known params pcmk_host_list="n1 n2" &>/dev/null

# expect STATUS PATTERN COMMAND...: the command must have that exit status, and its output must match unless PATTERN is empty.
expect() {
    local status=0 output
    output=$("${@:3}" 2>&1) || status=$?
    [[ $status = "$1" && $output =~ $2 ]] || fail "${*:3}: expected status $1 and /$2/, got $status and: $output"
}
# background NODE ARGUMENT...: starts lockstep itself, not a subshell, so that $! is its PID.
background() { "$bin/lockstep" --root "$scratch/$1" "${@:2}" & }
curl=(curl -sN -m 20 -w '%{http_code}' --unix-socket "$scratch/n1/run/lockstep.sock")
url=http://localhost/v1/ais
waiters_are() { [ "$(on n1 lock --show "$1" | grep -c ^waiting)" = "$2" ]; }
is_gone() { ! kill -0 "$(cat "$1")"; }
# A command with a descendant that has left its session. Both record their PIDs.
family='setsid sh -c "echo \$\$ >$0.child; exec sleep 60" & echo $$ >$0.parent; trap "echo stopped >$0.term; exit" TERM; wait'
start_family() {
    background "$1" lock "$2" -- sh -c "$family" "$2" 2>"$2.log"
    holder=$!
    wait_for 10 "the command under lock $2" test -s "$2.child" -a -s "$2.parent"
}
expect_stopped() { for member in parent child; do expect 0 '' is_gone "$1.$member"; done; }

echo "== exit status, environment and options"
expect 7 '^job [0-9]+$' on n1 lock job -c 'echo $LOCKSTEP_LOCK_NAME $LOCKSTEP_LOCK_TOKEN; exit 7'
expect 69 'cannot run /nonexistent' on n1 lock job /nonexistent
expect 0 '' on n1 lock -s job -- "$bin/lockstep" --root n2 lock -sn job true
expect 1 'free' on n2 lock --show job

echo "== requests are served in order, with growing tokens"
background n2 lock --watch fair >watch.txt 2>/dev/null
wait_for 10 "the watcher" grep -q free watch.txt
start_family n1 fair
expect 1 '^$' on n2 lock -n fair true
expect 9 '^$' on n2 lock --timeout 0.1 -E 9 fair true
waiters=()
for turn in 1 2 3; do
    background n$((turn % 2 + 1)) lock fair -c "echo $turn \$LOCKSTEP_LOCK_TOKEN >>turns"
    waiters+=($!)
    wait_for 10 "waiter $turn" waiters_are fair $turn
done
expect 0 "fair:.*held +exclusive +n1 +$holder .*waiting" on n2 ais locks

echo "== the command and its descendants stop before the lock of a killed holder passes on"
kill -KILL $holder
wait "${waiters[@]}"
expect_stopped fair
expect 0 '^1 [0-9]+.2 [0-9]+.3 [0-9]+$' sort -k2n turns
expect 0 '' sort -cu -k2n turns
wait_for 10 "the watcher to report all holders" awk '/^held by n[12] / { count++ } END { exit count != 4 }' watch.txt

echo "== a short job runs once per period"
for node in n1 n2 n1; do on $node lock --once-per 10000d cron -c 'echo ran >>cron.txt'; done
expect 0 '^ran$' cat cron.txt

echo "== checkpoint sections"
expect 0 'Services: +available' on n1 ais
for list in queues channels components; do expect 0 "^No $list" on n1 ais $list; done
expect 105 'section a of checkpoint c does not exist' on n1 ais get c a
on n1 ais put --if-absent c a 1
expect 103 'already exists' on n2 ais put --if-absent c a 2
expect 103 'expected value' on n2 ais put --if-equal 0 c a 2
on n2 ais put --if-equal 1 c a 2
expect 0 '^2$' on n1 ais get c a
head -c 300000 /dev/urandom >data
on n1 ais put c %00%FF <data
on n2 ais get c %00%ff | cmp - data
expect 0 '%00%FF +300000 .*a +1 ' on n2 ais sections c
expect 0 '"name":"c","sections":2' on n2 ais checkpoints --output-as json

echo "== the same over HTTP"
expect 0 '"available":true.*200$' "${curl[@]}" $url/status
expect 0 '^200$' "${curl[@]}" -o copy $url/checkpoints/c/sections/%00%FF
cmp copy data
expect 0 '"conflict".*409$' "${curl[@]}" -X PUT -d 3 "$url/checkpoints/c/sections/a?if-equal=1"
expect 0 '200$' "${curl[@]}" -T data "$url/checkpoints/c/sections/a?if-equal=2"
on n2 ais get c a | cmp - data
on n2 ais delete c a
expect 0 '404$' "${curl[@]}" $url/checkpoints/c/sections/a
on n2 ais unlink c
expect 0 '404$' "${curl[@]}" $url/checkpoints/c
"${curl[@]}" -X POST $url/locks/web >web.txt &
client=$!
wait_for 10 "the lock over HTTP" grep -q '"state":"granted","token":' web.txt
expect 0 "held +exclusive +n1 +$client " on n2 lock --show web
expect 0 '409$' "${curl[@]}" -X POST "$url/locks/web?wait=0"
kill $client
expect 0 '' on n2 lock -w 10 web true

if [ "$(id -u)" = 0 ]; then
    echo "== access"
    chmod 755 n1 n1/run
    as() { setpriv --reuid "$1" --regid nogroup --clear-groups "${@:2}"; }
    expect 0 '200$' as bin "${curl[@]}" http://localhost/v1/status
    expect 0 'uidgid.*403$' as bin "${curl[@]}" $url/locks
    expect 0 '200$' as daemon "${curl[@]}" $url/locks
fi

echo "== a shutdown revokes the node's locks"
start_family n1 revoked
"${curl[@]}" -X POST $url/locks/web2 >web2.txt &
client=$!
wait_for 10 "the lock over HTTP" grep -q granted web2.txt
kill -TERM "$(daemon_of n1)"
status=0 && wait $holder || status=$?
expect 0 'lock revoked was lost because this node is shutting down' cat revoked.log
expect 0 '' test $status = 75 -a -s revoked.term
expect_stopped revoked
wait_for 10 "the revocation over HTTP" grep -q revoked web2.txt
expect 1 '' on n2 lock -n web2 true
kill $client
wait_for 20 "n1 to stop" is_stopped n1
expect 0 '' on n2 lock -w 10 web2 true
expect 102 'lockstepd is not running' on n1 lock job true

echo "== the command is killed when the daemon dies"
start_family n2 crashed
kill -KILL "$(daemon_of n2)"
status=0 && wait $holder || status=$?
expect 0 '' test $status = 75
expect_stopped crashed
wait_for 10 "the watcher to report the loss" grep -q '^unknown' watch.txt
