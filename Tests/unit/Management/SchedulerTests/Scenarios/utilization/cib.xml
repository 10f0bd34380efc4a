<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1714564800">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="options-have-watchdog" name="have-watchdog" value="false" />
        <nvpair id="options-placement-strategy" name="placement-strategy" value="utilization" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha">
        <utilization id="alpha-u">
          <nvpair id="alpha-u-m" name="memory" value="4" />
        </utilization>
      </node>
      <node id="2" uname="beta">
        <utilization id="beta-u">
          <nvpair id="beta-u-m" name="memory" value="2" />
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="fencing" class="stonith" type="fence_xvm">
        <operations>
          <op id="fencing-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="one" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="one-util">
          <nvpair id="one-u-memory" name="memory" value="2" />
        </utilization>
        <operations>
          <op id="one-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="two" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="two-util">
          <nvpair id="two-u-memory" name="memory" value="2" />
        </utilization>
        <operations>
          <op id="two-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="three" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="three-util">
          <nvpair id="three-u-memory" name="memory" value="2" />
        </utilization>
        <operations>
          <op id="three-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
      <primitive id="four" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="four-util">
          <nvpair id="four-u-memory" name="memory" value="2" />
        </utilization>
        <operations>
          <op id="four-monitor-10" name="monitor" interval="10s" timeout="20s" />
        </operations>
      </primitive>
    </resources>
    <constraints />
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
