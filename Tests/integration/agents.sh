#!/bin/bash
# Checks our agents as the daemon would call them: meta-data, parameters, life cycle, exit codes.
# pytest: offline
set -u
cd "$(dirname "$0")/../.." || exit
agents=$PWD/resource-agents/lockstep
fence=$PWD/resource-agents/fence/fence_lockstep_demo
bin=$(realpath "${LOCKSTEP_BIN:-.build/release}")
scratch=$(mktemp -d) || exit
failures=0
checks=0

clean_up() {
    OCF_RESOURCE_INSTANCE=service HA_RSCTMP=$scratch "$agents/Process" stop >/dev/null 2>&1
    OCF_RESOURCE_INSTANCE=web HA_RSCTMP=$scratch "$agents/WebServer" stop >/dev/null 2>&1
    rm -rf "$scratch"
}
trap clean_up EXIT
trap 'exit 130' INT TERM

problem() {
    echo "agents: $*" >&2
    failures=$((failures + 1))
}

# Runs an agent's operation with nothing but the environment that OCF promises.
#   call AGENT INSTANCE OPERATION [PARAMETER=VALUE ...]
call() {
    local agent=$1 instance=$2 operation=$3
    shift 3
    env -i PATH="$bin:/usr/sbin:/usr/bin:/sbin:/bin" HA_RSCTMP="$scratch" OCF_ROOT=/usr/lib/ocf OCF_RA_VERSION_MAJOR=1 \
        OCF_RA_VERSION_MINOR=1 OCF_RESOURCE_INSTANCE="$instance" OCF_RESOURCE_PROVIDER=lockstep \
        OCF_RESOURCE_TYPE="$agent" "${@/#/OCF_RESKEY_}" timeout -k 1 30 "$agents/$agent" "$operation" </dev/null
}

# expect CODE AGENT INSTANCE OPERATION [PARAMETER=VALUE ...]
expect() {
    local wanted=$1 code
    shift
    call "$@" >"$scratch/out" 2>"$scratch/err"
    code=$?
    checks=$((checks + 1))
    [ "$code" = "$wanted" ] || problem "$* ended with $code, expected $wanted: $(cat "$scratch/err")"
    if [ "$wanted" != 0 ] && [ "$wanted" != 7 ] && [ "$wanted" != 8 ] && [ "$wanted" != 3 ]; then
        grep -q '^ocf-exit-reason:.' "$scratch/err" || problem "$* failed without a reason"
    fi
}

# expect_fence CODE OPTION ...: the options go to standard input, a line each.
expect_fence() {
    local wanted=$1 code
    shift
    printf '%s\n' "$@" | timeout -k 1 30 "$fence" >"$scratch/out" 2>"$scratch/err"
    code=$?
    checks=$((checks + 1))
    [ "$code" = "$wanted" ] || problem "fencing with $* ended with $code, expected $wanted: $(cat "$scratch/err")"
}

present() { # DESCRIPTION TEST...
    local what=$1
    shift
    checks=$((checks + 1))
    "$@" || problem "$what"
}

check_metadata() { # FILE NAME
    present "$2: the meta-data is not well-formed" python3 - "$1" "$2" <<'END'
import sys, xml.etree.ElementTree as tree
root = tree.parse(sys.argv[1]).getroot()
name, fence = sys.argv[2], sys.argv[2].startswith("fence_")
assert root.tag == "resource-agent" and root.get("name") == name, "root"
actions = {action.get("name") for action in root.iter("action")}
required = {"off", "reboot", "status", "monitor", "metadata"} if fence else {"start", "stop", "monitor", "meta-data"}
assert required <= actions, "missing actions: %s" % (required - actions)
if not fence:
    assert root.findtext("version") == "1.1", "API version"
    assert all(action.get("timeout") for action in root.iter("action")), "an action without timeout"
for parameter in root.iter("parameter"):
    assert parameter.findtext("shortdesc"), "parameter %s has no description" % parameter.get("name")
    assert parameter.find("content").get("type"), "parameter %s has no type" % parameter.get("name")
END
}

for agent in "$agents"/*; do
    name=${agent##*/}
    call "$name" probe meta-data >"$scratch/metadata" || problem "$name gives no meta-data"
    check_metadata "$scratch/metadata" "$name"
    expect 3 "$name" x no-such-operation
done
"$fence" --action=metadata >"$scratch/metadata" || problem "the fence agent gives no meta-data"
check_metadata "$scratch/metadata" fence_lockstep_demo
"${fence%/*}/fence_plugin" --action=metadata >"$scratch/metadata" || problem "fence_plugin gives no meta-data"
check_metadata "$scratch/metadata" fence_plugin

