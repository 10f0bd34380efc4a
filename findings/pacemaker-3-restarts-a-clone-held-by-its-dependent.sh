#!/bin/bash
# Pacemaker 3.0.0: a clone instance on a node that the clone slightly dislikes, and where a dependent resource wants it, is stopped and started
# again by every schedule, on that same node.
#
# The clone is banned from n1 and has -20 for n2; "app" must run with it, and has 100 for n2. The first schedule starts both there. You would guess that the
# next one, with nothing failed and nothing changed, plans nothing. It plans this, and so does each one after it:
#
#   * Stop       db:0    ( n2 )  due to node availability
#   * Start      db:1    ( n2 )
#
# With 20 in the place of -20 the cluster comes to rest. What to do: prefer the other nodes instead of giving a clone a finite negative score.
# Needs root, mmdebstrap and the packages of Debian 13; installs nothing outside a temporary folder. Exit status: 0 when the behaviour is as
# described, 1 when it has changed, 75 when the packages cannot be had.
set -u
version=3.0.0-2
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mmdebstrap --quiet --variant=extract --include="pacemaker-cli-utils=$version" trixie "$folder" || {
    echo "skipped: pacemaker $version cannot be had"
    exit 75
}

stops() { # SCORE: how many of four schedules in a row stop the clone
    cat >"$folder/0.xml" <<XML
<cib crm_feature_set="3.20.0" validate-with="pacemaker-4.0" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>
      <primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>
      <clone id="dbs"><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></clone>
    </resources>
    <constraints>
      <rsc_location id="never" rsc="dbs" node="n1" score="-INFINITY"/>
      <rsc_location id="liking" rsc="dbs" node="n2" score="$1"/>
      <rsc_location id="home" rsc="app" node="n2" score="100"/>
      <rsc_colocation id="with" rsc="app" with-rsc="dbs" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
XML
    for round in 0 1 2 3; do
        chroot "$folder" /usr/sbin/crm_simulate --xml-file /$round.xml --simulate --save-output /$((round + 1)).xml
    done | grep -E '\* (Start|Stop) ' >"$folder/plans"
    cat "$folder/plans" >&2
    grep -c 'Stop  *db' "$folder/plans"
}

seen="$(stops -20) $(stops 20)"
echo "schedules that stop the clone, with -20 and with 20: $seen"
[ "$seen" = "3 0" ]
