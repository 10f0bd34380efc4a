<transition_graph cluster-delay="60s" fencing-timeout="60s" failed-stop-offset="INFINITY" failed-start-offset="INFINITY" batch-limit="0" transition_id="1">
  <synapse id="0">
    <action_set>
      <rsc_op id="6" operation="stop" operation_key="database_stop_0" on_node="beta" on_node_uuid="2">
        <primitive id="database" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="7" operation="stop" operation_key="address_stop_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="1">
    <action_set>
      <rsc_op id="7" operation="stop" operation_key="address_stop_0" on_node="beta" on_node_uuid="2">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
</transition_graph>
