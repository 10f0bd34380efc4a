<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="n1-a"><nvpair id="n1-r" name="rack" value="1"/></instance_attributes></node>
      <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-r" name="rack" value="2"/></instance_attributes></node>
      <node id="far" uname="far" type="remote"><instance_attributes id="far-a"/></node>
      <node id="guest" uname="guest" type="remote"><instance_attributes id="guest-a">
        <nvpair id="guest-r" name="rack" value="1"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <primitive id="vm" class="ocf" provider="lab" type="service"><meta_attributes id="vm-m">
        <nvpair id="vm-n" name="remote-node" value="guest"/><nvpair id="vm-a" name="allow-migrate" value="true"/></meta_attributes></primitive>
      <primitive id="a" class="ocf" provider="lab" type="service"><meta_attributes id="a-m">
        <nvpair id="a-t" name="container-attribute-target" value="host"/></meta_attributes></primitive>
      <primitive id="b" class="ocf" provider="lab" type="service"/>
    </resources>
    <constraints>
      <rsc_location id="l-v" rsc="vm" node="n2" score="100"/>
      <rsc_location id="l-a" rsc="a" node="guest" score="100"/>
      <rsc_colocation id="near" rsc="b" with-rsc="a" node-attribute="rack" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
      <lrm_resource id="vm" class="ocf" provider="lab" type="service">
        <lrm_rsc_op id="vm_last_0" operation_key="vm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
          transition-magic="0:0;1:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
      <lrm_resource id="guest" class="ocf" provider="pacemaker" type="remote" container="vm">
        <lrm_rsc_op id="guest_last_0" operation_key="guest_start_0" operation="start" crm_feature_set="3.16.1" transition-key="2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
          transition-magic="0:0;2:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600"/></lrm_resource>
    </lrm_resources></lrm></node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="guest" uname="guest" remote_node="true" in_ccm="true" node_fenced="0"><lrm id="guest"><lrm_resources/></lrm></node_state>
  </status>
</cib>
