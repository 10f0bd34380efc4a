#!/bin/bash
# fence_sbd 4.12.1 with sbd 1.5.2: a node that has not read a test message cannot be fenced.
#
# You would guess that `sbd message NODE test` is harmless. But the message stays in the slot if the node is down or hangs, and the agent knows only
# "clear", "reset" and "off" there. It then fails without writing anything:
#
#   slot "clear"    action=reboot    "Success: Rebooted", status 0                                      slot "reset"
#   slot "test"     action=reboot    "Failed: Unable to obtain correct plug status ...", status 1       slot "test"
#
# What to do: if a node does not answer a test, run `sbd message NODE clear`. Needs a free loop device.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when something is lacking (see fence.bash).
packages="sbd=1.5.2-1 libaio1 libcib27 libcmap4 libcorosync-common4 libcpg4 libcfg7 libcrmcluster29 libcrmcommon34 libglib2.0-0 libicu72 libpe-rules26
    libpe-status28 libqb100 libquorum5 libvotequorum8 libxml2 libxslt1.1"
# shellcheck source-path=SCRIPTDIR source=fence.bash
. "$(dirname "$0")/fence.bash"

truncate -s 8M disk
disk=$(losetup --find --show disk) || { echo "skipped: needs a loop device"; exit 75; }
trap 'losetup --detach "$disk"' EXIT
sbd() { "$root/usr/sbin/sbd" -d "$disk" "$@"; }
{ sbd -1 1 -4 2 create && sbd allocate n2; } >/dev/null 2>&1 || exit 75

after() { # MESSAGE
    sbd message n2 "$1"
    echo "$(fence fence_sbd action=reboot "devices=$disk" "sbd_path=$root/usr/sbin/sbd" plug=n2), slot $(sbd list | cut -f 3)"
}
expect "clear" "$(after clear)" "Success: Rebooted (0), slot reset"
expect "test" "$(after test)" "*Failed: Unable to obtain correct plug status* (1), slot test"
