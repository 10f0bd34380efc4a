#!/bin/bash
# A bundle runs in real podman containers. Its primitive is managed through pacemaker-remoted in the container. The cluster recovers it when
# the container is killed, and moves it to the other node. The image is built from Debian packages, without a registry.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need unshare nsenter podman crun iptables mmdebstrap /usr/lib/podman/netavark /usr/lib/ocf/resource.d/heartbeat/{podman,IPaddr2}

make_layer
mkdir -p "$scratch/shared" "$layer"/etc/{containers,pacemaker}
image=$scratch/shared/image
with_mirror "$top/Tests/harness/bootstrap-debian" --extract bookworm "$image" pacemaker-remote,pacemaker-resource-agents,base-files,bash,coreutils,dash,grep,mawk,sed \
    >"$scratch/image.log" 2>&1 || skip "the image cannot be built: $(tail -n 1 "$scratch/image.log")"
# The packages are only unpacked, so the accounts that they would create are missing.
printf 'root:x:0:0::/root:/bin/sh\nhacluster:x:189:189::/:/bin/false\n' >"$image/etc/passwd"
printf 'root:x:0:\nhaclient:x:189:\n' >"$image/etc/group"
head -c 256 /dev/urandom >"$layer/etc/pacemaker/authkey"
printf '127.0.0.1 localhost\n10.97.0.1 alpha\n10.97.0.2 beta\n' >"$layer/etc/hosts"
# The nodes are containers themselves. They must not create cgroups on the host, and cannot keep an overlay on their own overlay.
cat >"$layer/etc/containers/containers.conf" <<'CONF'
[containers]
cgroups = "disabled"
default_ulimits = []
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
runtime = "crun"
[network]
network_backend = "netavark"
CONF
cat >"$layer/etc/containers/storage.conf" <<'CONF'
[storage]
driver = "overlay"
runroot = "/run/containers/run"
graphroot = "/run/containers/graph"
CONF

make_namespaces alpha beta
for node in alpha beta; do
    clusterctl boot-overlay $node "$layer"
    # crun refuses a mixture of cgroup versions.
    succeeds $node "umount -R /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup && mount -o remount,bind,ro /sys/fs/cgroup"
    succeeds $node "tar -C /run/lab/image -c . | podman import - localhost/service"
done
succeeds beta "$(typed alpha "crm cluster init 2>/dev/null")"
succeeds alpha "crm configure load update -" <<'LINES'
property stonith-enabled=false
primitive service ocf:pacemaker:Dummy params state=/tmp/service.state op monitor interval=2s
bundle box podman image=localhost/service network ip-range-start=10.97.0.50 host-netmask=24 primitive service
location home box 100: alpha
LINES

# container NODE: prints the ID of the node's container if the service runs in it.
container() { typed "$1" "podman exec box-podman-0 test -e /tmp/service.state && podman ps --quiet" 2>/dev/null; }
# serves NODE [ID]: the service runs on the node, in another container than ID, and the status agrees.
serves() {
    local id
    id=$(container "$1") && [ "$id" != "${2:-}" ] && typed "$1" "crm status" | grep -q "box-0.*Started $1"
}
wait_for 90 "the service in a container on alpha" serves alpha
first=$(container alpha)
succeeds alpha "podman kill box-podman-0"
wait_for 120 "the service in a new container" serves alpha "$first"
succeeds alpha "crm node standby alpha"
wait_for 90 "the service in a container on beta" serves beta
[ -z "$(typed alpha "podman ps --quiet")" ] || fail "a container still runs on alpha"
echo "the bundle started in podman, was recovered after its container was killed, and moved"
