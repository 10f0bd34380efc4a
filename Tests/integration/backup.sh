#!/bin/bash
# Follows docs/how-to/backup.md: undoes a change, restores a configuration, and rebuilds a cluster whose disks were all lost.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need /usr/lib/ocf/resource.d/heartbeat/Dummy
use_ssh
create_cluster

# The name of the agent's state file is a secret, so the file shows that the agent got the secret.
succeeds alpha "set -e; crm configure load update -; crm resource secret web set state /run/secret; crm --wait resource start web" <<END
primitive web ocf:heartbeat:Dummy meta target-role=Stopped
primitive mail ocf:heartbeat:Dummy
location home web inf: beta
role reader read xpath:/cib
END
succeeds beta "touch -c -d 2001-01-01 /run/secret && crm node attribute beta set rack 2"
configuration() { typed alpha "crm configure show" | sort; }
configuration >"$scratch/original"

happens() {
    case $1 in
    "a mistake") succeeds alpha "crm --wait resource stop mail" ;;
    "not yet restored") ! configuration | cmp -s "$scratch/original" - || fail "the preview changed the cluster" ;;
    restored)
        configuration | diff "$scratch/original" - || fail "the configuration was not restored"
        wait_for 20 "both resources" typed beta "test -e /run/secret && crm status | grep 'mail.*Started'"
        ;;
    "not restarted") succeeds beta "date -r /run/secret +%Y | grep 2001" ;;
    *) common_event "$1" ;;
    esac
}

follow_guide docs/how-to/backup.md
echo "$count commands of docs/how-to/backup.md typed"
