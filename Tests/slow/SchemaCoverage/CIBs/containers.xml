<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="o-s" name="stonith-enabled" value="false"/>
      <nvpair id="o-q" name="enable-startup-probes" value="false"/>
      <nvpair id="o-p" name="placement-strategy" value="balanced"/>
    </cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="n1"><utilization id="n1-u"><nvpair id="n1-c" name="cpu" value="4"/></utilization></node>
      <node id="2" uname="n2"><utilization id="n2-u"><nvpair id="n2-c" name="cpu" value="8"/></utilization></node>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <template id="t" class="ocf" provider="lab" type="service"><meta_attributes id="t-m"><nvpair id="t-p" name="priority" value="3"/></meta_attributes>
        <instance_attributes id="t-i"><nvpair id="t-c" name="colour" value="blue"/></instance_attributes>
        <utilization id="t-u"><nvpair id="t-n" name="cpu" value="5"/></utilization>
        <operations id="t-o"><op id="t-on" name="monitor" interval="9s"/></operations></template>
      <primitive id="p" template="t"/>
      <bundle id="web">
        <docker image="web:1" replicas="2" replicas-per-host="2" masters="1" run-command="/run" network="host" options="--x"/>
        <network ip-range-start="192.0.2.1" host-interface="eth0" host-netmask="24" control-port="4000" add-host="true">
          <port-mapping id="web-p" port="80" internal-port="8080"/><port-mapping id="web-r" range="90-99"/></network>
        <storage><storage-mapping id="web-s" source-dir="/srv" target-dir="/data" options="ro"/>
          <storage-mapping id="web-t" source-dir-root="/srv/root" target-dir="/root" options="rw"/></storage>
        <meta_attributes id="web-m"><nvpair id="web-a" name="priority" value="3"/></meta_attributes>
        <instance_attributes id="web-i"><nvpair id="web-c" name="colour" value="red"/></instance_attributes>
        <primitive id="w" class="ocf" provider="lab" type="database"/>
      </bundle>
      <bundle id="late"><rkt image="late:1"/></bundle>
      <bundle id="pod"><podman image="pod:1" replicas="2" replicas-per-host="2" masters="1" run-command="/run" network="host" options="--x"/>
        <network ip-range-start="192.0.2.50" control-port="4001"/><primitive id="q" class="ocf" provider="lab" type="database"/></bundle>
      <master id="old"><meta_attributes id="old-m"><nvpair id="old-n" name="clone-max" value="2"/></meta_attributes>
        <instance_attributes id="old-i"><nvpair id="old-c" name="colour" value="red"/></instance_attributes>
        <primitive id="s" class="ocf" provider="lab" type="database"/></master>
      <clone id="new"><instance_attributes id="new-i"><nvpair id="new-c" name="colour" value="red"/></instance_attributes>
        <primitive id="r" class="ocf" provider="lab" type="service"/></clone>
      <clone id="both"><group id="both-g"><meta_attributes id="both-m"><nvpair id="both-r" name="target-role" value="Stopped"/></meta_attributes>
        <primitive id="s2" class="ocf" provider="lab" type="service"/></group></clone>
      <master id="all"><group id="all-g"><instance_attributes id="all-i"><nvpair id="all-c" name="colour" value="red"/></instance_attributes>
        <primitive id="s1" class="ocf" provider="lab" type="database"/></group></master>
      <primitive id="x" class="ocf" provider="lab" type="service"/>
      <primitive id="y" class="ocf" provider="lab" type="service"/>
      <primitive id="z" class="ocf" provider="lab" type="service"/>
    </resources>
    <constraints>
      <rsc_order id="sets" kind="Mandatory"><resource_set id="s-1" sequential="false"><resource_ref id="x"/><resource_ref id="y"/></resource_set>
        <resource_set id="s-2"><resource_ref id="z"/></resource_set></rsc_order>
      <rsc_ticket id="k-x" rsc="x" ticket="site" loss-policy="stop"/>
      <rsc_ticket id="k-d" rsc="old" rsc-role="Promoted" ticket="site" loss-policy="demote"/>
      <rsc_ticket id="k-s" ticket="other"><resource_set id="k-1"><resource_ref id="y"/></resource_set></rsc_ticket>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
    <tickets><ticket_state id="site" granted="true"/></tickets>
  </status>
</cib>
