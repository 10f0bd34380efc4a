<transition_graph cluster-delay="60s" fencing-timeout="60s" failed-stop-offset="INFINITY" failed-start-offset="INFINITY" batch-limit="0" transition_id="1">
  <synapse id="0">
    <action_set>
      <rsc_op id="14" operation="monitor" operation_key="fencing_monitor_10000" on_node="alpha" on_node_uuid="1">
        <primitive id="fencing" class="stonith" type="fence_xvm"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="13" operation="start" operation_key="fencing_start_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="1">
    <action_set>
      <rsc_op id="13" operation="start" operation_key="fencing_start_0" on_node="alpha" on_node_uuid="1">
        <primitive id="fencing" class="stonith" type="fence_xvm"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="3" operation="monitor" operation_key="fencing_monitor_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="8" operation="monitor" operation_key="fencing_monitor_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="2">
    <action_set>
      <rsc_op id="8" operation="monitor" operation_key="fencing_monitor_0" on_node="beta" on_node_uuid="2">
        <primitive id="fencing" class="stonith" type="fence_xvm"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="3">
    <action_set>
      <rsc_op id="3" operation="monitor" operation_key="fencing_monitor_0" on_node="alpha" on_node_uuid="1">
        <primitive id="fencing" class="stonith" type="fence_xvm"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="4">
    <action_set>
      <rsc_op id="16" operation="monitor" operation_key="one_monitor_10000" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="15" operation="start" operation_key="one_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="5">
    <action_set>
      <rsc_op id="15" operation="start" operation_key="one_start_0" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="2" operation="load_stopped_beta" operation_key="load_stopped_beta"/>
      </trigger>
      <trigger>
        <rsc_op id="4" operation="monitor" operation_key="one_monitor_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="9" operation="monitor" operation_key="one_monitor_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="6">
    <action_set>
      <rsc_op id="9" operation="monitor" operation_key="one_monitor_0" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="7">
    <action_set>
      <rsc_op id="4" operation="monitor" operation_key="one_monitor_0" on_node="alpha" on_node_uuid="1">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="8">
    <action_set>
      <rsc_op id="18" operation="monitor" operation_key="two_monitor_10000" on_node="alpha" on_node_uuid="1">
        <primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="17" operation="start" operation_key="two_start_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="9">
    <action_set>
      <rsc_op id="17" operation="start" operation_key="two_start_0" on_node="alpha" on_node_uuid="1">
        <primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="1" operation="load_stopped_alpha" operation_key="load_stopped_alpha"/>
      </trigger>
      <trigger>
        <rsc_op id="5" operation="monitor" operation_key="two_monitor_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="10" operation="monitor" operation_key="two_monitor_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="10">
    <action_set>
      <rsc_op id="10" operation="monitor" operation_key="two_monitor_0" on_node="beta" on_node_uuid="2">
        <primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="11">
    <action_set>
      <rsc_op id="5" operation="monitor" operation_key="two_monitor_0" on_node="alpha" on_node_uuid="1">
        <primitive id="two" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="12">
    <action_set>
      <rsc_op id="20" operation="monitor" operation_key="three_monitor_10000" on_node="alpha" on_node_uuid="1">
        <primitive id="three" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="19" operation="start" operation_key="three_start_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="13">
    <action_set>
      <rsc_op id="19" operation="start" operation_key="three_start_0" on_node="alpha" on_node_uuid="1">
        <primitive id="three" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="1" operation="load_stopped_alpha" operation_key="load_stopped_alpha"/>
      </trigger>
      <trigger>
        <rsc_op id="6" operation="monitor" operation_key="three_monitor_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="11" operation="monitor" operation_key="three_monitor_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="14">
    <action_set>
      <rsc_op id="11" operation="monitor" operation_key="three_monitor_0" on_node="beta" on_node_uuid="2">
        <primitive id="three" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="15">
    <action_set>
      <rsc_op id="6" operation="monitor" operation_key="three_monitor_0" on_node="alpha" on_node_uuid="1">
        <primitive id="three" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="16">
    <action_set>
      <rsc_op id="12" operation="monitor" operation_key="four_monitor_0" on_node="beta" on_node_uuid="2">
        <primitive id="four" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="17">
    <action_set>
      <rsc_op id="7" operation="monitor" operation_key="four_monitor_0" on_node="alpha" on_node_uuid="1">
        <primitive id="four" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_op_target_rc="7" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="18">
    <action_set>
      <pseudo_event id="2" operation="load_stopped_beta" operation_key="load_stopped_beta">
        <attributes crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="19">
    <action_set>
      <pseudo_event id="1" operation="load_stopped_alpha" operation_key="load_stopped_alpha">
        <attributes crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs/>
  </synapse>
</transition_graph>
