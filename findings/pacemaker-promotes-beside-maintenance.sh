#!/bin/bash
# Pacemaker 2.1.5: stopping it on a node in maintenance leaves the promoted instance running there, and another one is promoted as well.
#
# You would guess that maintenance is the safe way to restart the cluster's daemons beneath a database: its services are left alone, and no
# more than promoted-max are ever promoted. They are left alone, but once the node is offline they count as stopped. The next schedule, for
# whatever reason it is made, promotes the instance on the other node, and both agents then answer a monitor with 8, "promoted".
#
# What to do: use the maintenance mode of the whole cluster, or of the clone.
#
# Exit status: 0 when the behaviour is as described, 1 when it has changed, 75 when something is lacking (see cluster.bash).
# shellcheck source-path=SCRIPTDIR source=cluster.bash
source "$(dirname "$0")/cluster.bash"

begin_cluster n1 n2
create resources '<clone id="databases"><meta_attributes id="m"><nvpair id="m-promotable" name="promotable" value="true"/></meta_attributes>
    <primitive id="database" class="ocf" provider="pacemaker" type="Stateful"/></clone>'
create constraints '<rsc_location id="home" rsc="databases" role="Promoted" node="n2" score="100"/>'
until_shown n1 'Promoted: \[ n2 \]'
on n1 crm_attribute --node n2 --name maintenance --update true
on n1 crm_resource --wait
# Corosync runs on there, so n1 keeps its quorum.
on n2 pacemakerd --shutdown >/dev/null 2>&1
until_shown n1 'OFFLINE'
on n1 crm_attribute --name cluster-recheck-interval --update 10min
until_shown n1 'Promoted: \[ n1 \]'
answer() {
    on "$1" env OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=database OCF_RESKEY_CRM_meta_globally_unique=false \
        /usr/lib/ocf/resource.d/pacemaker/Stateful monitor >/dev/null 2>&1
    echo $?
}
seen="$(answer n1) $(answer n2)"
echo "the agents on n1 and n2 answer a monitor with: $seen"
[ "$seen" = "8 8" ]
