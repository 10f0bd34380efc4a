<transition_graph cluster-delay="60s" fencing-timeout="60s" failed-stop-offset="INFINITY" failed-start-offset="INFINITY" batch-limit="0" transition_id="1">
  <synapse id="0">
    <action_set>
      <rsc_op id="7" operation="start" operation_key="one_start_0" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="3" operation="stop" operation_key="one_stop_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="1">
    <action_set>
      <crm_event id="4" operation="clear_failcount" operation_key="one_clear_failcount_0" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_op_no_wait="true" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </crm_event>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="2">
    <action_set>
      <rsc_op id="3" operation="stop" operation_key="one_stop_0" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="3">
    <action_set>
      <rsc_op id="2" operation="monitor" operation_key="one_monitor_10000" on_node="beta" on_node_uuid="2">
        <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="7" operation="start" operation_key="one_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
</transition_graph>
