#!/bin/bash
# Tests the Debian packages on freshly installed containers that run systemd. Two of them become a pair with verified fencing and a web
# server, and fail over, using only the commands in the tutorial. On a third, the package is installed, upgraded while a resource runs,
# protected from removal while it runs, removed and purged.
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
need lintian curl python3 cc pkg-config
clusterctl network "$bridge" 10.0.0 alpha beta gamma boards=100
trap '[ -z "${supply:-}" ] || kill "$supply" 2>/dev/null || true; remove_nodes' EXIT

# tutorial SECTION: prints the tutorial's commands and its comments for this test, except for those in the given section.
tutorial() { sed "/^### $1/,/^##/d" "$top/docs/tutorial.md" | grep -E '^((alpha|beta|gamma)#|<!--) ' | tr -s ' '; }
setup_commands() { tutorial "$1" | sed '/^<!-- protected/,$d'; }
# The README repeats both variants. This test types the one with a fence device, and Tests/machines the one with a witness.
diff <(setup_commands "With a witness") <(grep -E '^(alpha|beta)# ' "$top/README.md" | tr -s ' ') ||
    fail "the README's quick start differs from the tutorial"
diff <(setup_commands "With a fence device") <(sed -nE 's/^on (alpha|beta|gamma): +/\1# /p' "$top/README.md") ||
    fail "the README's commands for a witness differ from the tutorial"
count=$(setup_commands "With a witness" | wc -l)
[[ "$count" =~ ^[1-6]$ ]] || fail "the README needs $count commands for a protected service"

# Prepare Debian while the packages are built.
with_mirror "$top/Tests/harness/debian-tree" bookworm >/dev/null 2>&1 &
build_packages
use_debian bookworm
lintian --fail-on error,warning "$packages"/*.changes >"$scratch/lintian.log" 2>&1 &
judging=$!

# No file may belong to another package, so that lockstep can be installed alongside Pacemaker and Corosync in any order.
for package in "$packages"/{lockstep_,lockstep-witness_,liblockstep}*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar t | sed -n 's|^\.\(/.*[^/]\)$|\1|p'
done >"$scratch/files"
taken=$(xargs dpkg-query -S <"$scratch/files" 2>/dev/null | grep -v '^\(lib\)\?lockstep') || true
[ -z "$taken" ] || fail "files of other packages: $taken"

# 1. The pair of the tutorial. Each node has a BMC, of which only the power switch is simulated.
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
        ! at beta crm status | grep -q Attention || fail "something is still to be done: $(at beta crm status)"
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
kill $supply
supply=""
for name in alpha beta boards; do machine_off $name; done

# 2. The life of the package.
first_boot gamma
inside() { at gamma "$@"; }
install() { apt_get gamma "$@"; }
files() { inside find / -xdev -path /root -prune -o -path /var/cache -prune -o -path /tmp -prune -o -print | sort; }
# Install the dependencies first, because they stay when the packages are removed.
install_packages gamma libjansson4 libknet1 libmicrohttpd12 libstonithd26 libxml2 pacemaker-common pacemaker-resource-agents
files >"$scratch/before"

# After installation, the daemon stays disabled until it is configured.
install_packages gamma lockstep lockstep-compat
[ "$(inside systemctl is-enabled lockstepd)" = disabled ] || fail "the daemon starts unasked"
inside getent group haclient >/dev/null || fail "there is no group haclient"
[ "$(inside stat -c %G:%a /var/log/lockstep)" = lockstep-log:2750 ] || fail "the logs are open to others than their group"
# Packages that depend on Corosync or Pacemaker accept ours.
install --simulate install booth-pacemaker corosync-notifyd corosync-qdevice crmsh dlm-controld pcs resource-agents-paf sbd >"$scratch/plan"
if grep -E '^Remv|^Inst (corosync|pacemaker|pacemaker-cli-utils) ' "$scratch/plan"; then fail "a package does not accept lockstep-compat"; fi
for path in /etc/corosync/uidgid.d /usr/lib/ocf/resource.d/pacemaker/{controld,ping} /usr/share/pacemaker/pacemaker.rng /var/log/corosync; do
    inside test -e "$path" || fail "$path is missing"
done
clusterctl print-conf gamma=10.0.0.3 >"$disks/gamma/root/etc/corosync/corosync.conf"
inside corosync-keygen >/dev/null

# The unit also answers to the name that Pacemaker users know.
inside systemctl enable --now pacemaker 2>"$scratch/errors" || fail "not started: $(cat "$scratch/errors"; inside journalctl -u lockstepd)"
[ "$(inside systemctl is-active lockstepd)" = active ] || fail "pacemaker is not lockstepd"
inside systemctl show -P StatusText lockstepd | grep -q '^Ring' || fail "its status does not tell the ring"
[ "$(inside journalctl -u lockstepd | grep -c 'starting as node')" = 1 ] || fail "the journal has lines twice: $(inside journalctl -u lockstepd)"
# The connection to a remote node needs no package of Pacemaker's.
inside crm configure primitive r1 ocf:pacemaker:remote params server=192.0.2.9 meta target-role=Stopped || fail "no remote nodes here"
inside crm configure delete r1
inside crm configure property stonith-enabled=false
# A resource that systemd also starts causes a warning. Once the cluster manages the unit, a shutdown leaves stopping it to the cluster.
printf '[Service]\nExecStart=/bin/sleep 2000000\n[Install]\nWantedBy=multi-user.target\n' | inside tee /etc/systemd/system/nap.service >/dev/null
inside systemctl enable --quiet nap
inside crm configure primitive nap systemd:nap op monitor interval=1h 2>"$scratch/said"
grep -q 'systemctl disable nap' "$scratch/said" || fail "no word of a service that systemd starts, too: $(cat "$scratch/said")"
inside systemctl disable --quiet nap
wait_for 20 "the unit to start" inside systemctl is-active nap
for unit in nap.service resource-agents-deps.target; do
    inside systemctl show -P After lockstepd | grep -qw $unit || fail "at a shutdown $unit does not wait for lockstepd"
done
# systemd's signal triggers the monitor, long before its interval.
nap() { pgrep --ns "$(init gamma)" --nslist pid -f '^/bin/sleep 2000000'; }
inside crm_resource --wait
crashed=$(nap) crashed_at=$EPOCHREALTIME
kill -9 "$crashed"
is_replaced() { pid=$(nap) && [ "$pid" != "$crashed" ]; }
wait_for 30 "the failed unit to be restarted" is_replaced
noticed_at=$(inside journalctl -u lockstepd -o short-unix | sed -n '/running the monitor of nap/{s/ .*//p;q}')
unit_delay=$(((${noticed_at/./} - ${crashed_at/./}) / 1000))
inside crm --wait resource stop nap
inside crm configure delete nap
inside rm /etc/systemd/system/nap.service
inside crm configure primitive web ocf:lockstep:Process params command='sleep 1000000'
service() { pgrep --ns "$(init gamma)" --nslist pid -f '^sleep 1000000'; }
wait_for 20 "the service to start" service
web=$(service)
untouched() { [ "$(service)" = "$web" ] || fail "the service is not the same any more after $1"; }
runs_web() { inside crm resource locate web | grep -q 'running on'; }
daemon() { inside systemctl show -P MainPID lockstepd; }
first=$(daemon)

