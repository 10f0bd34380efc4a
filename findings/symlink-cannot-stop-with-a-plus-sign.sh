#!/bin/bash
# resource-agents 4.12.0: if the target's path contains a plus sign, symlink creates the link, but then fails to start and to stop.
#
# You would guess that any existing directory can be the target. The agent uses the path as a regular expression, so it takes its own link for a
# foreign one. A failed stop gets the node fenced, and the next node fails in the same way. What to do: rename the target.
#
# Output: app-1.2: start 0, stop 0, link removed; app-1.2+deb12: start 5, stop 5, link left
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the package cannot be had.
set -u
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder" || exit 75
apt-get download -qq resource-agents=1:4.12.0-2 2>/dev/null || { echo "skipped: this needs resource-agents 4.12.0 from apt-get" && exit 75; }
dpkg -x resource-agents_*.deb root

export OCF_ROOT=$folder/root/usr/lib/ocf HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=link OCF_RESKEY_link=$folder/current
agent() { OCF_RESKEY_target=$folder/$2 "$OCF_ROOT/resource.d/heartbeat/symlink" "$1" >/dev/null 2>&1 </dev/null; echo $?; }
try() {
    mkdir "$1"
    echo "$1: start $(agent start "$1"), stop $(agent stop "$1"), link $([ -L current ] && echo left || echo removed)"
}
result="$(try app-1.2); $(try app-1.2+deb12)"
echo "$result"
[ "$result" = "app-1.2: start 0, stop 0, link removed; app-1.2+deb12: start 5, stop 5, link left" ]
