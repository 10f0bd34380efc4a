#!/bin/bash
# Three nodes without a fence device: an isolated node is reset by its watchdog before its resource starts elsewhere. The watchdogs are files,
# and a shell loop per node stands in for the hardware.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

make_namespaces n1 n2 n3
write_configuration n1=10.97.0.1 n2=10.97.0.2 n3=10.97.0.3

# hardware NODE: resets it when its device was not written to for two seconds, unless the last letter disarmed it.
hardware() {
    local device=$scratch/$1/watchdog size=0 last=0 silence=0
    while sleep 0.1 && [ -e "$device" ]; do
        size=$(stat -c %s "$device")
        if [ "$size" = "$last" ] && [ "$size" -gt 0 ]; then silence=$((silence + 1)); else silence=0; fi
        last=$size
        [ "$silence" -ge 20 ] || continue
        [ "$(tail -c 1 "$device")" != V ] || return 0
        power_off "$1"
        echo reset >"$scratch/$1/reset"
        return 0
    done
}

for node in n1 n2 n3; do
    sed -i '/two_node/d' "$scratch/$node/etc/corosync.conf"
    : >"$scratch/$node/watchdog"
    cat >>"$scratch/$node/etc/corosync.conf" <<CONF
resources {
    watchdog_device: $scratch/$node/watchdog
    watchdog_timeout: 2
    watchdog_fencing: yes
}
CONF
    start_node $node
    hardware $node &
done
wait_for 20 "all nodes online" all_online
if on n1 configure property stonith-watchdog-timeout=3s 2>"$scratch/refusal"; then fail "an unsafe timeout was accepted"; fi
grep -q "The minimum is 4s" "$scratch/refusal" || fail "the refusal does not name the minimum: $(cat "$scratch/refusal")"
on n1 configure load update - >/dev/null 2>"$scratch/warnings" <<'LINES'
property stonith-watchdog-timeout=5s
primitive d ocf:lockstep:Dummy
location home d 100: n3
LINES
if grep "no fence device" "$scratch/warnings"; then fail "the load warns that nothing will be started"; fi
wait_for 10 "d on n3" runs_on n1 d n3

ip link set "${bridge}v3" nomaster
elsewhere() { runs_on n1 d n1 || runs_on n1 d n2; }
wait_for 30 "d on another node" elsewhere
[ -e "$scratch/n3/reset" ] || fail "d started elsewhere before n3 was reset"
for node in n1 n2; do [ ! -e "$scratch/$node/reset" ] || fail "$node was reset and has quorum"; done
grep -q 'quorum lost: no longer pinging the watchdog' "$scratch/n3/daemon.log" || fail "n3 was reset for another reason"

# Who is left has no majority when another one goes: it resets itself as well. One that ends in good order is not reset.
on n2 stop-node
wait_for 10 "the last letter of n2" grep -q V "$scratch/n2/watchdog"
wait_for 10 "the end of n2's marker" test ! -e "$scratch/n2/run/watchdog-armed"
[ -e "$scratch/n3/run/watchdog-armed" ] || fail "a new daemon on n3 would not know that the watchdog is armed"
wait_for 10 "the reset of n1" test -e "$scratch/n1/reset"
sleep 2.5
[ ! -e "$scratch/n2/reset" ] || fail "n2 ended in good order and was reset"
echo "the node that was cut off was reset before its service started elsewhere"
