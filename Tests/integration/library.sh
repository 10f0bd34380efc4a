# shellcheck shell=bash disable=SC2034
# Shared by all integration tests: a scratch directory, nodes (through Tests/harness/clusterctl), polling, and cleanup.
#
# A test is a script that sources this file and exits 0 on success. `skip REASON` ends it as skipped. A test that excuses a timeout calls
# `flaky REASON`; a wrong result is never excused. Write new tests in Python instead; see docs/development/testing.md.

set -eu
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
bin=${LOCKSTEP_BIN:-$top/.build/release}
# Use the distribution's Python. The wrapper of a version manager takes several times as long to start.
PATH=/usr/bin:$PATH
scratch=$(mktemp -d /tmp/lockstep-test.XXXXXX)
chmod 755 "$scratch"
# The name of the bridge. Node 2 is connected to it through the port ${bridge}v2.
bridge=lst$$
# Additional lockstepd options for start_node.
daemon_options=()
# The host's network namespace. This file exists only under pytest (Tests/harness/sandbox.py).
host_network=/run/host-network

skip() {
    echo "skipped: $*"
    exit 75
}

# The microseconds since boot in which some process has waited for a CPU. Without pressure stall information, that is always 0.
cpu_pressure() { sed -n 's/^some .*total=//p' /proc/pressure/cpu 2>/dev/null || echo 0; }
pressure_at_start=$(cpu_pressure)

# flaky REASON: fails the test, unless processes have waited for a CPU for most of its time.
flaky() {
    local percent=$((($(cpu_pressure) - pressure_at_start) / (SECONDS + 1) / 10000))
    [ "$percent" -gt 50 ] || fail "$*"
    echo "flaky: $* (processes waited for a CPU $percent% of the time)"
}

fail() {
    echo "failed: $*" >&2
    local log
    for log in "$scratch"/*/daemon.log; do
        [ -f "$log" ] || continue
        echo "--- the last lines of $log" >&2
        tail -n 25 "$log" >&2
    done
    exit 1
}

need_root() { [ "$(id -u)" = 0 ] || skip "network namespaces require root"; }

need() {
    local program
    for program in "$@"; do
        command -v "$program" >/dev/null || [ -e "$program" ] || skip "$program is not installed"
    done
}

# with_mirror COMMAND...: runs a command in the host's network, where it can download packages.
with_mirror() { if [ -e $host_network ]; then nsenter --net=$host_network "$@"; else "$@"; fi; }

clusterctl() { LOCKSTEP_BIN=$bin "$top/Tests/harness/clusterctl" "$scratch" "$@"; }

# processes_of DIRECTORY: prints the PIDs of the node that lives in that directory.
processes_of() { clusterctl pids "${1##*/}"; }

# power_off NODE: kills all processes of the node at once.
power_off() { clusterctl kill "$1"; }

# is_quorate [NODE]: succeeds if corosync-quorumtool reports quorum on the node (default n1).
is_quorate() { in_node "${1:-n1}" corosync-quorumtool -s 2>/dev/null | grep -q '^Quorate: *Yes'; }

clean_up() {
    clusterctl destroy || exit
    # pytest gives each test its own /tmp, and keeps it if the test has failed.
    [ -e "$host_network" ] || rm -rf "$scratch"
}
trap clean_up EXIT
trap 'exit 130' INT TERM

# wait_for SECONDS DESCRIPTION COMMAND...: polls until the command succeeds, and fails the test on timeout.
wait_for() {
    local limit=$((EPOCHSECONDS + $1)) what=$2 polls=0
    shift 2
    until "$@" >/dev/null 2>&1; do
        [ "$EPOCHSECONDS" -lt "$limit" ] || fail "timed out waiting for $what"
        # Most conditions start several programs, so a long wait would take a core from the other tests.
        if ((++polls < 20)); then sleep 0.05; else sleep 0.3; fi
    done
}

# forget FILE: empties a file before a background program reuses it. The program's own redirection happens asynchronously, so the test
# could otherwise match a line from the previous run.
forget() { : >"$1"; }

# Settings for `clusterctl configure`.
encrypted=(totem.crypto_cipher=aes256 totem.crypto_hash=sha256)
messaging_only=(logging.to_syslog=no lockstep.resource_manager=none)
pair_addresses=(n1=10.97.0.1 n2=10.97.0.2)

# write_configuration NODE=ADDRESS... [KEY=VALUE...]: gives each node the same corosync.conf, with encryption and two_node, and authkey.
write_configuration() { clusterctl configure "${encrypted[@]}" quorum.two_node=1 "$@"; }

# make_namespaces NODE...: creates a network namespace for each node, at 10.97.0.1, .2, and so on, and one named "client" at .100.
# For a second link, set $subnets to a list such as 10.97.0,10.98.0.
make_namespaces() {
    need_root
    need ip
    clusterctl network "$bridge" "${subnets:-10.97.0}" "$@" client=100
}

