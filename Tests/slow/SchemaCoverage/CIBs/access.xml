<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="o-s" name="stonith-enabled" value="false"/><nvpair id="o-a" name="enable-acl" value="true"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources>
      <primitive id="a" class="ocf" provider="lab" type="service"><instance_attributes id="a-i"><nvpair id="a-c" name="colour" value="red"/>
        <nvpair id="a-p" name="passwd" value="closed"/></instance_attributes>
        <operations><op id="a-o" name="monitor" interval="12s"/></operations></primitive>
    </resources>
    <constraints><rsc_location id="l-a" rsc="a" node="n1" score="100"/></constraints>
    <acls>
      <acl_role id="sees"><acl_permission id="s1" kind="read" xpath="/cib"/><acl_permission id="s2" kind="deny" reference="a-p"/></acl_role>
      <acl_role id="places"><acl_permission id="p1" kind="write" object-type="rsc_location" attribute="node"/></acl_role>
      <acl_target id="ann"><role id="sees"/></acl_target>
      <acl_group id="operators"><role id="places"/></acl_group>
    </acls>
  </configuration>
  <status/>
</cib>
