<transition_graph cluster-delay="60s" fencing-timeout="60s" failed-stop-offset="INFINITY" failed-start-offset="INFINITY" batch-limit="0" transition_id="1">
  <synapse id="0">
    <action_set>
      <pseudo_event id="19" operation="stopped" operation_key="web_stopped_0">
        <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="7" operation="stop" operation_key="disk_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="10" operation="stop" operation_key="address_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <rsc_op id="13" operation="stop" operation_key="server_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="18" operation="stop" operation_key="web_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="1">
    <action_set>
      <pseudo_event id="18" operation="stop" operation_key="web_stop_0">
        <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="2">
    <action_set>
      <pseudo_event id="17" operation="running" operation_key="web_running_0">
        <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="8" operation="start" operation_key="disk_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <rsc_op id="11" operation="start" operation_key="address_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <rsc_op id="14" operation="start" operation_key="server_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <pseudo_event id="16" operation="start" operation_key="web_start_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="3">
    <action_set>
      <pseudo_event id="16" operation="start" operation_key="web_start_0">
        <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="19" operation="stopped" operation_key="web_stopped_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="4">
    <action_set>
      <rsc_op id="9" operation="monitor" operation_key="disk_monitor_10000" on_node="beta" on_node_uuid="2">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="8" operation="start" operation_key="disk_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="5">
    <action_set>
      <rsc_op id="8" operation="start" operation_key="disk_start_0" on_node="beta" on_node_uuid="2">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="7" operation="stop" operation_key="disk_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="16" operation="start" operation_key="web_start_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="6">
    <action_set>
      <rsc_op id="7" operation="stop" operation_key="disk_stop_0" on_node="alpha" on_node_uuid="1">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="10" operation="stop" operation_key="address_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="18" operation="stop" operation_key="web_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="7">
    <action_set>
      <rsc_op id="12" operation="monitor" operation_key="address_monitor_10000" on_node="beta" on_node_uuid="2">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="11" operation="start" operation_key="address_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="8">
    <action_set>
      <rsc_op id="11" operation="start" operation_key="address_start_0" on_node="beta" on_node_uuid="2">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="8" operation="start" operation_key="disk_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <rsc_op id="10" operation="stop" operation_key="address_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="16" operation="start" operation_key="web_start_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="9">
    <action_set>
      <rsc_op id="10" operation="stop" operation_key="address_stop_0" on_node="alpha" on_node_uuid="1">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="13" operation="stop" operation_key="server_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="18" operation="stop" operation_key="web_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="10">
    <action_set>
      <rsc_op id="15" operation="monitor" operation_key="server_monitor_10000" on_node="beta" on_node_uuid="2">
        <primitive id="server" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="14" operation="start" operation_key="server_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="11">
    <action_set>
      <rsc_op id="14" operation="start" operation_key="server_start_0" on_node="beta" on_node_uuid="2">
        <primitive id="server" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="11" operation="start" operation_key="address_start_0" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <rsc_op id="13" operation="stop" operation_key="server_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="16" operation="start" operation_key="web_start_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="12">
    <action_set>
      <rsc_op id="13" operation="stop" operation_key="server_stop_0" on_node="alpha" on_node_uuid="1">
        <primitive id="server" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="18" operation="stop" operation_key="web_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
</transition_graph>