# The web UI is a separate service, for users who may log in to the node.
inside crm web enable >"$scratch/web" 2>&1 || fail "no web page: $(cat "$scratch/web"; inside journalctl -u lockstep-web)"
echo root:open-sesame | inside chpasswd
log_in() {
    nsenter --target "$(init gamma)" --net curl -sk -o "$scratch/web" -w '%{http_code}' https://10.0.0.3:7630/api/login \
        -H 'Content-Type: application/json' -d "{\"user\":\"root\",\"password\":\"$1\"}"
}
[ "$(log_in open-sesame)" = 200 ] || fail "root may not log in at the page: $(cat "$scratch/web"; inside journalctl -u lockstep-web)"
[ "$(log_in guess)" = 403 ] || fail "any password is good for the page"
inside crm web disable
[ "$(inside systemctl is-enabled lockstep-web)$(inside systemctl is-active lockstep-web)" = disabledinactive ] || fail "the page does not end"

dpkg-deb -R "$packages"/lockstep_*.deb "$scratch/later"
sed -i 's/^Version: .*/&.1/' "$scratch/later/DEBIAN/control"
dpkg-deb -Znone -b "$scratch/later" "$disks/gamma/root/root/later.deb" >/dev/null
install install ./later.deb >"$scratch/upgrade.log" 2>&1 || fail "no upgrade: $(cat "$scratch/upgrade.log")"
untouched "the upgrade"
[ "$(daemon)" = "$first" ] || fail "the upgrade has restarted the daemon"
# The command that the upgrade prints must work as it is.
advice=$(tr -d '\r' <"$scratch/upgrade.log" | sed -n 's/^  \(lockstep cluster upgrade\)/\1/p')
[ -n "$advice" ] || fail "the upgrade does not say how to continue: $(cat "$scratch/upgrade.log")"
inside sh -ec "$advice" >"$scratch/advice" 2>&1 || fail "\"$advice\" does not work: $(cat "$scratch/advice"; inside journalctl -n 30 -u lockstepd)"
[ "$(daemon)" != "$first" ] || fail "the daemon is still the old one"
wait_for 20 "the new daemon to know the service" runs_web
untouched "the restart"

