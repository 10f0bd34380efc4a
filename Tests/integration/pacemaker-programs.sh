#!/bin/bash
# Debian's Pacemaker tools query, change and watch a Lockstep pair. Garbage on the sockets and clients that stop reading do no harm.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need cc python3 /usr/include/pacemaker/crm/lrmd.h /usr/sbin/crm_mon /usr/sbin/cibadmin /usr/sbin/attrd_updater /usr/sbin/stonith_admin \
    /usr/lib/ocf/resource.d/pacemaker/Dummy

daemon_options=(--corosync-ipc)
make_pair
start_pair

# Pacemaker's programs, called by path because Lockstep's may have the same names.
say() { ip netns exec "$(namespace_of "${place:-n1}")" timeout 60 env -u CIB_file "/usr/sbin/$1" "${@:2}"; }
must() { say "$@" >"$scratch/output" 2>&1 || fail "$* ended with status $?: $(cat "$scratch/output")"; }
shows() {
    must "${@:2}"
    grep -qE -- "$1" "$scratch/output" || fail "${*:2} does not show '$1': $(cat "$scratch/output")"
}
ends_with() {
    local status=0
    say "${@:2}" >"$scratch/output" 2>&1 || status=$?
    [ "$status" = "$1" ] || fail "${*:2} ended with status $status, expected $1: $(cat "$scratch/output")"
}

# Configuration changes, with Pacemaker's exit codes for errors.
must crm_attribute -n stonith-enabled -v false
must cibadmin -C -o resources -X '<primitive id="d" class="ocf" provider="pacemaker" type="Dummy"><operations>
    <op id="d-m" name="monitor" interval="10s"/></operations></primitive>'
ends_with 108 cibadmin -C -o resources -X '<primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>'
ends_with 78 cibadmin -C -o resources -X '<primitive id="x" class="ocf"/>'
ends_with 105 cibadmin -Q -A "//nothing"
must crm_resource --wait
shows 'd.*Started n[12]' crm_mon -1
shows '<resource id="d" .*role="Started"' crm_mon -1 --output-as=xml
shows 'd.*Started' crm_simulate -L
must crm_verify -L

# What a program reads live and what it reads from a file is the same.
must cibadmin -Q
cp "$scratch/output" "$scratch/cib.xml"
ip netns exec "$(namespace_of n1)" env CIB_file="$scratch/cib.xml" /usr/sbin/crm_mon -1 --output-as=xml --include=none,nodes,resources \
    >"$scratch/by-file"
say crm_mon -1 --output-as=xml --include=none,nodes,resources | grep -v "<pacemakerd" | diff "$scratch/by-file" - || fail "crm_mon live (>) and by file (<)"

# Moving, restarting, cleaning up.
must crm_resource --move -r d -N n2
must crm_resource --wait
shows 'running on: n2' crm_resource -W -r d
must crm_resource --clear -r d
must crm_resource --restart -r d
must crm_resource --fail -r d -N n2
must crm_resource --wait
shows 'Simulated failure' crm_mon -1
must crm_resource --cleanup -r d
must crm_resource --refresh -r d
must crm_resource --wait
say crm_mon -1 | grep -q "Failed Resource Actions" && fail "a failure is shown after the cleanup"

# Attributes of nodes.
must attrd_updater -n load -U 3
must attrd_updater -n load -U value++ -N n2
shows 'name="load" host="n1" value="3"' attrd_updater -n load -Q
shows 'name="load" host="n2" value="1"' attrd_updater -n load -Q
must crm_attribute -N n1 -n site -v here
shows 'value=here' crm_attribute -N n1 -n site -G
must crm_standby -N n2 -v on
must crm_resource --wait
shows 'running on: n1' crm_resource -W -r d
must crm_standby -N n2 -D

# Nodes, tickets, fencing.
[ "$(place=n2 say crm_node -n)" = n2 ] || fail "crm_node -n on n2"
shows '^1 n1 member' crm_node -l
shows 'Designated Controller is: n[12]' crmadmin -D
must crm_ticket -t T -g --force
shows '^T.*granted' crm_ticket -L
must stonith_admin -L
ends_with 105 stonith_admin -F n9 -t 5
must stonith_admin -H '*'

# A program that follows the cluster sees a change without asking again.
ip netns exec "$(namespace_of n1)" /usr/sbin/crm_mon -d -p "$scratch/monitor.pid" -i 1 --output-as html --output-to "$scratch/monitor.html"
wait_for 10 "crm_mon to write its page" grep -q "<html" "$scratch/monitor.html"
must cibadmin -C -o resources -X '<primitive id="later" class="ocf" provider="pacemaker" type="Dummy"/>'
wait_for 10 "crm_mon to show a new resource" grep -q later "$scratch/monitor.html"
kill "$(cat "$scratch/monitor.pid")"

# Programs that are linked with the libraries have an agent run for themselves, and a schedule computed.
for name in executor scheduler; do
    # shellcheck disable=SC2046
    cc -I/usr/include/pacemaker $(pkg-config --cflags glib-2.0 libxml-2.0) -o "$scratch/$name" \
        "$top/Tests/integration/programs/$name-session.c" -llrmd -lcrmcommon -lxml2 -lglib-2.0
done
ip netns exec "$(namespace_of n1)" timeout 60 "$scratch/executor" "$scratch/own.state" >"$scratch/output" || fail "no executor"
diff "$top/Tests/integration/programs/executor-session.txt" "$scratch/output" || fail "the executor: Pacemaker's (<) and ours (>)"
sed 's|<resources>|&<primitive id="new" class="lsb" type="x"/>|' "$scratch/cib.xml" >"$scratch/question.xml"
ip netns exec "$(namespace_of n1)" timeout 60 "$scratch/scheduler" "$scratch/question.xml" >"$scratch/graph" || fail "no scheduler"
must crm_simulate -x "$scratch/question.xml" -G "$scratch/expected"
actions() { grep -o 'operation_key="[^"]*" on_node="[^"]*"' "$1" | sort; }
grep -q new_start_0 "$scratch/graph" || fail "no start in the graph: $(cat "$scratch/graph")"
diff <(actions "$scratch/expected") <(actions "$scratch/graph") || fail "the graph: crm_simulate's (<) and ours (>)"

ip netns exec "$(namespace_of n1)" timeout 60 python3 "$top/Tests/integration/programs/pacemaker-garbage.py" || fail "rubbish on the sockets"
shows 'Online: \[ n1 n2 \]' crm_mon -1
echo "passed"