namespace_of() { echo "$bridge-$1"; }

# make_pair [KEY=VALUE...]: creates the namespaces and the configuration of n1 and n2.
# shellcheck disable=SC2120
make_pair() {
    make_namespaces n1 n2
    write_configuration "${pair_addresses[@]}" "$@"
}

# start_node NODE: starts lockstepd. A node in a namespace gets a private /run, because agents keep PID files there. $node_mounts can hold
# a shell command that makes further private mounts, in which $directory is the node's directory.
start_node() { clusterctl start "$1" "${node_mounts:-:}" "${daemon_options[@]}"; }

# start_corosync NODE: starts Debian's Corosync with a private /run and state directory.
start_corosync() {
    clusterctl spawn "$1" "mount -t tmpfs tmpfs /var/lib/corosync" corosync.log corosync -f -c "$scratch/$1/etc/corosync.conf"
}

# start_daemon corosync|lockstep NODE: for tests that run the same steps on both.
start_daemon() { if [ "$1" = corosync ]; then start_corosync "$2"; else start_node "$2"; fi; }

# on NODE COMMAND...: runs a lockstep command against the node.
on() {
    local node=$1
    shift
    "$bin/lockstep" --root "$scratch/$node" "$@"
}

# recording_fence_agent: installs fence_record in $scratch/agents. It reports success, and appends "ACTION NODE" to $scratch/fenced.
recording_fence_agent() {
    mkdir -p "$scratch/agents"
    : >"$scratch/fenced"
    cat >"$scratch/agents/fence_record" <<AGENT
#!/bin/sh
input=\$(cat)
case \$input in
*action=metadata*) echo '<resource-agent name="fence_record"><parameters/><actions><action name="reboot"/></actions></resource-agent>' ;;
*action=reboot*) echo "reboot \$(echo "\$input" | sed -n 's/^nodename=//p')" >>$scratch/fenced ;;
esac
AGENT
    chmod 755 "$scratch/agents/fence_record"
}

# daemon_of NODE: prints the PID of the node's lockstepd, or fails if it is not running.
daemon_of() { pgrep -of -- "lockstepd --root $scratch/$1 "; }

is_stopped() { ! daemon_of "$1"; }

# status_says NODE PATTERN: long lines are wrapped, so the status is searched as one line.
status_says() { on "$1" status | tr -s '[:space:]' ' ' | grep -qE "$2"; }

both_online() { on "$1" status | grep -q "Online: \[ n1 n2 \]"; }

# all_online: succeeds if n1 reports n1, n2 and n3 as online.
all_online() { on n1 status | grep -q "Online: \[ n1 n2 n3 \]"; }

# ring: prints the ring ID that n1 reports.
ring() { in_node n1 corosync-quorumtool -s | sed -n 's/^Ring ID: *//p'; }

# has_pair: succeeds if the ring of n1 has two nodes.
has_pair() { in_node n1 corosync-quorumtool -s 2>/dev/null | grep -q '^Nodes: *2'; }

# track_keys PREFIX LAST COMMAND...: runs the command while corosync-cmapctl tracks the prefix on n1. Prints what the tracker has reported,
# once that matches the pattern LAST.
track_keys() {
    local output=$scratch/tracked finished=$scratch/tracking-finished tracker status=0
    forget "$output"
    rm -f "$finished"
    { until [ -e "$finished" ]; do sleep 0.05; done; echo q; } | in_node n1 stdbuf -oL corosync-cmapctl -T "$1" >"$output" 2>&1 &
    tracker=$!
    # A failure ends only the subshell, so the tracker is always told to quit.
    (
        wait_for 20 "the tracking of $1 to begin" grep -q 'to finish' "$output"
        "${@:3}"
        wait_for 20 "the last change of $1" grep -q "$2" "$output"
    ) || status=$?
    touch "$finished"
    wait "$tracker" || status=$?
    cat "$output"
    return "$status"
}

# detach_pair: takes n1 and n2 off their bridge, so that bad-network.py can carry their packets.
detach_pair() {
    local node index
    for node in n1 n2; do
        ip netns exec "$(namespace_of $node)" python3 "$top/Tests/integration/bad-network.py" --whole-checksums eth0 ||
            skip "the checksums of this kernel's network cannot be set"
    done
    for index in 1 2; do ip link set "lst$$v$index" nomaster; done
}

# no_op_fence_agent: creates the agent fence_known, which always succeeds. The test kills the node itself.
no_op_fence_agent() {
    mkdir -p "$scratch/fence"
    cat >"$scratch/fence/fence_known" <<'AGENT'
#!/bin/sh
case $(cat) in
*metadata*) echo '<resource-agent name="fence_known"><parameters/><actions><action name="off"/><action name="reboot"/></actions></resource-agent>' ;;
esac
AGENT
    chmod 755 "$scratch/fence/fence_known"
}

