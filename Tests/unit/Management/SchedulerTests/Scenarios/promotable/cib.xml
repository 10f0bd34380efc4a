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
      <clone id="data">
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="db-monitor-10" name="monitor" interval="10s" timeout="20s" />
          </operations>
        </primitive>
        <meta_attributes id="data-meta">
          <nvpair id="data-m-promotable" name="promotable" value="true" />
          <nvpair id="data-m-notify" name="notify" value="true" />
        </meta_attributes>
      </clone>
      <primitive id="address" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="address-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="address" with-rsc="data" with-rsc-role="Promoted" score="INFINITY" />
      <rsc_order id="o" first="data" first-action="promote" then="address" then-action="start" />
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-alpha-master-db" name="master-db" value="5" />
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources />
      </lrm>
    </node_state>
    <node_state id="2" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-beta-master-db" name="master-db" value="10" />
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources />
      </lrm>
    </node_state>
  </status>
</cib>
