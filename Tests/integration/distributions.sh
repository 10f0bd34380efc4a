#!/bin/bash
# Tests the same package files on Debian 12, 13 and testing (SUITES overrides the list), with each release's own pcs, crmsh and DLM.
#   1. On systems that never had Pacemaker, a pair forms and fails over.
#   2. Beside a running Pacemaker, installing Lockstep changes nothing. Once Lockstep runs the cluster, it has Pacemaker's unit names.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=../harness/debian-nodes.sh
. "$(dirname "$0")/../harness/debian-nodes.sh"
clusterctl network "$bridge" 10.0.0 alpha beta
build_packages

# run NODE COMMAND...: fails the test if the command fails. The output is left in $scratch/output.
run() { at "$@" >"$scratch/output" 2>&1 </dev/null || fail "$suite: '${*:2}' failed on $1: $(cat "$scratch/output"; at "$1" journalctl -n 20)"; }
# prints TEXT NODE COMMAND...: fails the test unless the command's output contains the text.
prints() {
    at "${@:2}" >"$scratch/output" 2>&1 </dev/null || true
    grep -q -- "$1" "$scratch/output" || fail "$suite: '${*:3}' did not print '$1': $(cat "$scratch/output")"
}
service_on() { at "$1" pgrep -f '^sleep 1000000'; }
is_pair_online() { at "$1" lockstep status | grep -q 'Online: \[ alpha beta \]'; }
add_service() {
    run "$1" lockstep configure primitive db ocf:lockstep:Process params command='sleep 1000000' op monitor interval=10s
    wait_for 60 "$suite: the service to start" service_on "$1"
}

# check_shells NODE: pcs and crmsh must control Lockstep on a node that is the only one running.
check_shells() {
    local shell before
    # crmsh 4.4 uses SSH even for the local node.
    allow_ssh "$disks/$1/root"
    prints python "$1" head -n 1 /usr/sbin/crm
    before=$(service_on "$1")
    run "$1" crm resource restart db
    wait_for 60 "$suite: crmsh to restart the service" service_on "$1"
    [ "$(service_on "$1")" != "$before" ] || fail "$suite: crmsh did not restart the service"
    run "$1" pcs config
    for shell in pcs crm; do
        if [ $shell = pcs ]; then run "$1" pcs cluster stop --force; else run "$1" crm cluster stop; fi
        prints '^inactive' "$1" systemctl is-active lockstepd
        if service_on "$1"; then fail "$suite: the service still runs after '$shell cluster stop'"; fi
        run "$1" $shell cluster disable
        prints '^disabled' "$1" systemctl is-enabled lockstepd
        run "$1" $shell cluster start
        prints '^active' "$1" systemctl is-active lockstepd
        wait_for 60 "$suite: the service after '$shell cluster start'" service_on "$1"
        run "$1" $shell cluster enable
        prints '^enabled' "$1" systemctl is-enabled lockstepd
    done
}

without_pacemaker() {
    local node
    # pcs and resource-agents do not depend on Pacemaker, and take long to install.
    use_debian "$suite" pcs resource-agents
    no_op_fence_agent
    for node in alpha beta; do
        first_boot $node
        install_packages $node lockstep lockstep-compat
        cp "$scratch/fence/fence_known" "$disks/$node/root/usr/sbin/"
        clusterctl print-conf alpha=10.0.0.1 beta=10.0.0.2 "${encrypted[@]}" totem.token=5000 quorum.two_node=1 quorum.wait_for_all=0 \
            >"$disks/$node/root/etc/corosync/corosync.conf"
    done
    run alpha corosync-keygen
    cp -p "$disks"/{alpha,beta}/root/etc/corosync/authkey
    for node in alpha beta; do run $node systemctl enable --now pacemaker; done
    wait_for 60 "$suite: the pair" is_pair_online alpha
    run alpha crm node standby beta
    run alpha crm configure primitive fence stonith:fence_known params pcmk_host_list=alpha,beta
    add_service alpha
    run alpha crm configure rsc_defaults resource-stickiness=100
    run alpha crm node online beta

    # These use libxml2's parser and validator, in the tool and in the daemon.
    prints 'line 2' alpha cibadmin --create --scope resources --xml-text $'<primitive id="a">\n</other>'
    prints colour alpha cibadmin --create --scope constraints --xml-text '<rsc_location id="l" rsc="db" node="beta" score="1" colour="red"/>'
    prints 'Virtual IPv4\|virtual IPv4' alpha crm ra info ocf:heartbeat:IPaddr2

    prints "^Corosync Cluster Engine, version '3" alpha corosync -v
    prints 'lockstepd .* starting as node alpha' alpha corosync-blackbox

    install_packages beta crmsh dlm-controld liblockstep1 openssh-server
    prints '^installed' beta dpkg-query -W -f "\${db:Status-Status}" lockstep-compat
    service_on alpha >/dev/null || fail "$suite: the service has left alpha too early"
    machine_off alpha
    wait_for 60 "$suite: the failover" service_on beta
    check_dlm beta
    check_shells beta
    prints '[0-9]: date' beta pcs config checkpoint
    apt_get beta remove crmsh >/dev/null
    prints lockstep beta readlink /usr/sbin/crm
    machine_off beta
}

