# shellcheck shell=bash
# mount_for_systemd ROOT: mounts the /sys and /dev of a container, in which systemd cannot reach the host's devices or kernel settings.
mount_for_systemd() {
    local root=$1 device staging=$1/run/dev
    mount --bind "$root/proc/sys" "$root/proc/sys" && mount -o remount,bind,ro "$root/proc/sys"
    mount -t sysfs -o ro sysfs "$root/sys"
    mount --mkdir -t tmpfs -o mode=755 tmpfs "$staging"
    for device in null zero full random urandom tty; do touch "$staging/$device" && mount --bind "/dev/$device" "$staging/$device"; done
    mount --mkdir -t tmpfs tmpfs "$staging/shm"
    mount --mkdir -t devpts -o newinstance,ptmxmode=0666 devpts "$staging/pts" && ln -s pts/ptmx "$staging/ptmx"
    ln -s /proc/self/fd "$staging/fd"
    mount --move "$staging" "$root/dev" && rmdir "$staging"
    if grep -q '^0::' /proc/self/cgroup; then
        mount -t cgroup2 cgroup "$root/sys/fs/cgroup"
    else
        mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
        mount --mkdir -t cgroup -o none,name=systemd cgroup "$root/sys/fs/cgroup/systemd"
    fi
}
