#!/bin/bash
# `crm fencing setup witness` and `crm fencing remove witness` work while a resource keeps running, and a failed setup changes nothing.
# So does replacing a node. The watchdogs are regular files below the nodes' root directories.
# shellcheck source-path=SCRIPTDIR source=library.sh disable=SC2016
. "$(dirname "$0")/library.sh"
need /usr/lib/ocf/resource.d/heartbeat/Dummy
make_pair
third=10.97.0.100
mkdir -p "$scratch"/{path,witness,shared} "$scratch"/n{1,2}/{dev,sys/class/watchdog/watchdog0}
touch "$scratch"/n{1,2}/dev/watchdog
attributes=$scratch/n2/sys/class/watchdog/watchdog0
mkdir "$scratch/n2/proc"
echo "flags : fpu hypervisor" >"$scratch/n2/proc/cpuinfo"
echo "Software Watchdog" >"$scratch/n1/sys/class/watchdog/watchdog0/identity"

# Only the third host accepts a login. If the file `garble` exists, it receives another key.
cat >"$scratch/path/ssh" <<SSH
#!/bin/bash
[ "\${*: -2:1}" = root@$third ] || exit 255
[ ! -e $scratch/garble ] || exec < <(tr 0-9a-f 1-9a-f0)
exec sh -c "\${*: -1}"
SSH
printf '#!/bin/sh\n' >"$scratch/path/systemctl"
chmod 755 "$scratch"/path/*
export PATH=$scratch/path:$bin:$PATH LOCKSTEP_WITNESS_STATE=$scratch/witness
clusterctl spawn client : witness.log "$bin/lockstep-witness" serve --state "$scratch/witness"
start_pair
on n1 configure property stonith-enabled=false
on n1 configure primitive d ocf:heartbeat:Dummy params state="$scratch/d.state" op monitor interval=1h 2>/dev/null
on n1 --wait configure location home d 100: n2
wait_for 20 "the resource to start" runs_on n1 d n2
# A restart of the resource would recreate this file with a new timestamp.
touch -d 2001-01-01 "$scratch/d.state"

files() { find "$scratch"/n[12]/etc -type f | sort | xargs md5sum && lockstep-witness list && ls "$scratch/shared"; }
node=n1
# says STATUS PATTERN COMMAND...: on $node, the command exits with 0 (ok) or not (error), and prints the pattern.
says() {
    local status=ok
    on "$node" "${@:3}" >"$scratch/output" 2>&1 </dev/null || status=error
    cat "$scratch/output" >>"${SCREENS:-/dev/null}"
    if [ $status != "$1" ] || ! tr -s '[:space:]' ' ' <"$scratch/output" | grep -qE "$2"; then
        fail "${*:3}: expected $1 and '$2', got $status: $(cat "$scratch/output")"
    fi
}
before=$(files) unregistered=$(lockstep-witness list)
refuses() {
    says error "$1" fencing setup witness "${@:2}"
    [ "$(files)" = "$before" ] || fail "files were changed despite: $1"
}

refuses "n2 is a virtual machine.*check acknowledge paused-vm" $third
on n1 check acknowledge paused-vm
refuses "is the cluster node n2" 10.97.0.2
refuses "could not log in to 10.97.0.9.*lockstep-witness add" 10.97.0.9
refuses "n2: cannot reach the witness $third port 9" $third --port 9
touch "$scratch/garble"
refuses "cannot reach the witness.*key" $third
rm "$scratch/garble"
echo 1 >"$attributes/nowayout"
refuses "n2: the watchdog /dev/watchdog cannot be disarmed" $third
[ ! -s "$scratch/n2/dev/watchdog" ] || fail "a watchdog with nowayout was opened"
# ipmi_watchdog has only its module's parameters.
rm -r "$attributes"
mkdir -p "$scratch/n2/sys/module/ipmi_watchdog/parameters"
echo Y >"$scratch/n2/sys/module/ipmi_watchdog/parameters/nowayout"
refuses "n2: the watchdog /dev/watchdog cannot be disarmed" $third
mkdir "$attributes"
echo 0 >"$attributes/nowayout"

says error "lockstep-witness add" fencing setup witness $third --manual
sh -c "$(grep '^echo ' "$scratch/output")" >/dev/null
says ok "softdog.*pause of about 2.5 s.*within 7.4 s" fencing setup witness $third --manual
grep -q "modprobe softdog" "$scratch/n1/etc/systemd/system/lockstepd.service.d/softdog.conf" || fail "softdog is not loaded at boot"
configured=$(files)
says ok "both nodes use the witness" fencing setup witness $third
[ "$(files)" = "$configured" ] || fail "repeating the setup changed files"
! grep -rqF "$(cat "$scratch/n1/etc/witness.key")" "$scratch"/n[12]/{daemon.log,var} || fail "the key was logged"
says ok "n2: reaches the witness" fencing test
says ok "Witness: $third.*fenced by its own watchdog" fencing status
says ok "If n2 fails, all resources survive.*isolated, and all resources survive.*witness and n1 both fail, all resources would stop" check survive
says ok '"link": ?0, ?"survives": ?true, ?"ends": ?\[\{"nodes": ?\["n2"\]' check survive --output-as json

clusterctl kill client
wait_for 15 "a warning" status_says n1 "n1 cannot rely on the witness.*n2 cannot rely on the witness"
says ok "If the other node fails now" status
says error "If n2 fails, all resources would stop, because n1 cannot rely on the witness" check survive
says error "n1 would stop too" fencing test --for-real n2 --yes
says error "nothing can fence n1 or n2" fencing remove witness
says ok "no longer uses the witness" fencing remove witness --yes
[ "$(files)" = "$before" ] || fail "the removal left something behind: $(files)"

clusterctl spawn client : witness.log "$bin/lockstep-witness" serve --state "$scratch/witness"
says ok "both nodes use the witness" fencing setup witness $third
says ok "no longer uses the witness" fencing remove witness --yes

echo 5 >"$attributes/min_timeout"
says ok "watchdog_timeout: 5.*both nodes use the witness" fencing setup witness "$scratch/shared"
on n1 configure property stonith-watchdog-timeout=0
says ok "The witness does not fence a failed node" status
says ok "no longer uses the witness" fencing remove witness --yes
[ "$(files)" = "$before" ] || fail "the removal left something behind: $(files)"

# The nodes share the state file, so a new n1 must not probe the resource.
on n1 --wait configure location only d resource-discovery=exclusive 100: n2
says ok "both nodes use the witness" fencing setup witness $third
node=n2
wipe_n1() { clusterctl kill n1 && clusterctl check && rm -r "$scratch"/n1/{etc/*,var}; }
join_n1() {
    local invitation
    invitation=$(in_node n2 lockstep --root "$scratch/n2" cluster invite --quiet)
    in_node n1 lockstep --root "$scratch/n1" cluster join "${invitation##* }" --as n1 >"$scratch/output" 2>&1
}
# is_removed: n2 is the only node, and nothing of the witness remains on it. A "V" disarms a watchdog.
is_removed() {
    says ok 'Online: \[ n2 \]' status
    ! grep -qi witness "$scratch/output" || fail "the status mentions the removed witness: $(cat "$scratch/output")"
    [ ! -e "$scratch/n2/etc/witness.key" ] || fail "the key of the witness was left behind"
    grep -q V "$scratch/n2/dev/watchdog" || fail "the watchdog is still armed"
}
set_up_again() {
    : >"$scratch/n2/dev/watchdog"
    says ok "both nodes use the witness" fencing setup witness $third
}

# n1 fails, and is replaced by a host with the same name and address.
: >"$scratch/n2/dev/watchdog"
wipe_n1
wait_for 30 "n2 to win" status_says n2 'has chosen n2|OFFLINE: \[ n1 \]'
says error "cluster remove n1" fencing remove witness --yes
if join_n1 || ! grep -q "cluster remove n1" "$scratch/output"; then fail "n1 joined without having been removed: $(cat "$scratch/output")"; fi
says error "no resource can be started" cluster remove n1
says ok "no longer uses the witness" cluster remove n1 --yes
is_removed
[ "$(lockstep-witness list)" = "$unregistered" ] || fail "the cluster is still registered with the witness"
join_n1 || fail "the new n1 did not join: $(cat "$scratch/output")"
wait_for 20 "n1 to join" both_online n1
node=n1 says error "cannot stop d on n2, because no fence device is configured" cluster remove n2 --yes
set_up_again
grep -A 1 'name: n1' "$scratch/n2/etc/corosync.conf" | grep -qE 'nodeid: ([3-9]|[0-9]{2})' || fail "the new n1 has a former node's ID"

# A running node is stopped first, unless this would leave its resources running or could take the other node down too.
on n2 --wait maintenance on 2>/dev/null
node=n1 says error "cannot stop d on n2, because the cluster is in maintenance mode" cluster remove n2 --yes
on n2 --wait maintenance off 2>/dev/null
clusterctl kill client
wait_for 15 "a warning" status_says n2 "cannot rely on the witness"
says error "cannot remove n1 while n. cannot rely on the witness" cluster remove n1 --yes
both_online n2 || fail "n1 was stopped although it was not removed"
clusterctl spawn client : witness.log "$bin/lockstep-witness" serve --state "$scratch/witness"
says ok "both nodes use the witness" fencing setup witness
says ok "no longer uses the witness.*removed n1" cluster remove n1 --yes
is_removed
on n1 cluster remove --force >/dev/null 2>&1
[ ! -e "$scratch/n1/etc/witness.key" ] || fail "the removed host kept the key of the witness"
join_n1 || fail "n1 did not join again: $(cat "$scratch/output")"
set_up_again

# If the witness fails together with n1, its record stays open, and n1 could still win.
clusterctl kill client
wipe_n1
wait_for 30 "n2 to be alone" status_says n2 "until the witness answers"
says error "may still be running resources.*clearstate n1" cluster remove n1 --yes
on n2 --force node clearstate n1 >/dev/null 2>&1
says ok "has not recorded that n2 is running alone" status
says error "witness $third is unreachable.*--force cluster remove n1" cluster remove n1 --yes
says ok "both hosts will run the resources.*removed n1" --force cluster remove n1
is_removed
# The warning is given only by an idle cluster, which --wait ensures.
on n2 --wait maintenance on 2>/dev/null
says ok "cannot stop d on n2, because no fence device is configured" cluster stop
[ "$(date -r "$scratch/d.state" +%Y)" = 2001 ] || fail "the resource was restarted"
echo "the witness was set up, checked and removed, and a node was replaced, while the resource kept running"
