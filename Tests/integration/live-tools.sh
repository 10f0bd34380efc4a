#!/bin/bash
# What the tools report about a running pair: node queries in XML, a closed terminal, a real fencing and a blocked shutdown.
# pytest: serial
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need /usr/lib/ocf/resource.d/heartbeat/Dummy /usr/sbin/attrd_updater python3

# prints TEXT COMMAND...: the lockstep command must succeed on n1 and print the text.
prints() {
    local output
    output=$(on n1 "${@:2}" 2>&1) || fail "'${*:2}' failed: $output"
    [[ $output == *"$1"* ]] || fail "'${*:2}' did not print '$1': $output"
}

make_pair
recording_fence_agent
set_daemon_options "n1 n2" "fence_agents: $scratch/agents"
daemon_options=(--corosync-ipc)
start_pair
on n1 -F -w configure load update - <<'CONFIGURATION'
primitive fence stonith:fence_record pcmk_host_list="n1 n2"
primitive disk ocf:heartbeat:Dummy
primitive web ocf:heartbeat:Dummy
group site disk web
location home site 100: n1
CONFIGURATION

prints '<node-info nodeid="1" uname="n1"/>' crm_node -n --output-as=xml
prints '<node id="2" name="n2" state="member"/>' crm_node -p --output-as=xml
prints '<cluster-info quorum="true"/>' crm_node -q --output-as=xml
on n1 attrd_updater -N localhost -n load -U 7
prints 'value=7' crm_attribute -N auto -l reboot -n load
in_node n1 /usr/sbin/attrd_updater -Q -N LocalHost -n load | grep -q 'host="n1" value="7"' || fail "the daemon does not know localhost"
on n1 cibsecret --no-cib set web password -dash
prints '>-dash' cibsecret --output-as xml -C get web password

# The terminal does not control crm_mon's session, so closing it sends no SIGHUP.
python3 - "$bin/lockstep" --root "$scratch/n1" crm_mon <<'PYTHON' || fail "crm_mon kept running without its terminal"
import os, subprocess, sys
master, terminal = os.openpty()
monitor = subprocess.Popen(["timeout", "30"] + sys.argv[1:], stdin=terminal, stdout=terminal, start_new_session=True)
os.close(terminal)
screen = b""
while b"web" not in screen:
    screen += os.read(master, 65536)
os.close(master)
sys.exit(monitor.wait() == 124)
PYTHON

status_says n1 "Fencing of n1 and n2 has not been tested" || fail "the status does not ask for a fencing test"
power_off n2
wait_for 30 "the fencing of n2 to count as a test" status_says n1 "Fencing of n1 has not been tested"

on n1 -w resource unmanage web
on n1 -F cluster stop >"$scratch/stop" 2>&1 &
wait_for 30 "the status to explain the wait" status_says n1 "n1 is shutting down, but is waiting for disk .* resource manage web"
wait_for 30 "the command to explain the wait" grep -q "resource manage web" "$scratch/stop"
grep -q "cannot shut down" "$scratch/n1/daemon.log" || fail "the log does not explain the wait"
on n1 resource manage web 2>/dev/null
wait_for 30 "n1 to stop" is_stopped n1
