# shellcheck shell=bash
# For the tests of `cluster migrate`: a Pacemaker pair with systemd and SSH, on which Lockstep is installed too. The agents append every
# action that changes something to the file $actions, as "ACTION RESOURCE NODE".
# shellcheck source-path=SCRIPTDIR source=debian-nodes.sh
. "$(dirname "${BASH_SOURCE[0]}")/debian-nodes.sh"

clusterctl network "$bridge" 10.0.0 alpha beta gamma
actions=$scratch/shared/actions output=$scratch/output
mkdir "$scratch/shared"

# The files that are added to Debian.
added=$scratch/added
LOCKSTEP_BIN=$bin DESTDIR=$added PREFIX=/usr "$top/Tests/harness/shared-output" DESTDIR "$top/packaging/install" node >/dev/null
mkdir -p "$added"/{shared,usr/lib/ocf/resource.d/logged,etc/systemd/system}
allow_ssh "$added"
(umask 077 && head -c 256 /dev/urandom >"$added/etc/corosync/authkey")
clusterctl print-conf alpha=10.0.0.1 beta=10.0.0.2 totem.cluster_name=old totem.token=10000 "${encrypted[@]}" quorum.two_node=1 \
    system.allow_knet_handle_fallback=yes >"$added/etc/corosync/corosync.conf"
printf '[Service]\nExecStart=/bin/sleep 2000000\n' >"$added/etc/systemd/system/nap.service"
for agent in pacemaker/{Dummy,Stateful,attribute} heartbeat/IPaddr2 lockstep/{Process,VirtualIP}; do
    install /dev/stdin "$added/usr/lib/ocf/resource.d/logged/${agent#*/}" <<END
#!/bin/sh
case \$1 in start | stop | promote | demote | reload*) echo "\$1 \$OCF_RESOURCE_INSTANCE \$(uname -n)" >>/shared/actions ;; esac
[ ! -e /shared/hook ] || . /shared/hook
exec /usr/lib/ocf/resource.d/$agent "\$@"
END
done
install /dev/stdin "$added/usr/sbin/fence_logged" <<'END'
#!/bin/sh
[ $# != 0 ] || set -- "$(cat)"
case $* in
*metadata*) echo '<resource-agent name="fence_logged"><parameters/><actions><action name="reboot"/></actions></resource-agent>' ;;
*action=reboot* | *action=off*) echo "fence by $(uname -n)" >>/shared/actions && exit 1 ;;
esac
END

# install_pair SUITE [PACKAGE...]: gives alpha and beta fresh disks.
install_pair() {
    local node
    use_debian "$@" corosync crmsh libjansson4 openssh-server pacemaker pacemaker-cli-utils pcs
    : >"$actions"
    for node in alpha beta; do
        new_disk $node
        tar -C "$added" -c . | tar -C "$disks/$node/root" -x --keep-directory-symlink
        mount --bind "$scratch/shared" "$disks/$node/root/shared"
        chroot "$disks/$node/root" systemd-sysusers lockstep.conf 2>/dev/null
        rm -f "$disks/$node/root"/etc/systemd/system/multi-user.target.wants/pcsd*
    done
}

# boot NODE...: powers the nodes on, and waits until they accept logins.
boot() {
    local node
    for node in "$@"; do machine_on "$node"; done
    for node in "$@"; do wait_for 120 "$node to boot" await_boot "$node"; done
    # A node may come back with another MAC address.
    for node in alpha beta; do at $node ip neighbour flush all; done
}

await_boot() { at "$1" timeout 100 systemctl is-system-running --wait || has_booted "$1"; }

# cut_power NODE...
cut_power() {
    local node
    for node in "$@"; do
        machine_off "$node"
        echo "power-off - $node" >>"$actions"
    done
}

# Prints the status after a pause, so that polling leaves CPU time for the nodes.
poll_status() { sleep 1 && at alpha crm_mon -1; }
shows() { poll_status | grep -qE "$1"; }

