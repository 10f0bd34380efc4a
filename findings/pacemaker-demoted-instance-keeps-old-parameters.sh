#!/bin/bash
# Pacemaker 2.1.5: a changed parameter does not reach an instance whose last operation was a demotion.
#
# A promotable clone runs on two nodes, and a parameter of it changes. You would guess that both instances restart, and so they do as long as the
# promoted one has never moved. After a switchover from n1 to n2 the scheduler plans only this:
#
#   * Restart    db:1    ( Promoted n2 )  due to resource definition change
#
# The instance on n1 runs on with the old value, while its monitor is begun anew with the new one; nothing tells of it. What to do: after changing
# a parameter, restart the clone by hand. Exit status: 0 when the behaviour is as described, 1 when it has changed, 75 when the packages cannot be had.
# shellcheck source-path=SCRIPTDIR source=tools.bash
. "$(dirname "$(readlink -f "$0")")/tools.bash"

cat >start.xml <<'XML'
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="a1"><nvpair id="s1" name="master-db" value="20"/></instance_attributes></node>
      <node id="2" uname="n2"><instance_attributes id="a2"><nvpair id="s2" name="master-db" value="10"/></instance_attributes></node>
    </nodes>
    <resources>
      <clone id="dbs">
        <meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <instance_attributes id="parameters"><nvpair id="state" name="state" value="/run/old"/></instance_attributes>
          <operations><op id="watch" name="monitor" role="Unpromoted" interval="10s"/></operations>
        </primitive>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
XML
simulate() { root/usr/sbin/crm_simulate --xml-file "$1" --simulate --save-output "$2"; }
restarts() { # FILE: the nodes on which the changed parameter restarts the service
    sed 's|/run/old|/run/new|' "$1" >changed.xml
    simulate changed.xml after.xml | grep '\* Restart' | tee /dev/stderr | grep -o 'n[12] )' | cut -c 1-2 | sort | xargs
}
simulate start.xml running.xml >/dev/null
sed 's/name="master-db" value="10"/name="master-db" value="30"/' running.xml >preferred.xml
simulate preferred.xml switched.xml >/dev/null

seen="$(restarts running.xml), $(restarts switched.xml)"
echo "restarted without a switchover, and after one: $seen"
[ "$seen" = "n1 n2, n2" ]
