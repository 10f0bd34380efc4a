#!/bin/bash
# resource-agents 4.12.0 with podman 4.3.1: ocf:heartbeat:podman reports a successful stop, and leaves the container running, if its image has
# no /bin/true. Images that hold only one static program have none.
#
# You would guess that the agent asks podman for the container's state. It runs /bin/true in the container instead, and takes a failure to mean
# that there is nothing to stop. A cluster then starts a second copy on another node:
#
#   monitor: 1; stop: 0; running afterwards: true
#
# What to do: set monitor_cmd to a program that the image has. Needs root, and the libraries that podman and crun depend on.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had or no container starts.
set -u
packages=(podman=4.3.1+ds1-8+deb12u1+b3 resource-agents=1:4.12.0-2 crun conmon busybox-static)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
apt-get download -qq "${packages[@]}" 2>/dev/null || {
    echo "skipped: apt-get cannot download ${packages[*]}"
    exit 75
}
for package in *.deb; do dpkg -x "$package" root; done
printf '%s\n' '[containers]' 'cgroups = "disabled"' 'default_ulimits = []' 'netns = "host"' '[engine]' 'cgroup_manager = "cgroupfs"' \
    'events_logger = "none"' "runtime = '$folder/root/usr/bin/crun'" "conmon_path = ['$folder/root/usr/bin/conmon']" >containers.conf
printf '%s\n' '[storage]' 'driver = "vfs"' 'runroot = "/run/state"' 'graphroot = "/run/graph"' >storage.conf
export CONTAINERS_CONF=$folder/containers.conf CONTAINERS_STORAGE_CONF=$folder/storage.conf PATH=$folder/root/usr/bin:$PATH
export OCF_ROOT=$folder/root/usr/lib/ocf OCF_RESOURCE_INSTANCE=app OCF_RESKEY_image=localhost/app OCF_RESKEY_reuse=true

unshare --mount --net --pid --fork --mount-proc bash <<'END'
for directory in /run /var/lib /dev/shm; do mount -t tmpfs tmpfs $directory || exit 75; done
mount -t cgroup2 none /sys/fs/cgroup
tar -c -C root bin/busybox | podman import --quiet - localhost/app >/dev/null || exit 75
podman run --detach --name app localhost/app /bin/busybox sleep 600 >/dev/null || exit 75
agent() { "$OCF_ROOT/resource.d/heartbeat/podman" "$1" </dev/null >/dev/null 2>&1; echo $?; }
seen="monitor: $(agent monitor); stop: $(agent stop); running afterwards: $(podman container inspect --format '{{.State.Running}}' app)"
echo "$seen"
[ "$seen" = "monitor: 1; stop: 0; running afterwards: true" ]
END
