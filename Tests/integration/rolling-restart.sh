#!/bin/bash
# `crm cluster upgrade` on three nodes of the same version under HTTP load: refusals, a node that does not come back, resuming from that
# node, draining, a takeover, and aborting. upgrade.sh adds packages, systemd, SSH, reboots and the previous protocol version.
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need python3 /usr/lib/ocf/resource.d/pacemaker/attribute
# shellcheck source=../harness/upgrade-trio.sh
. "$top/Tests/harness/upgrade-trio.sh"
shell() { typed "$@"; }

use_ssh
# While /run/broken exists, the node's daemon stops but does not start again.
install -D /dev/stdin "$layer/usr/sbin/lockstep" <<'END'
#!/bin/sh
if [ -e /run/broken ] && [ "$1" = cluster ]; then /usr/local/bin/lockstep cluster stop; exit 1; fi
exec /usr/local/bin/lockstep "$@"
END
for node in "${nodes[@]}"; do machine_on "$node"; done
form_cluster ""
start_load
first=$(daemons "${nodes[@]}") others=$(daemons alpha gamma)

exits 0 alpha "crm cluster upgrade --dry-run --drain"
said "On beta, then gamma, then alpha"
exits 107 alpha "lockstep lock job -- lockstep cluster upgrade alpha"
said "programs on alpha would lose their locks"
is_restored

stop_at_beta() {
    typed beta "touch /run/broken"
    exits 1 alpha "crm cluster upgrade"
    said "could not restart lockstepd on beta.*Not begun: gamma and alpha. The cluster is in maintenance mode"
}
stop_at_beta
[ "$(daemons alpha gamma)" = "$others" ] || fail "another node was restarted although beta is missing"
shows "rolling upgrade is unfinished" || fail "the status does not report the unfinished upgrade"
exits 107 gamma "lockstep cluster upgrade"
said "is running or has stopped"
exits 107 gamma "lockstep cluster upgrade --abort"
said "resources may still be running on beta"
exits 0 beta "rm /run/broken; crm cluster upgrade --resume"
! daemons "${nodes[@]}" | grep -xF "$first" || fail "a daemon was not restarted"
stop_load
is_restored

# The command runs on a drained node. While it runs, --abort takes the upgrade over.
typed beta "cat >/run/interfere" <<'END'
if ip address | grep 10.0.0.10/; then exit 1; fi
setsid -f lockstep cluster upgrade --abort
while ssh root@alpha "grep -q $(cat /run/lockstep-upgrade) /run/lockstep-upgrade"; do sleep 0.1; done
END
exits 1 alpha "crm cluster upgrade beta --drain --run 'sh /run/interfere'"
said "another upgrade command has taken over"
wait_for 60 "the abort" typed beta "sleep 0.5; grep 'was aborted' /var/log/lockstep-upgrade.log"
is_restored

# A failed command is repeated, and the administrator's own standby stays.
exits 0 alpha "crm --wait node standby gamma"
original=$(configuration)
exits 1 alpha "crm cluster upgrade gamma --drain --run 'test -e /run/fixed'"
said "could not run the command on gamma: it exited with status 1"
exits 0 gamma "touch /run/fixed; crm cluster upgrade --resume"
is_restored

# Once maintenance mode has been ended by hand, --abort neither restores saved attributes nor ends a later maintenance mode.
stop_at_beta
exits 0 beta "rm /run/broken; crm cluster start"
wait_for 60 "beta to rejoin" shows "Online: .*beta"
exits 0 alpha "crm node status-attr beta delete note && crm maintenance off && crm maintenance on && crm cluster upgrade --abort"
said "are not restored.*maintenance mode stays on"
! placement | grep "set by hand" || fail "an outdated attribute was restored"
exits 0 alpha "crm_attribute --name maintenance-mode --delete && crm --wait resource cleanup"
wait_for 60 "the web server on beta" shows "server.*Started beta"
is_restored

# After a missing node is confirmed to be down, --abort lets the others take over.
stop_at_beta
clusterctl power-off beta
exits 0 alpha "crm --force node clearstate beta && crm cluster upgrade --abort"
wait_for 60 "alpha to take over" shows "server.*Started alpha"
is_restored
echo "three daemons restarted with none of $requests requests failed; stopped at a missing node, resumed, drained and aborted"
