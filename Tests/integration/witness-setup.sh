#!/bin/bash
# `crm fencing setup witness` and `crm fencing remove witness` work while a resource keeps running, and a failed setup changes nothing.
# The watchdogs are regular files below the nodes' root directories.
# shellcheck source-path=SCRIPTDIR source=library.sh disable=SC2016
. "$(dirname "$0")/library.sh"
need /usr/lib/ocf/resource.d/heartbeat/Dummy
make_pair
third=10.97.0.100
mkdir -p "$scratch"/{path,witness,shared} "$scratch"/n{1,2}/{dev,sys/class/watchdog/watchdog0}
touch "$scratch"/n{1,2}/dev/watchdog
attributes=$scratch/n2/sys/class/watchdog/watchdog0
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
# says STATUS PATTERN COMMAND...: the command exits with 0 (ok) or not (error), and prints the pattern.
says() {
    local status=ok
    on n1 "${@:3}" >"$scratch/output" 2>&1 </dev/null || status=error
    cat "$scratch/output" >>"${SCREENS:-/dev/null}"
    if [ $status != "$1" ] || ! tr -s '[:space:]' ' ' <"$scratch/output" | grep -qE "$2"; then
        fail "${*:3}: expected $1 and '$2', got $status: $(cat "$scratch/output")"
    fi
}
before=$(files)
refuses() {
    says error "$1" fencing setup witness "${@:2}"
    [ "$(files)" = "$before" ] || fail "files were changed despite: $1"
}

refuses "is the cluster node n2" 10.97.0.2
refuses "could not log in to 10.97.0.9.*lockstep-witness add" 10.97.0.9
refuses "n2: cannot reach the witness $third port 9" $third --port 9
touch "$scratch/garble"
refuses "cannot reach the witness.*key" $third
rm "$scratch/garble"
echo 1 >"$attributes/nowayout"
refuses "n2: the watchdog /dev/watchdog cannot be disarmed" $third
[ ! -s "$scratch/n2/dev/watchdog" ] || fail "a watchdog with nowayout was opened"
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
[ "$(date -r "$scratch/d.state" +%Y)" = 2001 ] || fail "the resource was restarted"
echo "the witness was set up, checked and removed while the resource kept running"
