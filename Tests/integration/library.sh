# shellcheck shell=bash disable=SC2034
# What the integration tests share: a scratch directory, pairs of nodes, waiting, and clear ends.
#
# A test is a script that sources this file, does its work, and exits 0; `skip REASON` ends it as skipped.

set -eu
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
bin=${LOCKSTEP_BIN:-$top/.build/release}
scratch=$(mktemp -d /tmp/lockstep-test.XXXXXX)
chmod 755 "$scratch"
namespaces=()
# What start_node gives the daemon besides.
daemon_options=()

skip() {
    echo "skipped: $*"
    exit 75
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

need_root() { [ "$(id -u)" = 0 ] || skip "network namespaces need root"; }

need() {
    local program
    for program in "$@"; do
        command -v "$program" >/dev/null || [ -e "$program" ] || skip "$program is not installed"
    done
}

# The processes of the node in directory $1: each carries the directory in its environment, or is in the node's namespace.
processes_of() {
    if [ "${#namespaces[@]}" -gt 0 ]; then ip netns pids "$(namespace_of "$(basename "$1")")" 2>/dev/null; fi
    grep -lzxF "LOCKSTEP_ROOT=$1" /proc/[0-9]*/environ 2>/dev/null | sed 's|/proc/||; s|/environ||'
}

# Ends everything that a node runs, at once, as a power cut would.
power_off() {
    local pids pid
    while pids=$(processes_of "$scratch/$1") && [ -n "$pids" ]; do
        # shellcheck disable=SC2086
        kill -9 $pids 2>/dev/null || true
        # What corosync leaves in memory: its flight recorder alone has 8 MB.
        for pid in $pids; do rm -rf /dev/shm/qb-"$pid"-* /dev/shm/qb-corosync-"$pid"-*; done
    done
}

# Whether node $1 (n1 unless said) has quorum, as corosync-quorumtool says.
is_quorate() { in_node "${1:-n1}" corosync-quorumtool -s 2>/dev/null | grep -q '^Quorate: *Yes'; }

clean_up() {
    local directory name
    for directory in "$scratch"/*/; do
        [ ! -d "$directory/etc" ] || power_off "$(basename "$directory")"
    done
    for name in "${namespaces[@]}"; do
        ip netns delete "$name" 2>/dev/null || true
    done
    [ -z "${bridge:-}" ] || ip link delete "$bridge" 2>/dev/null || true
    rm -rf "$scratch"
}
trap clean_up EXIT
trap 'exit 130' INT TERM

# wait_for SECONDS WHAT COMMAND...: until the command succeeds.
wait_for() {
    local limit=$(($(date +%s) + $1)) what=$2
    shift 2
    until "$@" >/dev/null 2>&1; do
        [ "$(date +%s)" -lt "$limit" ] || fail "waited in vain for $what"
        sleep 0.05
    done
}

# forget FILE: before a program in the background writes to a file that another has used. Its own redirection empties the file only
# when it has begun, and who waits for a line could find the old one.
forget() { : >"$1"; }

# write_configuration NODE=ADDRESS...: the same corosync.conf and key for each node, in its directory.
write_configuration() {
    local pair id=0 entries="" first=""
    for pair in "$@"; do
        id=$((id + 1))
        entries+="    node {
        name: ${pair%%=*}
        nodeid: $id
        ring0_addr: ${pair#*=}
    }
"
    done
    for pair in "$@"; do
        local directory=$scratch/${pair%%=*}
        mkdir -p "$directory/etc"
        cat >"$directory/etc/corosync.conf" <<CONF
totem {
    version: 2
    cluster_name: test
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
}
nodelist {
$entries}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
CONF
        if [ -z "$first" ]; then
            first=$directory
            "$bin/lockstep" --root "$directory" keygen >/dev/null
        else
            cp -p "$first/etc/authkey" "$directory/etc/authkey"
        fi
    done
}

# start_node NAME: its daemon, in the namespace of that name when there is one.
start_node() {
    local directory=$scratch/$1 inside=()
    # A node in a namespace has a /run of its own as well: agents keep pid files there. What else it does not share with the others
    # is said in $node_mounts, in which $directory is the node's.
    if [ "${#namespaces[@]}" -gt 0 ]; then
        # shellcheck disable=SC2016
        inside=(ip netns exec "$(namespace_of "$1")" sh -c
            'mount -t tmpfs tmpfs /run && directory=$1 && eval "$2" && shift 2 && exec "$@"' sh "$directory" "${node_mounts:-:}")
    fi
    # In a subshell, so that bash says nothing when the daemon is killed.
    (LOCKSTEP_ROOT=$directory setsid "${inside[@]}" "$bin/lockstepd" --root "$directory" --node "$1" --foreground "${daemon_options[@]}" \
        >>"$directory/daemon.log" 2>&1 </dev/null &)
}

namespace_of() { echo "lst$$-$1"; }

# make_namespaces NODE...: a bridge with a namespace a node at 10.97.0.1, .2, …, and one for a client at .100.
make_namespaces() {
    local node index=0
    bridge=lst$$
    ip link add "$bridge" type bridge
    ip link set "$bridge" up
    for node in "$@" client; do
        index=$((index + 1))
        [ "$node" != client ] || index=100
        local name
        name=$(namespace_of "$node")
        namespaces+=("$name")
        ip netns add "$name"
        ip link add "lst$$v$index" type veth peer name eth0 netns "$name"
        ip link set "lst$$v$index" master "$bridge" up
        ip -n "$name" addr add "10.97.0.$index/24" dev eth0
        ip -n "$name" link set eth0 up
        ip -n "$name" link set lo up
    done
}

# What a corosync.conf says of n1 and n2 in their namespaces, when they only carry messages: corosync reads it as well as lockstepd.
messaging_pair() {
    cat <<'CONF'
logging {
    to_syslog: no
}
nodelist {
    node {
        ring0_addr: 10.97.0.1
        name: n1
        nodeid: 1
    }
    node {
        ring0_addr: 10.97.0.2
        name: n2
        nodeid: 2
    }
}
lockstep {
    resource_manager: none
}
CONF
}

# on NODE COMMAND...: a lockstep command against that node.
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

# daemon_of NODE: the process id of its daemon; fails if there is none.
daemon_of() { pgrep -of -- "lockstepd --root $scratch/$1 "; }

is_stopped() { ! daemon_of "$1"; }

# status_says NODE PATTERN: long lines are wrapped, so the status is searched as one line.
status_says() { on "$1" status | tr -s '[:space:]' ' ' | grep -qE "$2"; }

both_online() { on "$1" status | grep -q "Online: \[ n1 n2 \]"; }

# Whether resource $2 is started on node $3, as node $1 sees it.
runs_on() { on "$1" status | grep -E "\* $2[[:space:]].*Started $3" >/dev/null; }

# in_node NAME COMMAND...: runs a command in the network namespace of a node.
in_node() { ip netns exec "$(namespace_of "$1")" "${@:2}"; }

# begin_corosync NAME: starts the incumbent on a node, with a /run and a state of its own.
begin_corosync() {
    # shellcheck disable=SC2016
    (in_node "$1" unshare -m bash -c '
        for place in /run /var/lib/corosync; do mkdir -p "$place"; mount -t tmpfs tmpfs "$place"; done
        mkdir -p /run/lock
        exec corosync -f -c "$1"' bash "$scratch/$1/etc/corosync.conf" >>"$scratch/$1/corosync.log" 2>&1 &)
}

# start_stack NODE: Debian's Pacemaker on lockstepd's messaging, with mounts, a host name and process numbers of their own.
start_stack() {
    local node=$1 directory=$scratch/$1
    printf 'lockstep {\n    resource_manager: none\n}\n' >>"$directory/etc/corosync.conf"
    mkdir -p "$directory/pacemaker"
    cp -a /var/lib/pacemaker/. "$directory/pacemaker/"
    rm -f "$directory"/pacemaker/cib/*
    cat >"$directory/stack" <<STACK
mount --make-rprivate /
for place in /dev/shm /run /var/log; do mount -t tmpfs tmpfs \$place; done
mkdir -p /run/lock /var/log/pacemaker /run/crm /run/resource-agents
chown hacluster:haclient /var/log/pacemaker /run/crm
chmod 775 /var/log/pacemaker /run/crm
mount --bind $directory/pacemaker /var/lib/pacemaker
hostname $node
$bin/lockstepd --root $directory --node $node --corosync-ipc >>$directory/daemon.log 2>&1 &
sleep 1
PCMK_logfile=$directory/pacemaker.log PCMK_stderr=no exec pacemakerd -f >>$directory/pacemakerd.log 2>&1
STACK
    (LOCKSTEP_ROOT=$directory setsid ip netns exec "$(namespace_of "$node")" \
        unshare -m -u -i -p -f --kill-child --mount-proc bash "$directory/stack" </dev/null &)
}

# in_stack NODE COMMAND...: among the node's own processes.
in_stack() {
    local node=$1 pid
    shift
    pid=$(ip netns pids "$(namespace_of "$node")" | while read -r pid; do
        [ "$(cat "/proc/$pid/comm" 2>/dev/null)" != lockstepd ] || echo "$pid"
    done | head -n 1)
    [ -n "$pid" ] || return 69
    nsenter -t "$pid" -m -u -i -n -p -- timeout 20 "$@"
}
