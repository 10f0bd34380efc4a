<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="n1"/><node id="2" uname="n2"/>
      <node id="3" uname="n3"><instance_attributes id="n3-a"><nvpair id="n3-r" name="rack" value="7"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="f1" class="stonith" type="fence_test"><instance_attributes id="f1-i"><nvpair id="f1-s" name="side" value="1"/>
        <nvpair id="f1-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
      <primitive id="f2" class="stonith" type="fence_test"><instance_attributes id="f2-i"><nvpair id="f2-s" name="side" value="2"/>
        <nvpair id="f2-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>
    </resources>
    <constraints/>
    <fencing-topology>
      <fencing-level id="t1" target="n1" index="1" devices="f2,f1"/>
      <fencing-level id="t2" target-pattern="^n2" index="1" devices="f2"/>
      <fencing-level id="t3" target-attribute="rack" target-value="7" index="2" devices="f2"/>
      <fencing-level id="t4" target-attribute="rack" target-value="7" index="3" devices="f1"/>
    </fencing-topology>
  </configuration>
  <status/>
</cib>
