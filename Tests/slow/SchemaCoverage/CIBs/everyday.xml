<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"/></crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="n1-a"><nvpair id="n1-site" name="site" value="north"/></instance_attributes></node>
      <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-site" name="site" value="south"/></instance_attributes></node>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="f" class="stonith" type="fence_test"><instance_attributes id="f-i">
        <nvpair id="f-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
      <primitive id="a" class="ocf" provider="lab" type="service"><meta_attributes id="a-m"><nvpair id="a-t" name="restart-type" value="restart"/></meta_attributes>
        <instance_attributes id="a-i"><nvpair id="a-c" name="colour" value="red"/></instance_attributes>
        <operations><op id="a-o" name="monitor" interval="10s"><meta_attributes id="a-o-m"><nvpair id="a-o-t" name="timeout" value="7s"/></meta_attributes>
          <instance_attributes id="a-o-i"><nvpair id="a-o-l" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes></op>
          <op id="a-s" name="start" interval="0"><meta_attributes id="a-s-m"/></op></operations></primitive>
      <group id="g"><meta_attributes id="g-m"/>
        <primitive id="b" class="ocf" provider="lab" type="service"><operations><op id="b-o" name="monitor" interval="10s"/></operations></primitive>
        <primitive id="c" class="ocf" provider="lab" type="service"/>
      </group>
      <clone id="cd"><meta_attributes id="cd-m"><nvpair id="cd-p" name="promotable" value="true"/></meta_attributes>
        <primitive id="d" class="ocf" provider="lab" type="database"><operations>
          <op id="d-o" name="monitor" interval="10s" role="Promoted"/><op id="d-u" name="monitor" interval="11s"/></operations></primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="l-a" rsc="a" node="n3" score="100"/>
      <rsc_location id="l-g" rsc="g" node="n3" score="50"/>
      <rsc_location id="l-d" rsc="cd" node="n2" score="10" role="Promoted"/>
      <rsc_colocation id="with" rsc="g" with-rsc="a" score="20"/>
      <rsc_order id="after" first="a" then="g"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
