#!/bin/bash
# Tests the Debian packages on a freshly installed container that runs systemd. They are installed, upgraded while a resource runs, protected
# from removal while it runs, removed and purged.
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
need lintian curl cc pkg-config
clusterctl network "$bridge" 10.0.0 gamma=3

# Prepare Debian while the packages are built.
with_mirror "$top/Tests/harness/debian-tree" bookworm >/dev/null 2>&1 &
build_packages
use_debian bookworm
lintian --fail-on error,warning "$packages"/*.changes >"$scratch/lintian.log" 2>&1 &
linting=$!

# No file may belong to another package, so that lockstep can be installed alongside Pacemaker and Corosync in any order.
for package in "$packages"/{lockstep_,lockstep-witness_,liblockstep}*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar t | sed -n 's|^\.\(/.*[^/]\)$|\1|p'
done >"$scratch/files"
taken=$(xargs dpkg-query -S <"$scratch/files" 2>/dev/null | grep -v '^\(lib\)\?lockstep') || true
[ -z "$taken" ] || fail "files of other packages: $taken"

# 1. The life of the package.
first_boot gamma
inside() { at gamma "$@"; }
install() { apt_get gamma "$@"; }
files() { inside find / -xdev -path /root -prune -o -path /var/cache -prune -o -path /tmp -prune -o -print | sort; }
# Install the dependencies first, because they stay when the packages are removed.
install_packages gamma libcurl4 libjansson4 libknet1 libmicrohttpd12 libstonithd26 libxml2 pacemaker-common pacemaker-resource-agents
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
# Once the cluster manages a unit, the boot does not start it, and a shutdown leaves stopping it to the cluster.
printf '[Service]\nExecStart=/bin/sleep 2000000\n[Install]\nWantedBy=multi-user.target\n' | inside tee /etc/systemd/system/nap.service >/dev/null
inside systemctl enable --quiet nap
inside crm configure primitive nap systemd:nap op monitor interval=1h
is_disabled() { ! inside systemctl is-enabled --quiet nap; }
wait_for 30 "the unit to be disabled at boot" is_disabled
wait_for 20 "the unit to start" inside systemctl is-active nap
inside systemctl show -P After lockstep-handover.service | grep -qw nap.service || fail "at a shutdown nap.service does not wait"
inside systemctl show -P After lockstepd | grep -qw resource-agents-deps.target || fail "at a shutdown the agents' dependencies do not wait"
# systemd's signal triggers the monitor, long before its interval.
nap() { pgrep --ns "$(init gamma)" --nslist pid -f '^/bin/sleep 2000000'; }
inside crm_resource --wait
crashed=$(nap) crashed_at=$EPOCHREALTIME
kill -9 "$crashed"
is_replaced() { pid=$(nap) && [ "$pid" != "$crashed" ]; }
wait_for 30 "the failed unit to be restarted" is_replaced
noticed_at=$(inside journalctl -u lockstepd -o short-unix | sed -n '/running the monitor of nap/{s/ .*//p;q}')
unit_delay=$(((${noticed_at/./} - ${crashed_at/./}) / 1000))
# This gate must go with the package.
wait_for 30 "the gate" inside test -e /etc/systemd/system/nap.service.d/zz-lockstep-alone-may-start-this.conf
inside crm --wait resource stop nap
inside crm --wait resource cleanup nap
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

# As Debian's corosync does, this package owns corosync.conf.
# shellcheck disable=SC2016
inside sh -ec 'cd /tmp; file=/etc/corosync/corosync.conf; mkdir -p owner/DEBIAN owner/etc/corosync; cp $file owner$file; cp $file expected
    printf "Package: owner\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: owner\n" >owner/DEBIAN/control
    echo $file >owner/DEBIAN/conffiles; dpkg-deb --build owner; dpkg --install owner.deb; dpkg --remove owner; dpkg --purge owner
    cmp expected $file' >"$scratch/owner.log" 2>&1 || fail "corosync.conf was purged: $(cat "$scratch/owner.log")"

if install remove lockstep >"$scratch/remove.log" 2>&1; then fail "the package went away beneath a service"; fi
grep -q 'systemctl disable --now lockstepd' "$scratch/remove.log" || fail "no word of what to do: $(cat "$scratch/remove.log")"
untouched "the attempt to remove the package"

inside systemctl disable --now lockstepd 2>/dev/null
if service >/dev/null; then fail "a node that left still runs its service"; fi
inside install -D /dev/null /var/lib/pacemaker/lrm/secrets/fence/password
install purge lockstep lockstep-compat >"$scratch/purge.log" 2>&1 || fail "not purged: $(cat "$scratch/purge.log")"
inside test ! -e /var/lib/pacemaker/lrm/secrets || fail "the stored passwords were left behind"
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

# 2. An sbd that is enabled for Corosync starts and stops with lockstepd, with and without lockstep-compat, and resets a node whose daemon has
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

wait $linting || fail "lintian: $(cat "$scratch/lintian.log")"
echo "installed, upgraded beneath a running service, purged; watched by sbd; a failed unit noticed in $unit_delay ms"