# Configures Pacemaker. No resource is sticky, so any change in the scheduler's input would move one.
add_resources() {
    wait_for 180 "Pacemaker" shows 'Online: \[ alpha beta \]'
    at alpha sh -ec 'cibadmin -Q >cib.xml; CIB_file=cib.xml lockstep --force configure load update -
        cibadmin --replace --scope configuration --xml-file cib.xml' >"$output" 2>&1 <<END || fail "cannot configure: $(cat "$output")"
property dc-deadtime=10s
op_defaults timeout=90s
primitive fence stonith:fence_logged params pcmk_host_list="alpha beta" op monitor interval=60s
primitive address ocf:logged:IPaddr2 params ip=10.0.0.10 cidr_netmask=24 op monitor interval=30s
primitive server ocf:logged:Process params command="sleep 1000000" op monitor interval=30s
primitive nap systemd:nap op monitor interval=30s
primitive address2 ocf:logged:VirtualIP params ip=10.0.0.11 op monitor interval=30s
group web address address2 server nap
primitive db ocf:logged:Stateful op monitor interval=30s role=Promoted op monitor interval=31s role=Unpromoted
clone dbs db meta promotable=true
primitive geo ocf:logged:Dummy op monitor interval=30s
rsc_ticket geo-ticket site: geo loss-policy=stop
primitive flag ocf:logged:attribute op monitor interval=30s
primitive app ocf:logged:Dummy op monitor interval=30s
location app-flag app rule -inf: not_defined opa-flag or opa-flag eq 0
location flag-home flag 100: beta
${more_resources:-}
END
    remember
}

# Prints everything that a migration must preserve.
observe() {
    local node
    cat "$actions"
    at alpha crm_mon -1 --include=none,resources,attributes,failures,failcounts | grep -v '^Status of pacemakerd'
    at alpha crm_ticket --ticket site --get-attr granted
    for node in alpha beta; do pgrep --ns "$(init $node)" --nslist pid -f '^(/bin/)?sleep [12]000000' || true; done
}

is_complete() { [ "$(poll_status | grep -cE 'Started (alpha|beta)$|romoted: ')" = 10 ]; }

# Sets what a reboot loses, waits for all resources, and records the state for `untouched`.
remember() {
    wait_for 180 "both nodes" shows 'Online: \[ alpha beta \]'
    at alpha crm_ticket --ticket site --grant --force >/dev/null
    at beta attrd_updater --name note --update "it's \"set\" by \$hand"
    wait_for 180 "all resources to run" is_complete
    at alpha crm_resource --wait >/dev/null
    observe >"$scratch/before"
}

untouched() {
    at alpha crm_resource --wait >/dev/null
    observe | diff "$scratch/before" - || fail "the resources were disturbed: $(cat "$output")"
}

# Fails if a node was ever fenced, or if a resource was started or promoted while it was so on the other node.
check_safety() {
    awk '$1 == "fence" { exit 1 }
        $1 == "power-off" { for (r in on) if (on[r] == $3) on[r] = "" }
        $1 == "promote" || ($1 == "start" && $2 != "db") { if (on[$2] != "" && on[$2] != $3) exit 1; on[$2] = $3 }
        ($1 == "demote" || $1 == "stop") && on[$2] == $3 { on[$2] = "" }' "$actions" ||
        fail "a node was fenced or a resource ran twice: $(cat "$actions")"
}

# runs lockstep|pacemaker: fails unless only that stack is running and enabled, and the migration has ended.
runs() {
    local node found expected="lockstepd lockstepd.service"
    [ "$1" = lockstep ] || expected="corosync pacemakerd corosync.service pacemaker.service"
    for node in alpha beta; do
        found=$(at $node sh -c 'cat /proc/[0-9]*/comm 2>/dev/null | sort -u; ls /etc/systemd/system/multi-user.target.wants /var/lib/lockstep' |
            grep -xE '(lockstepd|corosync|pacemakerd?)(.service)?|migration.xml' | xargs)
        [ "$found" = "$expected" ] || fail "expected $1 on $node, but found: $found"
    done
}

# migrate STATUS NODE ARGUMENT...: runs the command, and fails unless it exits with STATUS.
migrate() {
    local status=0
    at "$2" lockstep cluster migrate "${@:3}" >"$output" 2>&1 </dev/null || status=$?
    [ $status = "$1" ] || fail "\"migrate ${*:3}\" exited with status $status instead of $1: $(cat "$output")"
}

said() { tr -s '[:space:]' ' ' <"$output" | grep -qE "$1" || fail "the command did not say \"$1\": $(cat "$output")"; }
