<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1714564800">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="options-have-watchdog" name="have-watchdog" value="false" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha" />
      <node id="2" uname="beta" />
    </nodes>
    <resources>
      <primitive id="fencing" class="stonith" type="fence_xvm">
        <operations>
          <op id="fencing-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-m-remote-node" name="remote-node" value="gamma" />
        </meta_attributes>
        <operations>
          <op id="vm-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="one" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="one-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="one" node="gamma" score="100" />
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1" />
      </transient_attributes>
      <lrm id="1">
        <lrm_resources />
      </lrm>
    </node_state>
    <node_state id="2" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2" />
      </transient_attributes>
      <lrm id="2">
        <lrm_resources />
      </lrm>
    </node_state>
  </status>
</cib>
