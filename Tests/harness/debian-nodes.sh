# shellcheck shell=bash disable=SC2034
# For integration tests whose nodes are clean Debian systems, booted as containers with their own systemd. Source this file first, in
# place of library.sh:
#
#   clusterctl network "$bridge" 10.0.0 alpha beta
#   build_packages
#   use_debian trixie pacemaker pcs
#   first_boot alpha
#   install_packages alpha lockstep lockstep-compat
#   at alpha crm cluster init --yes

# The test runs in its own mount namespace, so that its mounts disappear however it ends.
if [ "$(id -u)" = 0 ] && [ "${LOCKSTEP_MOUNTS_OWNER:-}" != $$ ]; then exec env LOCKSTEP_MOUNTS_OWNER=$$ unshare --mount bash "$0" "$@"; fi
# shellcheck source-path=SCRIPTDIR source=../integration/library.sh
. "$(dirname "${BASH_SOURCE[0]}")/../integration/library.sh"
need_root
need mmdebstrap

# A node's files are below $disks/NODE/root. Its changes are kept in memory.
disks=$scratch/disks
mkdir "$disks"
mount -t tmpfs tmpfs "$disks"
remove_nodes() {
    local status=0
    cd /
    clusterctl check || status=$?
    umount --recursive --lazy "$disks"
    clean_up
    [ $status = 0 ] || exit $status
}
trap remove_nodes EXIT

# build_packages: builds Lockstep's packages in $packages. To use existing ones instead, set LOCKSTEP_PACKAGES to their directory.
packages=${LOCKSTEP_PACKAGES:-$scratch/packages}
build_packages() {
    [ -z "${LOCKSTEP_PACKAGES:-}" ] || return 0
    need dh
    LOCKSTEP_BIN=$bin PACKAGES=$packages DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 \
        "$top/Tests/harness/shared-output" PACKAGES "$top/packaging/build" deb >"$scratch/build.log" 2>&1 ||
        fail "cannot build the packages: $(cat "$scratch/build.log")"
}

# use_debian SUITE [PACKAGE...]: selects the system that first_boot installs.
use_debian() {
    tree=$(with_mirror "$top/Tests/harness/debian-tree" "$@" 2>"$scratch/tree.log") || skip "cannot install Debian $1: $(tail -n 1 "$scratch/tree.log")"
}

# new_disk NODE: powers the node off and gives it a fresh installation, with Lockstep's package files in /root.
new_disk() {
    local disk=$disks/$1
    machine_off "$1"
    ! mountpoint -q "$disk/root" || umount --lazy "$disk/root"
    rm -rf "$disk"
    mkdir -p "$disk"/{root,files,work}
    mount -t overlay overlay "$disk/root" -o "lowerdir=$tree,upperdir=$disk/files,workdir=$disk/work"
    [ ! -d "$packages" ] || cp "$packages"/*.deb "$disk/root/root/"
}

# allow_ssh ROOT: lets root log in to every node that has the files below ROOT.
allow_ssh() {
    need ssh-keygen
    mkdir -p "$1/root/.ssh"
    ssh-keygen -q -t ed25519 -N '' -f "$1/root/.ssh/id_ed25519"
    cp "$1"/root/.ssh/{id_ed25519.pub,authorized_keys}
    printf 'StrictHostKeyChecking no\nLogLevel error\n' >"$1/root/.ssh/config"
}

# first_boot NODE: boots the node from a fresh installation and waits until its systemd has finished starting.
first_boot() {
    new_disk "$1"
    machine_on "$1"
    for _ in $(seq 450); do
        if has_booted "$1"; then return; fi
        sleep 0.2
    done
    skip "systemd does not run in a namespace here: $(tail -n 1 "$scratch/$1.log")"
}

machine_on() { clusterctl boot-systemd "$1" "$disks/$1/root"; }
machine_off() { clusterctl power-off "$1"; }
has_booted() { [[ $(at "$1" systemctl is-system-running 2>/dev/null) =~ running|degraded ]]; }

is_off() { ! init "$1"; }

container=(--mount --pid --ipc --uts --cgroup --wdns=/root)
enter() { nsenter --target "$(init "$1")" "${container[@]}" "${@:2}"; }

# at NODE COMMAND...: runs a command as root on the node.
at() { enter "$1" --net -- env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"; }

# apt_get NODE WORDS...: runs apt-get on the node, using the host's network.
apt_get() {
    with_mirror nsenter --target "$(init "$1")" "${container[@]}" -- env DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get -y --no-install-recommends "${@:2}"
}

# install_packages NODE PACKAGE...: installs Lockstep's or Debian's packages by name, or fails the test.
install_packages() {
    local name words=()
    for name in "${@:2}"; do
        case $name in *lockstep*) words+=("./$(basename "$packages/$name"_*.deb)") ;; *) words+=("$name") ;; esac
    done
    apt_get "$1" install "${words[@]}" >"$scratch/$1.apt" 2>&1 </dev/null || fail "cannot install ${*:2} on $1: $(tail -n 30 "$scratch/$1.apt")"
}
