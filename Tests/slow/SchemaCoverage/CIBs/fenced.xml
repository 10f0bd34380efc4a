<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"/></crm_config>
    <nodes>
      <node id="1" uname="n1"/><node id="2" uname="n2"/>
      <node id="3" uname="n3"><instance_attributes id="n3-a"><nvpair id="n3-r" name="rack" value="7"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="f1" class="stonith" type="fence_test"><instance_attributes id="f1-i">
        <nvpair id="f1-s" name="side" value="1"/><nvpair id="f1-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
      <primitive id="f2" class="stonith" type="fence_test"><instance_attributes id="f2-i">
        <nvpair id="f2-s" name="side" value="2"/><nvpair id="f2-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
      <primitive id="a" class="ocf" provider="lab" type="service"><operations><op id="a-o" name="monitor" interval="12s"/></operations></primitive>
    </resources>
    <constraints><rsc_location id="l-a" rsc="a" node="n3" score="100"/></constraints>
  </configuration>
  <status/>
</cib>
