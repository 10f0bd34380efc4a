#!/bin/bash
# Pacemaker 2.1.5: an address that must stop after a demotion cannot stop any more once the clone's instances have stopped.
#
# "Demote db, then stop ip" is the usual mandatory order for a database and its address. Suppose that a transition is aborted, so that the
# instances have stopped, but the address is still running. You would guess that the order is now met, and the address stops. The plan is:
#
#   * Stop       ip     ( n1 )  due to node availability (blocked)
#
# With kind=Optional, the address stops, and still waits for a demotion in the same transition.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had.
# shellcheck source-path=SCRIPTDIR source=tools.bash
. "$(dirname "$(readlink -f "$0")")/tools.bash"

plan() { # KIND
    cat >cib.xml <<XML
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"><instance_attributes id="a"><nvpair id="standby" name="standby" value="on"/></instance_attributes></node></nodes>
    <resources>
      <clone id="dbs">
        <meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
      <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints><rsc_order id="order" kind="$1" symmetrical="false" first="dbs" first-action="demote" then="ip" then-action="stop"/></constraints>
  </configuration>
  <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status>
</cib>
XML
    root/usr/sbin/crm_simulate --xml-file cib.xml --op-inject ip_start_0@n1=0 --run | grep -E '\* Stop +ip'
}

mandatory=$(plan Mandatory) optional=$(plan Optional)
printf 'Mandatory: %s\nOptional:  %s\n' "$mandatory" "$optional"
[[ $mandatory == *"(blocked)" && $optional == *"node availability" ]]