# A killed daemon is restarted and finds its resource still running.
second=$(daemon)
is_back() { [ "$(inside systemctl is-active lockstepd)" = active ] && [ "$(daemon)" != "$second" ]; }
inside systemctl kill --kill-whom=main --signal=KILL lockstepd
wait_for 20 "the daemon to be started again" is_back
wait_for 20 "it to know the service" runs_web
untouched "the daemon's death"

if install remove lockstep >"$scratch/remove.log" 2>&1; then fail "the package went away beneath a service"; fi
grep -q 'systemctl disable --now lockstepd' "$scratch/remove.log" || fail "no word of what to do: $(cat "$scratch/remove.log")"
untouched "the attempt to remove the package"

inside systemctl disable --now lockstepd 2>/dev/null
if service >/dev/null; then fail "a node that left still runs its service"; fi
install purge lockstep lockstep-compat >"$scratch/purge.log" 2>&1 || fail "not purged: $(cat "$scratch/purge.log")"
files >"$scratch/after"
left=$(comm -13 "$scratch/before" "$scratch/after" | grep -v '^/var/\(log/journal\|lib/apt\|lib/dpkg\|lib/systemd\)/\|^/etc/[a-z]*-$') || true
[ -z "$left" ] || fail "left behind: $left"

# The two library packages alone are enough to build and run a program. The compiler is the host's.
install_packages gamma liblockstep1 liblockstep-dev
root=$disks/gamma/root
read -ra flags <<<"$(PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_LIBDIR=$(echo "$root"/usr/lib/*/pkgconfig) pkg-config --cflags --libs libSaTmr)"
cc -pthread -o "$root/root/timers" "$top/Tests/integration/ais-clients/tmr.c" "${flags[@]}"
inside ./timers >/dev/null || fail "the packaged libSaTmr does not work"

# The witness needs no other package of ours, starts by itself, and can read what root registers.
install_packages gamma lockstep-witness
is_serving() { inside journalctl -u lockstep-witness | grep -q 'on UDP port 7631'; }
wait_for 20 "the witness to start" is_serving
[ "$(inside systemctl is-enabled lockstep-witness)" = enabled ] || fail "the witness is not enabled"
printf '%064d\n' 1 | inside lockstep-witness add pair >/dev/null
[ "$(inside stat -c %U /var/lib/lockstep-witness/pair/key)" = lockstep-witness ] || fail "the witness cannot read its key"
install purge lockstep-witness >"$scratch/purge.log" 2>&1 || fail "cannot purge the witness: $(cat "$scratch/purge.log")"
inside test ! -e /var/lib/lockstep-witness || fail "the witness's keys were left behind"

# 3. An sbd that is enabled for Corosync starts and stops with lockstepd, with and without lockstep-compat, and resets a node whose daemon has
# died. There is no real watchdog here.
install_packages gamma lockstep procps sbd
printf 'SBD_WATCHDOG_DEV=/dev/null\nSBD_MOVE_TO_ROOT_CGROUP=no\nSBD_OPTS=-R\n' | inside tee /etc/default/sbd >/dev/null
inside lockstep cluster init --yes >"$scratch/init.log" 2>&1 || fail "no cluster alongside sbd: $(cat "$scratch/init.log"; inside journalctl -n 30)"
sbd_is() { [ "$(inside systemctl is-active sbd)" = "$1" ]; }
sbd_is active || fail "the node runs without its sbd"
for name in corosync pacemaker; do
    [ "$(inside systemctl is-active $name.service)" = active ] || fail "without Corosync and Pacemaker installed, the node is not $name.service"
done
inside lockstep --force cluster stop
wait_for 4 "sbd to end with the node" sbd_is inactive
install_packages gamma lockstep-compat
for verb in start restart; do
    inside timeout 30 systemctl $verb pacemaker || fail "no $verb alongside sbd: $(inside journalctl -n 30)"
done
is_watched() { inside journalctl "_SYSTEMD_INVOCATION_ID=$(inside systemctl show -P InvocationID sbd)" | grep -q 'Servant pcmk is healthy'; }
wait_for 20 "sbd to find the node healthy" is_watched
sleep 2 # sbd updates its state once a second
inside systemctl kill --kill-whom=main --signal=KILL lockstepd
wait_for 30 "sbd to reset the machine" is_off gamma

wait $judging || fail "lintian: $(cat "$scratch/lintian.log")"
echo "a protected web server by $count commands in $took s; installed, upgraded beneath a running service, purged; watched by sbd; a failed unit noticed in $unit_delay ms"