# controld, as far as it works without DLM in the kernel. `make test-machines` runs it with GFS2.
controld=../pacemaker/controld
call $controld probe meta-data >"$scratch/metadata" || problem "controld gives no meta-data"
check_metadata "$scratch/metadata" controld
expect 0 $controld dlm validate-all
expect 6 $controld dlm validate-all CRM_meta_globally_unique=true
if [ -d /sys/kernel/dlm ]; then
    echo "agents: this host has DLM loaded, so controld's operations are skipped: they could have it fenced"
else
    expect 7 $controld dlm monitor daemon=no_such_daemon
    expect 0 $controld dlm stop daemon=no_such_daemon
    expect 5 $controld dlm start daemon=no_such_daemon
fi

# Dummy
expect 0 Dummy d validate-all
expect 6 Dummy d validate-all op_sleep=soon
expect 7 Dummy d monitor
expect 0 Dummy d start
expect 0 Dummy d start
expect 0 Dummy d monitor
expect 0 Dummy d reload-agent fake=other
expect 0 Dummy d stop
expect 0 Dummy d stop
expect 7 Dummy d monitor
expect 1 Dummy d start fail_start_on=all
expect 1 Dummy d start fail_start_on=n1 CRM_meta_on_node=n1
expect 0 Dummy d start fail_start_on=n2 CRM_meta_on_node=n1
expect 6 Dummy d start state=/nonexistent/state

# Stateful
expect 7 Stateful s monitor
expect 7 Stateful s promote
expect 0 Stateful s start
expect 0 Stateful s monitor
expect 0 Stateful s promote
expect 8 Stateful s monitor
expect 0 Stateful s demote
expect 0 Stateful s monitor
expect 0 Stateful s stop
expect 0 Stateful s stop
expect 7 Stateful s monitor

# Process
service='command=echo begun; exec sleep 60'
expect 6 Process service validate-all
expect 6 Process service validate-all "$service" stop_signal=NONSENSE
expect 6 Process service validate-all "$service" stop_timeout=soon
expect 5 Process service validate-all "$service" directory=/nonexistent
expect 0 Process service validate-all "$service"
expect 7 Process service monitor "$service"
expect 0 Process service stop "$service"
expect 0 Process service start "$service" logfile="$scratch/log"
expect 0 Process service start "$service" logfile="$scratch/log"
expect 0 Process service monitor "$service"
expect 1 Process service monitor "$service" monitor_command=false
present "the command ran once" test "$(cat "$scratch/log")" = begun
read -r pid _ <"$scratch/Process-service.pid"
kill -KILL "$pid"
expect 7 Process service monitor "$service"
expect 0 Process service start "$service"
expect 0 Process service stop "$service"
expect 7 Process service monitor "$service"
expect 0 Process service stop "$service"
expect 1 Process service start 'command=exit 3' monitor_command=false
# The process ID may have been reused by an unrelated process.
echo "$$ 1" >"$scratch/Process-service.pid"
expect 7 Process service monitor "$service"
expect 0 Process service stop "$service"
# A command that ignores the signal, and leaves a child, is killed with it.
expect 0 Process service start "command=trap '' TERM; sleep 61 & while :; do sleep 0.1; done" stop_timeout=0
read -r pid _ <"$scratch/Process-service.pid"
expect 0 Process service stop stop_timeout=0
present "a killed command leaves no child" bash -c "! pgrep -r R,S,D,T -g $pid >/dev/null"

# WebServer
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
expect 6 WebServer web validate-all port=0
expect 6 WebServer web validate-all port=http
expect 6 WebServer web validate-all address=example.org
expect 5 WebServer web validate-all docroot=/nonexistent
expect 7 WebServer web monitor port="$port"
expect 0 WebServer web start port="$port" CRM_meta_on_node=n1
expect 0 WebServer web start port="$port" CRM_meta_on_node=n1
expect 0 WebServer web monitor port="$port"
page=$(exec 3<>"/dev/tcp/127.0.0.1/$port" && printf 'GET / HTTP/1.0\r\n\r\n' >&3 && cat <&3)
present "the page names the node" grep -q 'Served by n1' <<<"$page"
expect 1 WebServer other start port="$port"
expect 0 WebServer web stop port="$port"
expect 0 WebServer web stop port="$port"
expect 7 WebServer web monitor port="$port"
mkdir "$scratch/it's \"odd\""
expect 0 WebServer web start port="$port" docroot="$scratch/it's \"odd\""
expect 0 WebServer web stop port="$port"

