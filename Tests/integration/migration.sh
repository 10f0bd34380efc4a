#!/bin/bash
# Migrates a pair from Pacemaker 2.1 (Debian 12) to Lockstep and back, with the commands in docs/how-to/migration.md.
# `make test-long` also runs it with SUITES=trixie, for Pacemaker 3.0.
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=../harness/migration-pair.sh
. "$(dirname "$0")/../harness/migration-pair.sh"

# follow_guide NODE STACK: runs the guide's commands for that node, which must lead to STACK.
follow_guide() {
    local host drop_in=50-pacemaker.conf
    [ "$2" = pacemaker ] || drop_in=zz-lockstep-runs-this.conf
    at "$1" sh -ec "$(sed -n "s/^$1# //p" "$top/docs/how-to/migration.md")" >"$output" 2>&1 || fail "the guide failed: $(cat "$output")"
    runs "$2"
    untouched
    [ "$({ at alpha ls /run/systemd/system/nap.service.d || at beta ls /run/systemd/system/nap.service.d; } 2>/dev/null)" = "$drop_in" ] ||
        fail "the systemd resource does not have the drop-in of $2"
    for host in alpha beta; do
        if [ "$2" = lockstep ]; then
            wait_for 60 "the gate on $host" at $host test -e /etc/systemd/system/nap.service.d/zz-lockstep-alone-may-start-this.conf
        else
            [ -z "$(at $host find /etc/systemd/system -name 'zz-lockstep*')" ] || fail "a gate is left on $host"
        fi
    done
}

survives_power_failure() {
    check_safety
    cut_power alpha beta
    # beta is right to fence alpha, which loses power first.
    : >"$actions"
    boot alpha beta
    remember
    runs "$1"
}

keeps_dampening() {
    at beta attrd_updater --name note --update delayed
    sleep 2
    ! at beta cibadmin --query | grep 'value="delayed"' || fail "the attribute has lost its dampening"
}

test_refusals() {
    at beta sh -ec 'mkdir /run/systemd/system/pacemaker.service.d
        printf "[Service]\nKillMode=mixed\n" >/run/systemd/system/pacemaker.service.d/kill.conf
        systemctl daemon-reload
        systemd-run --quiet --unit=client --property=Requires=corosync.service sleep 3000'
    at beta sh -ec 'printf "#!/bin/sh\nexit 3\n" | install /dev/stdin /etc/init.d/legacy
        cibadmin --create --scope resources --xml-pipe; crm_resource --wait' <<'END'
<primitive id="legacy" class="service" type="legacy"><meta_attributes id="legacy-meta">
<nvpair id="legacy-role" name="target-role" value="Stopped"/></meta_attributes></primitive>
END
    migrate 107 alpha
    said "would kill the resources on beta.*will stop client.service on beta"
    at beta sh -ec 'crm_resource --delete --resource legacy --resource-type primitive; crm_resource --cleanup; crm_resource --wait'
    at beta sh -ec 'systemctl stop client; rm -r /run/systemd/system/pacemaker.service.d; systemctl daemon-reload'
}

test_rollbacks() {
    # Lockstep does not start on the second node.
    at beta sh -ec 'mkdir /run/systemd/system/lockstepd.service.d
        printf "[Service]\nExecStartPre=/bin/false\n" >/run/systemd/system/lockstepd.service.d/fail.conf'
    migrate 1 alpha
    said "could not start Lockstep on beta.*was rolled back"
    at beta sh -ec 'rm -r /run/systemd/system/lockstepd.service.d; systemctl daemon-reload'
    runs pacemaker
    untouched

    # An agent does not find its resource under Lockstep.
    # shellcheck disable=SC2016
    echo '[ "$1 $OCF_RESOURCE_INSTANCE $(lockstep-unit-names status)" != "monitor geo on" ] || exit 7' >"$scratch/shared/hook"
    migrate 1 alpha
    said "no longer found: geo.*Lockstep would start geo.*was rolled back"
    rm "$scratch/shared/hook"
    runs pacemaker
    untouched
}

warns() { sleep 1 && at alpha lockstep status | grep -q "not enabled at boot on beta"; }
does_not_warn() { ! warns; }
test_boot_warning() {
    at beta lockstep cluster disable
    wait_for 60 "the warning about beta" warns
    at beta lockstep cluster enable
    wait_for 60 "the warning to disappear" does_not_warn
}

# This is what `pcs cluster node add --start` does on a node that has both stacks.
test_new_node() {
    at beta sh -ec 'systemctl stop lockstepd; lockstep-unit-names off; mv /var/lib/pacemaker/cib /root/; systemctl start corosync'
    ! at beta systemctl start pacemaker || fail "Pacemaker has joined a Lockstep cluster"
    wait_for 30 "the reason in the journal" at beta journalctl --quiet --grep 'the other nodes run Lockstep'
    at beta sh -ec 'systemctl stop pacemaker corosync; mv /root/cib /var/lib/pacemaker/; lockstep cluster start'
    wait_for 120 "beta to rejoin" shows 'Online: \[ alpha beta \]'
}

# This is what remains of a remote node that was stopped for the migration.
add_stopped_remote_node() {
    at alpha cibadmin --modify --scope status --xml-text '<status><node_state id="far" uname="far" remote_node="true" in_ccm="false"/></status>'
    at alpha sh -ec 'cibadmin --create --scope resources --xml-pipe; crm_resource --wait' <<'END'
<primitive id="far" class="ocf" provider="pacemaker" type="remote"><meta_attributes id="far-meta">
<nvpair id="far-role" name="target-role" value="Stopped"/></meta_attributes></primitive>
END
}

for suite in ${SUITES:-bookworm}; do
    install_pair "$suite"
    boot alpha beta
    more_resources='primitive gateway ocf:pacemaker:ping params name=note dampen=1h host_list=localhost meta target-role=Stopped' add_resources
    test_refusals
    test_rollbacks
    follow_guide alpha lockstep
    keeps_dampening
    test_boot_warning
    test_new_node
    survives_power_failure lockstep
    at alpha lockstep configure property batch-limit=17
    follow_guide beta pacemaker
    for node in alpha beta; do ! at $node ls /run/lockstep/actions | grep active || fail "$node has kept Lockstep's inventory"; done
    keeps_dampening
    survives_power_failure pacemaker
    [ "$(at alpha crm_attribute --quiet --query --name batch-limit)" = 17 ] || fail "a change made under Lockstep was lost"
    at beta systemctl --quiet disable pacemaker corosync
    add_stopped_remote_node
    migrate 0 alpha
    ! at beta systemctl is-enabled lockstepd || fail "the migration has enabled the cluster at boot on beta"
    migrate 0 alpha --to pacemaker
    check_safety
    echo "$(at alpha pacemakerd --version | head -n 1): migrated, rolled back and returned without disturbing a resource"
done