# check_dlm NODE: DLM's helper must see that node 1 was fenced, and `verify` must notice when the helper is broken.
check_dlm() {
    run "$1" dlm_stonith -n 1 -t 1
    run "$1" lockstep configure primitive dlm ocf:pacemaker:controld meta target-role=Stopped
    run "$1" lockstep configure verify
    if grep DLM "$scratch/output"; then fail "$suite: a false warning about DLM"; fi
    prints 'dlm_stonith cannot load libstonithd' "$1" \
        unshare --mount sh -c 'mount --bind /dev/null /usr/lib/*/libstonithd.so.*.*; lockstep configure verify'
    run "$1" lockstep configure property stonith-enabled=false
    prints 'DLM cannot fence' "$1" lockstep configure verify
}

beside_pacemaker() {
    local before
    use_debian "$suite" corosync crmsh openssh-server pacemaker pacemaker-cli-utils pcs
    first_boot alpha
    clusterctl print-conf alpha=10.0.0.1 "${encrypted[@]}" >"$disks/alpha/root/etc/corosync/corosync.conf"
    run alpha corosync-keygen
    run alpha systemctl restart corosync pacemaker
    units() { at alpha systemctl show -p Id,MainPID,ActiveState,UnitFileState corosync pacemaker; }
    before=$(units)
    install_packages alpha lockstep
    prints 'is running' alpha lockstep-unit-names on
    prints 'is running' alpha lockstep cluster start
    [ "$(units)" = "$before" ] || fail "$suite: Lockstep disturbed a running Pacemaker: $(units)"

    run alpha systemctl stop pacemaker corosync
    run alpha lockstep cluster start
    run alpha lockstep configure property stonith-enabled=false
    add_service alpha
    machine_off alpha
    machine_on alpha
    wait_for 90 "$suite: the service after a reboot" service_on alpha
    if at alpha pidof corosync pacemakerd; then fail "$suite: Pacemaker started at boot too"; fi
    check_shells alpha

    prints 'is running' alpha lockstep-unit-names off
    run alpha systemctl stop pacemaker
    run alpha lockstep-unit-names off
    prints '^disabled' alpha systemctl is-enabled lockstepd
    prints '^enabled' alpha systemctl is-enabled pacemaker
    run alpha systemctl start corosync
    run alpha pgrep -x corosync
    # Switching with systemctl alone works too.
    run alpha systemctl disable --now pacemaker corosync
    run alpha systemctl enable --now lockstepd
    prints lockstepd alpha systemctl show -P Id pacemaker
    wait_for 60 "$suite: the service" service_on alpha

    before=$(units && service_on alpha)
    install_packages alpha --reinstall corosync pacemaker
    [ "$(units && service_on alpha)" = "$before" ] || fail "$suite: upgrading Pacemaker's packages disturbed Lockstep: $(units)"
    install_packages alpha lockstep-compat
    [ "$(units && service_on alpha)" = "$before" ] || fail "$suite: removing Pacemaker's packages disturbed Lockstep: $(units)"
    run alpha pcs config
    run alpha systemctl stop pacemaker
    machine_off alpha
}

for suite in ${SUITES:-bookworm trixie testing}; do
    without_pacemaker
    beside_pacemaker
done
echo "a pair fails over, and pcs and crmsh control it, on ${SUITES:-bookworm trixie testing}"
