#!/bin/bash
# crmsh 4.4.1 with Pacemaker 2.1.5: `crm configure load update` renames an expression that did not change.
#
# You would guess that changing a rule's score changes one attribute in the CIB. But the expression also gets a new ID, with the suffix -0.
# An ACL or script that refers to the old ID no longer matches. Puppet's corosync module updates rules in this way.
#
# What to do: refer to the rule's ID. Exit status: 0 when the behaviour is as described, 1 when it has changed, 75 when something is missing.
# shellcheck disable=SC2034 # for cluster.bash
crmsh=4.4.1-1+deb12u1
# shellcheck source-path=SCRIPTDIR source=cluster.bash
source "$(dirname "$0")/cluster.bash"

# load SCORE: loads the constraint, and prints the ID of its expression.
load() {
    on n1 sh -c "echo 'location near db rule \$id=reachable $1: defined pingd' >/run/update.crm; crm configure load update /run/update.crm" >&2
    on n1 cibadmin --query --scope constraints | sed -n 's/.*<expression.* id="\([^"]*\)".*/\1/p'
}

begin_cluster n1 n2
create resources '<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>'
first=$(load 100) second=$(load 200)
echo "the expression is called $first, and $second after a change of the score"
[ "$first $second" = "reachable-expression reachable-expression-0" ]
