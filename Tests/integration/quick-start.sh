#!/bin/bash
# Two freshly installed containers that run systemd get the Debian packages, become a pair with verified fencing and a web server, and fail
# over, using only the commands in the tutorial.
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
need curl python3
clusterctl network "$bridge" 10.0.0 alpha beta boards=100
trap '[ -z "${supply:-}" ] || kill "$supply" 2>/dev/null || true; remove_nodes' EXIT

# tutorial SECTION: prints the tutorial's commands and its comments for this test, except for those in the given section.
tutorial() { sed "/^### $1/,/^##/d" "$top/docs/tutorial.md" | grep -E '^((alpha|beta|gamma)#|<!--) ' | tr -s ' '; }
count=$(tutorial "With a witness" | sed '/^<!-- protected/,$d' | wc -l)
[[ "$count" =~ ^[1-6]$ ]] || fail "the tutorial needs $count commands for a protected service"

# Prepare Debian while the packages are built.
with_mirror "$top/Tests/harness/debian-tree" bookworm >/dev/null 2>&1 &
build_packages
use_debian bookworm

# Each node has a BMC, of which only the power switch is simulated.
first_boot boards
apt_get boards install python3-pyghmi >"$scratch/boards.log" 2>&1 || fail "no boards: $(tail "$scratch/boards.log")"
power=$disks/boards/root/root
cat >"$power/board.py" <<'END'
import os
import sys

from pyghmi.ipmi.bmc import Bmc

name, address = sys.argv[1:]


class Board(Bmc):
    def get_power_state(self):
        return "off" if os.path.exists(f"{name}.is-off") else "on"

    def power_off(self):
        open(f"{name}.off", "w").close()

    def power_on(self):
        open(f"{name}.on", "w").close()


Board({"admin": "swordfish"}, address="::ffff:" + address).listen()
END
# Carries out the BMCs' power commands.
supply() {
    trap - EXIT
    local name
    while sleep 0.05; do
        for name in alpha beta; do
            if [ -e "$power/$name.off" ]; then
                machine_off $name
                mv "$power/$name.off" "$power/$name.is-off"
            elif [ -e "$power/$name.on" ]; then
                rm "$power/$name.on" "$power/$name.is-off"
                while [ -e "$power/slow-boot" ]; do sleep 0.2; done
                machine_on $name
            fi
        done
    done
}
number=100
for name in alpha beta; do
    board=10.0.0.$((++number))
    at boards ip address add "$board/24" dev eth0
    at boards python3 board.py $name "$board" >>"$scratch/boards.log" 2>&1 </dev/null &
    disown
    first_boot $name
done
# The tutorial's commands run without a route to the mirror.
install_packages alpha --download-only --install-recommends lockstep lockstep-compat apache2
cp "$disks"/alpha/root/var/cache/apt/archives/*.deb "$disks/beta/root/var/cache/apt/archives/"
supply &
supply=$!

# type_there NODE COMMAND: runs a command on a terminal, giving these answers and accepting the defaults otherwise.
type_there() {
    "$top/Tests/harness/answer-prompts" "continue? [Y/n]=" "Fence agent:=fence_ipmilan" "for alpha:=10.0.0.101" "for beta:=10.0.0.102" \
        "name:=admin" "passphrase:=swordfish" "(y/n)=y" -- \
        nsenter --target "$(init "$1")" --mount --pid --ipc --uts --cgroup --net --wdns=/root -- \
        env -i HOME=/root TERM=dumb DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin \
        sh -c "$2" >"$scratch/$1.screen" 2>&1
}
proven() { [ "$(at beta crm fencing status 2>/dev/null | grep -c 'tested successfully on')" = 2 ]; }
answers() { nsenter --target "$(init boards)" --net curl -sf -m 1 http://10.0.0.10/ | grep -q Apache; }
both() { at beta crm status | grep -q 'Online: \[ alpha beta \]'; }
serves() { at beta crm resource locate web | grep -qw "$1" && answers; }
# follow_comment TEXT: does or checks what the tutorial describes in words at this point.
follow_comment() {
    case $1 in
    protected)
        wait_for 60 "both nodes to pass the fencing test: $(cat "$screen")" proven
        wait_for 60 "the web server" answers
        took=$(($(date +%s) - began))
        wait_for 60 "alpha to be back" both
        # The tutorial explains the one warning that remains.
        ! at beta crm status | sed -n '/^Attention/,/^$/p' | grep -v 'together with its BMC' | grep -q '[*]' ||
            fail "something is still to be done: $(at beta crm status)"
        ;;
    "serving on "*)
        (wait_for 60 "the web server on ${1##* }" serves "${1##* }") ||
            fail "after '$command': $(at beta crm status; at beta journalctl --unit lockstepd --lines 60; tail "$scratch/boards.log")"
        rm -f "$power/slow-boot"
        ;;
    # A container could otherwise be back before its fence agent has returned, and get the web server again.
    "power off "*) touch "$power/slow-boot" "$power/${1##* }.off" ;;
    *) fail "unknown comment in the tutorial: $1" ;;
    esac
}
began=$(date +%s) installing=()
while IFS= read -r line; do
    if [[ $line =~ ^'<!-- '(.*)' -->'$ ]]; then
        follow_comment "${BASH_REMATCH[1]}" </dev/null
        continue
    fi
    machine=${line%%#*} status=0
    read -r command <<<"${line#*#}"
    case $command in
    "apt "*) # An administrator would install on both nodes in parallel.
        type_there "$machine" "$command" </dev/null &
        installing+=($!)
        continue
        ;;
    *"cluster join "*) command="crm cluster join $token" ;;
    esac
    for job in "${installing[@]}"; do wait "$job" || fail "not installed: $(tail -n 20 "$scratch"/*.screen)"; done
    installing=()
    type_there "$machine" "$command" </dev/null || status=$?
    screen=$scratch/$machine.screen
    { echo "$line" && cat "$screen"; } >>"${SCREENS:-/dev/null}"
    # The fencing test powers off the node on which it runs.
    case $status/$command in 0/* | */"crm fencing setup") ;; *) fail "$line: status $status: $(cat "$screen")" ;; esac
    ! grep -q "crm cluster join" "$screen" || token=$(tr -d '\r' <"$screen" | sed -n 's/^crm cluster join //p')
done < <(tutorial "With a witness")
at beta crm history outages web 2>&1 | grep 'because alpha was lost' >/dev/null || fail "the history lacks the failover"
wait_for 60 "alpha to be back after the failover" both
for name in alpha beta; do
    [ "$(at $name systemctl is-enabled apache2)" = disabled ] || fail "systemd starts the web server on $name as well"
done
echo "a protected web server with $count commands in $took s"
