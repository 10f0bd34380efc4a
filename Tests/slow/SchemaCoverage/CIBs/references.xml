<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="o-s" name="stonith-enabled" value="false"/>
      <nvpair id="o-q" name="enable-startup-probes" value="false"/>
      <nvpair id="o-p" name="placement-strategy" value="utilization"/>
      <nvpair id="o-h" name="node-health-strategy" value="progressive"/>
    </cluster_property_set>
      <cluster_property_set id="more" score="5"><nvpair id="more-a" name="stop-all-resources" value="false"/></cluster_property_set>
      <cluster_property_set id="less" score="3"><nvpair id="less-a" name="stop-all-resources" value="true"/></cluster_property_set>
      <cluster_property_set id="open"><nvpair id="open-s" name="symmetric-cluster" value="true"/></cluster_property_set>
      <cluster_property_set id="shut"><nvpair id="shut-s" name="symmetric-cluster" value="false"/></cluster_property_set>
      <cluster_property_set id-ref="open"/>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"><instance_attributes id="n1-a"><nvpair id="n1-h" name="#health-disk" value="red"/></instance_attributes>
        <utilization id="n1-u"><nvpair id="n1-c" name="cpu" value="9"/></utilization></node>
      <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-h" name="#health-disk" value="yellow"/>
        <nvpair id="n2-w" name="weight" value="7"/></instance_attributes>
        <utilization id-ref="n1-u"/></node>
      <node id="3" uname="n3"><instance_attributes id="n3-a"><nvpair id="n3-h" name="#health-disk" value="green"/>
        <nvpair id="n3-w" name="weight" value="3"/></instance_attributes>
        <utilization id="n3-u"><nvpair id="n3-c" name="cpu" value="0"/></utilization></node>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="lab" type="service">
        <meta_attributes id="a-m" score="8"><nvpair id="a-r" name="target-role" value="Started"/></meta_attributes>
        <meta_attributes id="a-n" score="5"><nvpair id="a-q" name="target-role" value="Stopped"/></meta_attributes>
        <instance_attributes id="a-i" score="8"><nvpair id="a-c" name="colour" value="red"/></instance_attributes>
        <instance_attributes id="a-j" score="5"><nvpair id="a-d" name="colour" value="blue"/></instance_attributes>
        <utilization id="a-u" score="8"><nvpair id="a-v" name="cpu" value="1"/></utilization>
        <utilization id="a-w" score="5"><nvpair id="a-x" name="cpu" value="12"/></utilization>
        <operations id="a-o"><op id="a-on" name="monitor" interval="10s"/></operations></primitive>
      <primitive id="off" class="ocf" provider="lab" type="service">
        <meta_attributes id="off-m"><nvpair id="off-r" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="b" class="ocf" provider="lab" type="service"><meta_attributes id-ref="off-m"/></primitive>
      <primitive id="c" class="ocf" provider="lab" type="service"><instance_attributes id-ref="a-i"/><operations id-ref="a-o"/></primitive>
      <primitive id="d" class="ocf" provider="lab" type="service">
        <instance_attributes id="d-i"><nvpair id-ref="a-c" name="size"/></instance_attributes></primitive>
      <primitive id="e" class="ocf" provider="lab" type="service"><meta_attributes id="e-m"/></primitive>
      <primitive id="f" class="ocf" provider="lab" type="service"/>
    </resources>
    <constraints>
      <rsc_location id="l-o" rsc="off"><rule id="not-n2" score="-INFINITY"><expression id="not-n2-e" attribute="#uname" operation="eq" value="n2"/></rule></rsc_location>
      <rsc_location id="l-d" rsc="d"><rule id-ref="not-n2"/></rsc_location>
      <rsc_location id="l-e" rsc="e" node="n1" score="100"/>
      <rsc_location id="l-f" rsc="f"><rule id="f-r" score-attribute="weight"><expression id="f-e" attribute="weight" operation="defined"/></rule></rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
