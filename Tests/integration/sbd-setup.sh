#!/bin/bash
# `crm fencing setup` derives the timeouts of fence_sbd from a real SBD disk. Fencing then succeeds although the disk's msgwait is longer than
# both the agent's default timeout and the cluster's. No sbd daemon runs, so nothing is reset.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need losetup script sbd fence_sbd

truncate -s 4M "$scratch/disk.image"
disk=$(losetup --find --show "$scratch/disk.image") || skip "no loop device is available"
# A loop device that is detached while open disappears with its last user.
exec 3<"$disk"
losetup --detach "$disk"

make_pair
start_pair
# refuses MESSAGE PARAMETER...
refuses() {
    if on n1 fencing setup fence_sbd devices="$disk" "${@:2}" >"$scratch/output" 2>&1; then fail "the setup succeeded, but expected: $1"; fi
    grep -q "$1" "$scratch/output" || fail "expected '$1', got: $(cat "$scratch/output")"
}
refuses "could not read the SBD timeouts from $disk"
sbd -R -d "$disk" -1 15 -4 31 create >/dev/null
for node in n1 n2; do sbd -R -d "$disk" allocate $node >/dev/null 2>&1; done
refuses "power_timeout=30 is too short" power_timeout=30

echo n | script -qc "$bin/lockstep --root $scratch/n1 fencing setup fence_sbd devices=$disk" /dev/null >"$scratch/output"
if grep -qi plug "$scratch/output" || ! grep -q 'This will add' "$scratch/output"; then fail "unexpected prompts: $(cat "$scratch/output")"; fi

on n1 configure property stonith-timeout=20s
on n1 --wait fencing setup fence_sbd devices="$disk" >"$scratch/output" 2>&1 || fail "the setup failed: $(cat "$scratch/output")"
grep -q "power_timeout=41 pcmk_reboot_timeout=71" "$scratch/output" || fail "unexpected timeouts: $(cat "$scratch/output")"

power_off n2
wait_for 60 "n2 to be fenced" grep -q "n2 was fenced by n1" "$scratch/n1/daemon.log"
sbd -R -d "$disk" list | grep -q "n2.*reset" || fail "the disk has no reset message for n2"
echo "n2 was fenced through a disk with a msgwait of 31 s"
