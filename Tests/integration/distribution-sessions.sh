#!/bin/bash
# Runs command-line sessions with the pcs and crmsh of Debian 12, 13 and testing, on nodes with systemd. With and without Pacemaker's
# packages, each command must have the same exit status and resulting configuration as on that release's Pacemaker.
#
# SUITES, SIDES and SESSIONS override the releases, the sides of compare-sessions and the session files. KEEP names a directory for the
# transcripts.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
clusterctl network "$bridge" 10.77.0 n1 n2
build_packages

# prepare SUITE SIDE: installs one node, and selects its disk as the system for the following pairs.
prepare() {
    use_debian "$1" corosync crmsh openssh-server pacemaker pacemaker-cli-utils pcs
    new_disk n1
    rm "$disks"/n1/root/etc/systemd/system/multi-user.target.wants/{corosync,pacemaker,pcsd*}.service
    machine_on n1
    wait_for 90 "n1 to boot" has_booted n1
    case $2 in
    mixed) install_packages n1 lockstep && at n1 lockstep-unit-names on 2>/dev/null ;;
    lockstep) install_packages n1 --purge lockstep lockstep-compat ;;
    esac
    clusterctl print-conf n1=10.77.0.1 n2=10.77.0.2 "${encrypted[@]}" totem.token=5000 quorum.two_node=1 >"$disks/n1/root/etc/corosync/corosync.conf"
    echo "10.77.0.2 n2" >>"$disks/n1/root/etc/hosts"
    at n1 corosync-keygen >/dev/null
    machine_off n1
    cp -a "$disks/n1/files" "$disks/$1-$2"
    tree=$disks/$1-$2:$tree
}

is_pair_online() { at n1 crm_mon -1 | grep -q 'Online: \[ n1 n2 \]'; }

status=0
for suite in ${SUITES:-bookworm trixie testing}; do
    for side in ${SIDES:-pacemaker mixed lockstep}; do
        prepare "$suite" "$side"
        for file in ${SESSIONS:-$top/Tests/scenarios/sessions/*.txt}; do
            machine_off n2
            for node in n1 n2; do first_boot $node; done
            for node in n1 n2; do at $node systemctl start pacemaker; done
            wait_for 120 "$suite: the pair of the side $side" is_pair_online
            "$top/Tests/scenarios/compare-sessions" --node "$(init n1)" --keep "${KEEP:-$scratch}/$suite" --sides "$side" --limit 300 "$file" \
                >"$scratch/output" 2>&1 || status=1
            sed "1s/^/$suite: /" "$scratch/output"
        done
        machine_off n2
    done
done
[ $status = 0 ] || fail "the commands above end differently than on Pacemaker"
