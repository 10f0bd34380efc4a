<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o-s" name="stonith-enabled" value="false"/>
        <nvpair id="o-q" name="enable-startup-probes" value="false"/></cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="n1-a"><nvpair id="n1-r" name="rack" value="1"/></instance_attributes></node>
      <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-r" name="rack" value="2"/></instance_attributes></node>
      <node id="3" uname="n3"><instance_attributes id="n3-a"><nvpair id="n3-r" name="rack" value="2"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="off" class="ocf" provider="lab" type="service"><meta_attributes id="off-m"><nvpair id="off-r" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="a" class="ocf" provider="lab" type="service"/>
      <primitive id="b" class="ocf" provider="lab" type="service"/>
      <primitive id="c" class="ocf" provider="lab" type="service"/>
      <primitive id="d" class="ocf" provider="lab" type="service"/>
      <primitive id="e" class="ocf" provider="lab" type="service"/>
      <primitive id="f" class="ocf" provider="lab" type="service"/>
      <primitive id="g" class="ocf" provider="lab" type="service"/>
      <primitive id="h" class="ocf" provider="lab" type="service"/>
      <primitive id="i" class="ocf" provider="lab" type="service"/>
      <clone id="many"><meta_attributes id="many-m"><nvpair id="many-p" name="promotable" value="true"/></meta_attributes>
        <primitive id="m" class="ocf" provider="lab" type="database"/></clone>
      <clone id="more"><meta_attributes id="more-m"/><primitive id="n" class="ocf" provider="lab" type="service"/></clone>
      <group id="parts"><meta_attributes id="parts-m"/><primitive id="p1" class="ocf" provider="lab" type="service"/>
        <primitive id="p2" class="ocf" provider="lab" type="service"/></group>
    </resources>
    <constraints>
      <rsc_location id="l-a" rsc="a" node="n2" score="70"/>
      <rsc_location id="l-s" node="n3" score="50"><resource_set id="l-s1" score="100"><resource_ref id="a"/></resource_set></rsc_location>
      <rsc_location id="l-p" node="n3" score="-INFINITY"><resource_set id="l-p1" role="Promoted"><resource_ref id="many"/></resource_set></rsc_location>
      <rsc_location id="l-t" rsc="both" node="n3" score="100"/>
      <rsc_order id="kinds"><resource_set id="kinds-1" kind="Optional"><resource_ref id="off"/><resource_ref id="b"/></resource_set></rsc_order>
      <rsc_order id="some"><resource_set id="some-1" sequential="false" require-all="false"><resource_ref id="off"/><resource_ref id="a"/></resource_set>
        <resource_set id="some-2"><resource_ref id="c"/></resource_set></rsc_order>
      <rsc_order id="ends"><resource_set id="ends-1" action="stop"><resource_ref id="off"/></resource_set>
        <resource_set id="ends-2" action="start"><resource_ref id="d"/></resource_set></rsc_order>
      <rsc_order id="weak" first="off" then="e" score="0"/>
      <rsc_colocation id="listed" score="0"><resource_set id="listed-1" ordering="listed" score="INFINITY"><resource_ref id="off"/><resource_ref id="f"/></resource_set></rsc_colocation>
      <rsc_colocation id="pair" score="INFINITY"><resource_set id="pair-1" sequential="true"><resource_ref id="e"/><resource_ref id="g"/></resource_set></rsc_colocation>
      <rsc_order id="again"><resource_set id-ref="pair-1"/></rsc_order>
      <rsc_order id="one" first="many" then="d" require-all="false"/>
      <rsc_location id="l-h" rsc-pattern="^h$" node="n1" score="100"/>
      <rsc_colocation id="near" rsc="i" with-rsc="h" node-attribute="rack" score="INFINITY"/>
      <rsc_location id="l-i" rsc="i" node="n3" score="100"/>
      <rsc_order id="clones" first="many" then="more"/>
      <rsc_location id="l-1" rsc="p1" node="n1" score="INFINITY">
        <lifetime><rule id="l-1-r"><date_expression id="l-1-d" operation="lt" end="2030-01-01"/></rule></lifetime></rsc_location>
      <rsc_location id="l-2" rsc="p2" node="n1" score="-INFINITY"/>
    </constraints>
    <tags><tag id="both"><obj_ref id="b"/><obj_ref id="c"/></tag></tags>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
