#!/bin/bash
# Our tools and Debian's give the same answers about node attributes that are private or not yet written to the CIB.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need unshare nsenter pacemakerd crm_mon cibadmin crm_attribute attrd_updater
getent passwd hacluster >/dev/null || skip "the user hacluster is missing"

cat >"$scratch/commands" <<'COMMANDS'
ask() { echo "\$ $*"; "$@" 2>/dev/null; echo "-> $?"; }
recorded() { echo "the CIB: $(cibadmin -Q -o status | sed -n "s/.*name=\"$1\" value=\"\([^\"]*\)\".*/\1/p" | tr '\n' ' ')"; }
ask attrd_updater -n whisper -Q
ask attrd_updater -p -n whisper -U 1
ask attrd_updater -p -n whisper -N n2 -U 2
sleep 1
ask attrd_updater -n whisper -Q -N n1
ask attrd_updater -n whisper -Q -N n2
ask attrd_updater -n whisper -U 3
recorded whisper
ask attrd_updater -n gate -B 1000 -d 2
ask attrd_updater -n gate -Q -N n1
recorded gate
sleep 3
recorded gate
ask attrd_updater -n gate -B 0 -d 2
sleep 0.5
ask attrd_updater -n gate -Q -N n1
ask attrd_updater -n gate -U 1000
sleep 1.7
recorded gate
ask attrd_updater -n gate -U 7
recorded gate
ask attrd_updater -n gate -Y -d 0
sleep 1
recorded gate
ask attrd_updater -n plain -U 1 -d 9
sleep 1
recorded plain
ask attrd_updater -n whisper -D
sleep 0.5
ask attrd_updater -n whisper -Q -N n1
ask crm_attribute -N n1 -l reboot -s place -n v -v 1
sleep 1
echo "the set: $(cibadmin -Q -o status | grep -c 'instance_attributes id="place"')"
COMMANDS

make_pair
start_pair
in_node n1 env LOCKSTEP_ROOT="$scratch/n1" PATH="$scratch/n1/run/tools:$PATH" bash "$scratch/commands" >"$scratch/ours"
for node in n1 n2; do power_off $node; done

for node in n1 n2; do start_stack $node; done
shows() { in_stack n1 crm_mon -1 2>/dev/null | grep -q "Online: \\[ n1 n2 \\]"; }
wait_for 40 "both of Pacemaker's nodes online" shows
in_stack n1 bash "$scratch/commands" >"$scratch/theirs"
diff "$scratch/theirs" "$scratch/ours" || fail "Debian's tools (<) and ours (>) differ"
echo "the same answers as Pacemaker's, $(wc -l <"$scratch/ours") lines"
