#!/bin/bash
# dlm-controld 4.3.0-3 in Debian 13: DLM's fencing helper cannot reach Pacemaker, even with Pacemaker's libraries installed.
#
# You would guess that the helper fits the Pacemaker of its release. But dlm_stonith loads libstonithd.so.26 (Pacemaker 2) at run time, and
# Debian 13 has only libstonithd.so.56. No package dependency shows this. The helper exits with 177 (-ELIBACC), and DLM waits for it to
# succeed before it recovers from a node failure. What to do: link libstonithd.so.26 to libstonithd.so.56.
#
# Needs root and mmdebstrap. Exit status: 0 when the behaviour is as described, 1 when it has changed, 75 when the packages are unavailable.
set -u
root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
mmdebstrap --quiet --variant=extract --include=base-files,dlm-controld=4.3.0-3,libstonithd56=3.0.0-2 trixie "$root" || {
    echo "skipped: cannot download Debian 13's packages"
    exit 75
}
# In its own network namespace, the helper cannot reach a cluster on this host.
helper() { unshare --net chroot "$root" /usr/sbin/dlm_stonith -n 99 -t 1; }
helper
shipped=$?
ln -sr "$root"/usr/lib/*/libstonithd.so.56 "$root/usr/lib/libstonithd.so.26"
helper
linked=$?
echo "dlm_stonith exits with $shipped as shipped, and with $linked (no cluster) once it finds the library"
[ $shipped = 177 ] && [ $linked != 177 ]
