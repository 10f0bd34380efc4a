<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>
      <primitive id="f" class="stonith" type="fence_test"><instance_attributes id="f-i"><nvpair id="f-h" name="pcmk_host_list" value="n1 n2"/></instance_attributes></primitive>
      <primitive id="a" class="ocf" provider="lab" type="service"><instance_attributes id="a-i"><nvpair id="a-c" name="colour" value="red"/></instance_attributes>
        <operations><op id="a-o" name="monitor" interval="12s"/></operations></primitive>
    </resources>
    <constraints><rsc_location id="l-a" rsc="a" node="n2" score="100"/></constraints>
    <alerts>
      <alert id="all" path="/told">
        <meta_attributes id="all-m"><nvpair id="all-t" name="timeout" value="7s"/></meta_attributes>
        <instance_attributes id="all-i"><nvpair id="all-w" name="word" value="hello"/></instance_attributes>
        <select><select_resources/><select_nodes/><select_attributes><attribute id="all-l" name="level"/></select_attributes></select>
        <recipient id="all-r" value="ann"><meta_attributes id="all-r-m"><nvpair id="all-r-t" name="timeout" value="9s"/></meta_attributes>
          <instance_attributes id="all-r-i"><nvpair id="all-r-w" name="other" value="bye"/></instance_attributes></recipient>
      </alert>
      <alert id="few" path="/few"><meta_attributes id="few-m"><nvpair id="few-t" name="timeout" value="5s"/></meta_attributes><select><select_fencing/></select></alert>
    </alerts>
  </configuration>
  <status/>
</cib>