# VirtualIP, in a network namespace of its own
[ -x /usr/bin/lockstep ] || bin=/nonexistent expect 5 VirtualIP vip monitor ip=10.1.2.3
expect 6 VirtualIP vip validate-all
expect 6 VirtualIP vip validate-all ip=10.1.2.3/24
expect 6 VirtualIP vip validate-all ip=10.1.2.3 cidr_netmask=40
expect 5 VirtualIP vip validate-all ip=10.1.2.3 nic=nothere
if unshare --user --map-root-user --net true 2>/dev/null || unshare --net true 2>/dev/null; then
    export agents bin scratch
    export -f call expect problem
    if unshare --net true 2>/dev/null; then inside=(unshare --net); else inside=(unshare --user --map-root-user --net); fi
    # shellcheck disable=SC2016 # expanded inside the namespace
    "${inside[@]}" bash -u -c '
        failures=0 checks=0
        ip link add lan type veth peer name far && ip link set far up && ip addr add 10.1.2.1/24 dev lan && ip link set lan up || exit
        expect 7 VirtualIP vip monitor ip=10.1.2.3
        expect 0 VirtualIP vip start ip=10.1.2.3
        expect 0 VirtualIP vip start ip=10.1.2.3
        expect 0 VirtualIP vip monitor ip=10.1.2.3
        ip -o -4 addr show dev lan | grep -q "10.1.2.3/24" || problem "the address has not the prefix of its network"
        expect 0 VirtualIP vip stop ip=10.1.2.3
        expect 0 VirtualIP vip stop ip=10.1.2.3
        expect 7 VirtualIP vip monitor ip=10.1.2.3
        expect 0 VirtualIP vip start ip=fd00::3 nic=lan
        expect 0 VirtualIP vip monitor ip=fd00::3 nic=lan
        expect 0 VirtualIP vip stop ip=fd00::3 nic=lan
        expect 5 VirtualIP vip start ip=192.168.77.1
        exit $failures
    '
    failures=$((failures + $?))
else
    echo "agents: VirtualIP's life cycle is skipped: no right to make a network namespace"
fi

# fence_plugin
if [ -x /usr/lib/stonith/plugins/external/ssh ]; then
    hosts=$(printf 'action=list\nplugin=external/ssh\nhostlist=a,b\n' | "${fence%/*}/fence_plugin" | paste -sd' ')
    [ "$hosts" = "a b" ] || problem "the plugin external/ssh lists '$hosts', expected 'a b'"
fi

if "${fence%/*}/fence_plugin" --action=metadata --plugin=nosuch >/dev/null 2>&1; then
    problem "fence_plugin describes a plugin that is not there"
fi

# fence_lockstep_demo
node=$scratch/node
mkdir "$node"
expect_fence 1 action=off root=relative
expect_fence 1 action=off root=/
expect_fence 1 action=off
expect_fence 1 action=explode root="$node"
expect_fence 0 action=monitor root="$node"
expect_fence 2 action=status root="$node"
LOCKSTEP_ROOT=$node sleep 62 &
victim=$!
LOCKSTEP_ROOT=$node bash -c 'trap "" TERM HUP; sleep 63 & sleep 64' &
parent=$!
LOCKSTEP_ROOT=$node-other sleep 65 &
bystander=$!
disown -a
until [ "$(tr '\0' '\n' 2>/dev/null <"/proc/$bystander/environ" | grep -c '^LOCKSTEP_ROOT=.*-other$')" = 1 ]; do :; done
expect_fence 0 action=status root="$node"
expect_fence 0 action=reboot nodename=n1 plug=n1 root="$node/"
expect_fence 2 action=status root="$node"
for process in $victim $parent; do
    present "the fenced node's process $process is gone" bash -c "! kill -0 $process 2>/dev/null || grep -q ' Z ' /proc/$process/stat"
done
present "another node's process lives" kill -0 "$bystander"
kill "$bystander"
expect_fence 0 action=off root="$node"
expect_fence 0 action=on root="$node"

if command -v shellcheck >/dev/null; then
    present "shellcheck has something to say" shellcheck "$agents"/* "$agents/$controld" "$fence" Tests/integration/agents.sh
else
    echo "agents: shellcheck is not installed: the scripts are not linted"
fi

[ "$failures" = 0 ] || {
    echo "agents: $failures of $checks checks failed" >&2
    exit 1
}
echo "agents: $checks checks passed"
