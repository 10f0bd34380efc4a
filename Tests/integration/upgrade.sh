#!/bin/bash
# Runs the commands of docs/how-to/upgrade.md on three Debian nodes with systemd and SSH. Under HTTP load, one command upgrades their
# package from the previous release. Then the nodes are drained and rebooted, and one of them does not come back at first.
#
# LOCKSTEP_PREVIOUS can name a directory with another `lockstepd` to upgrade from, and optionally its `lockstep`.
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
need ssh-keygen python3 curl
# shellcheck source=../harness/daemon-variant.sh
. "$top/Tests/harness/daemon-variant.sh"
# shellcheck source=../harness/upgrade-trio.sh
. "$top/Tests/harness/upgrade-trio.sh"
shell() { at "$1" sh -c "PATH=/usr/local/bin:\$PATH; $2"; }

previous=${LOCKSTEP_PREVIOUS:-$(with_mirror "$top/tools/previous-release")} || {
    [ $? = 75 ] || fail "cannot build the previous release"
    skip "this clone lacks the previous release"
}
build_packages
dpkg-deb -R "$packages"/lockstep_*.deb "$scratch/old"
sed -i 's/^Version: .*/&~previous/' "$scratch/old/DEBIAN/control"
mv "$scratch/old/usr/sbin/lockstepd" "$scratch/new-lockstepd"
cp "$previous/lockstepd" "$scratch/old/usr/sbin/"
[ ! -e "$previous/lockstep" ] || cp "$previous/lockstep" "$scratch/old/usr/bin/"
dpkg-deb -Znone -b "$scratch/old" "$scratch/old.deb" >/dev/null
# A debug build needs the toolchain's libraries.
runtime=$(ldd "$previous/lockstepd" | sed -n 's|.*=> \(.*\)/libswiftCore.so .*|\1|p')

# The migration tests use the same system, so it is installed only once.
use_debian bookworm corosync crmsh libjansson4 openssh-server pacemaker pacemaker-cli-utils pcs
clusterctl network "$bridge" 10.0.0 "${nodes[@]}" client=100
ssh-keygen -q -t ed25519 -N '' -f "$scratch/key"
for node in "${nodes[@]}"; do
    new_disk "$node"
    root=$disks/$node/root
    rm -f "$root"/etc/systemd/system/multi-user.target.wants/{pcsd,corosync,pacemaker}* "$root"/etc/corosync/corosync.conf
    rm -rf "$root"/var/lib/apt/lists/*
    install -D -m 600 "$scratch/key" "$root/root/.ssh/id_ed25519"
    cp "$scratch/key.pub" "$root/root/.ssh/authorized_keys"
    printf 'StrictHostKeyChecking no\nLogLevel error\n' >"$root/root/.ssh/config"
    printf '[Service]\nExecStart=/bin/sleep 2000000\n' >"$root/etc/systemd/system/nap.service"
    ln -s /usr/bin/lockstep "$root/usr/local/bin/crm"
    cp "$scratch/old.deb" "$root/root/"
    [ -z "$runtime" ] || mount --mkdir --bind -o ro "$runtime" "$root$runtime"
    machine_on "$node"
done
slowly() { sleep 2 && "$@"; }
for node in "${nodes[@]}"; do
    wait_for 180 "$node to boot" slowly has_booted "$node"
    exits 0 "$node" "dpkg -i old.deb && rm old.deb"
done
form_cluster "primitive nap systemd:nap op monitor interval=30s"

# guide HEADING: runs the commands below that heading.
guide() {
    local node command lines
    lines=$(cd "$top/Tests" && python3 -c 'import sys; from harness import guides
for names, command in guides.commands("docs/how-to/upgrade.md", sys.argv[1]): print(*names, command)' "$1")
    while read -r node command; do exits 0 "$node" "$command" </dev/null; done <<<"$lines"
}
protocol() { curl -s --unix-socket "/proc/$(init alpha)/root/run/lockstep/lockstep.sock" http://localhost/v1/status | grep -oP '"protocol":\K\d+'; }
# runs_everywhere FILE: succeeds if that is the daemon that every node is running.
runs_everywhere() {
    local pid
    for pid in $(daemons "${nodes[@]}"); do cmp -s "/proc/$pid/exe" "$1" || return; done
}
services() {
    local node
    for node in "${nodes[@]}"; do pgrep --ns "$(init "$node")" --nslist pid -f '^/bin/sleep 2000000|http\.server' || true; done
}

runs_everywhere "$previous/lockstepd" || fail "the nodes do not run the previous daemon"
old_protocol=$(protocol)
running=$(services)
start_load
guide "Upgrading Lockstep"
runs_everywhere "$scratch/new-lockstepd" || fail "a node still runs the previous daemon"
[ "$(protocol)" = "$current" ] || fail "the upgraded daemons do not use protocol version $current"
guide "Restarting"
stop_load
[ "$(services)" = "$running" ] || fail "a service was restarted"
is_restored

# A container that reboots only powers off, so beta stays away.
others=$(daemons alpha gamma)
exits 1 alpha "crm cluster upgrade beta gamma --drain --reboot --timeout 60"
said "gave up after 60 s.*Not begun: gamma. beta is in standby"
[ "$(daemons alpha gamma)" = "$others" ] || fail "another node was restarted although beta is missing"
in_node client curl -fsS -m 30 -o /dev/null http://10.0.0.10:8080/ || fail "the service is down without beta"

boots=0
# Powers on the nodes that have rebooted. They come back with another MAC address.
power_on() {
    local node peer
    for node in "${nodes[@]}"; do
        is_off "$node" >/dev/null || continue
        machine_on "$node"
        boots=$((boots + 1))
        for peer in "${nodes[@]}"; do in_node "$peer" ip neighbour flush all; done
    done
}
# is_finished BOOTS
is_finished() { power_on && [ $boots = "$1" ] && ! ls "$disks"/*/root/var/lib/lockstep/upgrade.xml; }
# with_reboots BOOTS HEADING: runs `guide`, and waits for the end of the upgrade.
with_reboots() {
    guide "$2" &
    while kill -0 $! 2>/dev/null; do slowly power_on; done
    wait $!
    said "now reboots"
    wait_for 300 "the upgrade to finish on another node" slowly is_finished "$1"
    is_restored
}
with_reboots 2 "Resuming"
with_reboots 5 "Updating the kernel"

exits 1 alpha "crm cluster upgrade --drain --run false"
guide "Aborting"
is_restored
echo "upgraded from protocol version $old_protocol to $current with none of $requests requests failed; $boots reboots, resumed and aborted"
