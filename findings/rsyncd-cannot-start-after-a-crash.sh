#!/bin/bash
# resource-agents 4.12.0: after the rsync daemon has been killed, rsyncd stops with success, but cannot start on that node again.
#
# You would guess that a successful stop leaves the node ready for a start. The stop removes the PID file only if the daemon is running, and
# the start takes a stale file for an error. One crash thus moves the whole group, and a cleanup does not help. What to do: delete the PID file.
#
# Output: start 0; after the kill: stop 0, probe 1, start 1; without the PID file: start 0
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages or the namespaces cannot be had.
set -u
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
isolated() { unshare --map-root-user --net --pid --fork --mount-proc "$@"; }
# The daemon only has to write its PID file, so its version does not matter.
if ! { apt-get download -qq resource-agents=1:4.12.0-2 rsync libpopt0 2>/dev/null && isolated true; }; then
    echo "skipped: this needs resource-agents 4.12.0 and rsync from apt-get, and namespaces"
    exit 75
fi
for package in *.deb; do dpkg -x "$package" root; done

echo "pid file = $folder/rsyncd.pid" >rsyncd.conf
libraries=$(echo "$folder"/root/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH=$libraries OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=files
export OCF_RESKEY_binpath=$folder/root/usr/bin/rsync OCF_RESKEY_conffile=$folder/rsyncd.conf
result=$(isolated bash <<'END'
agent() { "$OCF_ROOT/resource.d/heartbeat/rsyncd" "$1" >/dev/null 2>&1 </dev/null; echo $?; sleep 1; }
echo -n "start $(agent start); "
kill -9 "$(cat rsyncd.pid)" && sleep 1
echo -n "after the kill: stop $(agent stop), probe $(agent monitor), start $(agent start); "
rm rsyncd.pid
echo "without the PID file: start $(agent start)"
END
)
echo "$result"
[ "$result" = "start 0; after the kill: stop 0, probe 1, start 1; without the PID file: start 0" ]