# start_pair: starts n1 and n2, and waits until both are online.
start_pair() {
    start_node n1
    start_node n2
    wait_for 20 "both nodes to be online" both_online n1
}

# set_daemon_options NODES SETTING...: adds a lockstep section to corosync.conf on each of the space-separated nodes.
set_daemon_options() {
    local name
    for name in $1; do printf 'lockstep {\n%s\n}\n' "$(printf '    %s\n' "${@:2}")" >>"$scratch/$name/etc/corosync.conf"; done
}

# runs_on VIEWER RESOURCE NODE: succeeds if the status on VIEWER shows the resource as started on NODE.
runs_on() { on "$1" status | grep -E "\* $2[[:space:]].*Started $3" >/dev/null; }

# in_node NAME COMMAND...: runs a command in the network namespace of a node.
in_node() { ip netns exec "$(namespace_of "$1")" "${@:2}"; }

# start_container NODE LOG: runs the script on standard input on the node, with a private host name, process IDs, /dev/shm and /var/log.
start_container() {
    mkdir -p "$scratch/$1"
    { echo "hostname $1; mount -t tmpfs tmpfs /dev/shm; mount -t tmpfs tmpfs /var/log; mkdir /var/log/pacemaker" && cat; } >"$scratch/$1/init"
    clusterctl spawn "$1" : "$2" unshare -m -u -i -p -f --kill-child --mount-proc bash "$scratch/$1/init"
}

# init NODE: prints the PID of the init process of the node's container, or fails if the node is powered off. Tests call this for every
# command, so the PID is cached.
init() {
    local pid
    if ! read -r pid 2>/dev/null <"$scratch/.init-$1" || ! [ "/proc/$pid/ns/net" -ef "/run/netns/$bridge-$1" ] ||
        ! grep -qsP '^NSpid:\t.*\t1$' "/proc/$pid/status"; then
        pid=$(clusterctl init "$1") || return
        echo "$pid" >"$scratch/.init-$1"
    fi
    echo "$pid"
}

# in_container NODE COMMAND...: runs a command in all namespaces of the node's container.
in_container() { nsenter -t "$(init "$1")" -m -u -i -n -p -- "${@:2}"; }

# typed NODE COMMAND: runs the command in a shell on the node.
typed() { in_container "$1" env -u LOCKSTEP_ROOT HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c "cd /root; $2"; }

# make_layer [PART...]: creates the directory $layer for `clusterctl boot-overlay`. It adds these parts of packaging/install (default: node
# and names) to the host's files, and hides the host's own cluster configuration.
# shellcheck disable=SC2120
make_layer() {
    local path
    [ $# -gt 0 ] || set -- node names
    layer=${layer:-$scratch/layer}
    mkdir -p "$layer"/{usr/local/bin,etc/corosync,var/lib}
    LOCKSTEP_BIN=$bin DESTDIR=$layer "$top/Tests/harness/shared-output" DESTDIR "$top/packaging/install" "$@" >/dev/null
    for path in etc/corosync/corosync.conf etc/corosync/authkey var/lib/lockstep; do
        [ ! -e "/$path" ] || mknod "$layer/$path" c 0 0
    done
}

# succeeds NODE COMMAND: like `typed`, but fails the test if the command fails. The output is left in $scratch/output.
succeeds() { typed "$1" "$2" >"$scratch/output" 2>&1 || fail "'$2' failed on $1: $(cat "$scratch/output")"; }

# start_stack NODE: starts Debian's Pacemaker on top of lockstepd's messaging layer, in a container.
start_stack() {
    local node=$1 directory=$scratch/$1
    printf 'lockstep {\n    resource_manager: none\n}\n' >>"$directory/etc/corosync.conf"
    mkdir -p "$directory/pacemaker"
    cp -a /var/lib/pacemaker/. "$directory/pacemaker/"
    rm -f "$directory"/pacemaker/cib/*
    start_container "$node" pacemakerd.log <<STACK
mkdir -p /run/crm /run/resource-agents
chown hacluster:haclient /var/log/pacemaker /run/crm
chmod 775 /var/log/pacemaker /run/crm
mount --bind $directory/pacemaker /var/lib/pacemaker
$bin/lockstepd --root $directory --node $node --corosync-ipc >>$directory/daemon.log 2>&1 &
sleep 1
PCMK_logfile=$directory/pacemaker.log PCMK_stderr=no exec pacemakerd -f
STACK
}

# in_stack NODE COMMAND...: like in_container, with a timeout.
in_stack() { in_container "$1" timeout 20 "${@:2}"; }
