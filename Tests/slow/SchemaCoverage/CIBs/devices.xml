<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources>
      <primitive id="f1" class="stonith" type="fence_test"><instance_attributes id="f1-i"><nvpair id="f1-s" name="side" value="1"/>
        </instance_attributes><operations><op id="f1-o" name="monitor" interval="11s"/></operations></primitive>
      <primitive id="f2" class="stonith" type="fence_test"><instance_attributes id="f2-i"><nvpair id="f2-s" name="side" value="2"/>
        <nvpair id="f2-c" name="pcmk_host_check" value="dynamic-list"/></instance_attributes></primitive>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
