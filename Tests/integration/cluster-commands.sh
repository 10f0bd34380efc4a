#!/bin/bash
# Tests the `crm` commands that act on other nodes over SSH: `corosync link`, which must not change the membership, and repeated or
# cluster-wide `cluster start`, `stop` and `restart`. Also tests `cibstatus`, which must not affect the cluster.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need script unshare nsenter /usr/lib/ocf/resource.d/heartbeat/Dummy

make_layer
printf '127.0.0.1 localhost\n10.97.0.1 alpha\n10.97.0.2 beta\n' >"$layer/etc/hosts"
cp "$top/Tests/integration/programs/fake-ssh.py" "$layer/usr/local/bin/ssh"
chmod 755 "$layer/usr/local/bin/ssh"
subnets=10.97.0,10.98.0 make_namespaces alpha beta
for host in alpha beta; do
    clusterctl boot-overlay $host "$layer"
    typed $host "setsid -f ssh --serve >/dev/null 2>&1"
done

# prints PATTERN COMMAND: the command's output on alpha matches, whatever its exit status.
prints() {
    typed alpha "$2" >"$scratch/output" 2>&1 || true
    tr -s '[:space:]' ' ' <"$scratch/output" | grep -qE "$1" || fail "'$2' did not print '$1': $(cat "$scratch/output")"
}
connected() { [ "$(typed beta "crm corosync status" | grep -cw connected)" = "$1" ]; }
ring_id() { typed alpha "crm corosync status quorum" | grep 'Ring ID'; }

succeeds beta "$(typed alpha "crm cluster init -y -x -t knet --use-ssh-agent --address 10.97.0.1 2>/dev/null")"
succeeds alpha "printf 'prop stonith-enabled=false\nprim d Dummy op monitor interval=10s\nloc home d 50: alpha\n' | crm -w conf"

prints 'Recover d' "printf 'op monitor d not_running\nrun\n' | crm cib cibstatus"
prints 'alpha offline .* d \( (alpha -> )?beta' "printf 'cibstatus\nnode alpha offline\nshow changed\nup\nptest\n' | crm configure"
prints 'WITHOUT quorum' "crm cib new trial && crm -c trial cibstatus quorum false && crm -c trial status"
prints 'granted="true"' "printf 'ticket t grant\nrun\nsave saved.xml\n' | crm cibstatus; cat saved.xml"
prints 'with quorum.*Online: \[ alpha beta \].*Started alpha $' "crm_mon -1"

prints 'discarded' "printf 'prim typed Dummy\nquit\nn\n' | script -qc 'crm configure | cat' /dev/null"

before=$(ring_id)
prints 'only connected link' "crm corosync link remove 0"
prints 'no address specified for beta' "crm corosync link add alpha=10.98.0.1"
succeeds alpha "crm corosync link add alpha=10.98.0.1 beta=10.98.0.2 options knet_link_priority=2"
wait_for 30 "the second link" connected 2
succeeds beta "crm corosync link update 1 options knet_link_priority= knet_pong_count=3"
prints 'Link 1: .* beta 10.98.0.2 Options: knet_pong_count: 3 $' "crm corosync link show"
succeeds alpha "crm corosync link remove 1"
wait_for 30 "the second link to disappear" connected 1
[ "$(ring_id)" = "$before" ] || fail "changing the links changed the membership"

succeeds beta "crm cluster start && crm cluster stop && crm cluster stop && crm cluster status | grep 'pacemaker *inactive'"
succeeds alpha "crm cluster stop beta && crm cluster start --all"
wait_for 30 "both nodes" typed alpha "crm status | grep 'Online: . alpha beta'"
before=$(typed beta "pgrep -ox lockstepd")
succeeds alpha "crm cluster restart --all"
wait_for 30 "both nodes after the restart" typed alpha "crm status | grep 'Online: . alpha beta'"
[ "$(typed beta "pgrep -ox lockstepd")" != "$before" ] || fail "beta was not restarted"
echo "simulated failures, changed links and restarted both nodes"
