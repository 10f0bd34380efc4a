<transition_graph cluster-delay="60s" fencing-timeout="60s" failed-stop-offset="INFINITY" failed-start-offset="INFINITY" batch-limit="0" transition_id="1">
  <synapse id="0" priority="1000000">
    <action_set>
      <rsc_op id="47" operation="notify" operation_key="db_post_notify_demote_0" internal_operation_key="db:0_post_notify_demote_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="demoted" CRM_meta_notify_key_type="post" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="demote" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="post" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="33" operation="notify" operation_key="data_post_notify_demoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="1">
    <action_set>
      <rsc_op id="46" operation="notify" operation_key="db_pre_notify_demote_0" internal_operation_key="db:0_pre_notify_demote_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="demote" CRM_meta_notify_key_type="pre" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="demote" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="pre" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="31" operation="notify" operation_key="data_pre_notify_demote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="2" priority="1000000">
    <action_set>
      <rsc_op id="45" operation="notify" operation_key="db_post_notify_promote_0" internal_operation_key="db:0_post_notify_promote_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="promoted" CRM_meta_notify_key_type="post" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="promote" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="post" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="27" operation="notify" operation_key="data_post_notify_promoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="3">
    <action_set>
      <rsc_op id="44" operation="notify" operation_key="db_pre_notify_promote_0" internal_operation_key="db:0_pre_notify_promote_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="promote" CRM_meta_notify_key_type="pre" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="promote" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="pre" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="25" operation="notify" operation_key="data_pre_notify_promote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="4">
    <action_set>
      <rsc_op id="43" operation="notify" operation_key="db_pre_notify_stop_0" internal_operation_key="db:0_pre_notify_stop_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="stop" CRM_meta_notify_key_type="pre" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="stop" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="pre" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="19" operation="notify" operation_key="data_pre_notify_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="5" priority="1000000">
    <action_set>
      <rsc_op id="40" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:0_post_notify_stop_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_key_operation="stonith" CRM_meta_notify_key_type="post" CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_operation="stop" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_type="post" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="21" operation="notify" operation_key="data_post_notify_stopped_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="38" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:1_post_notify_stonith_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="6">
    <action_set>
      <rsc_op id="8" operation="promote" operation_key="db_promote_0" internal_operation_key="db:0_promote_0" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <rsc_op id="3" operation="cancel" operation_key="db_monitor_10000" internal_operation_key="db:0_monitor_10000" on_node="alpha" on_node_uuid="1"/>
      </trigger>
      <trigger>
        <pseudo_event id="23" operation="promote" operation_key="data_promote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="7">
    <action_set>
      <rsc_op id="3" operation="cancel" operation_key="db_monitor_10000" internal_operation_key="db:0_monitor_10000" on_node="alpha" on_node_uuid="1">
        <primitive id="db" long-id="db:0" class="ocf" provider="pacemaker" type="Stateful"/>
        <attributes CRM_meta_clone="0" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_interval="10000" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_name="monitor" CRM_meta_notify="true" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_operation="monitor" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="8" priority="1000000">
    <action_set>
      <pseudo_event id="39" operation="notified" operation_key="db_notified_0" internal_operation_key="db:1_confirmed-post_notify_stonith_0">
        <attributes CRM_meta_clone="1" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stonith" CRM_meta_notify_key_type="confirmed-post" CRM_meta_notify_operation="stop" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="38" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:1_post_notify_stonith_0"/>
      </trigger>
      <trigger>
        <rsc_op id="40" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:0_post_notify_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="9" priority="1000000">
    <action_set>
      <pseudo_event id="38" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:1_post_notify_stonith_0">
        <attributes CRM_meta_clone="1" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stonith" CRM_meta_notify_key_type="post" CRM_meta_notify_operation="stop" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="10">
    <action_set>
      <pseudo_event id="10" operation="stop" operation_key="db_stop_0" internal_operation_key="db:1_stop_0">
        <attributes CRM_meta_clone="1" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <pseudo_event id="9" operation="demote" operation_key="db_demote_0" internal_operation_key="db:1_demote_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="13" operation="stop" operation_key="data_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="11">
    <action_set>
      <pseudo_event id="9" operation="demote" operation_key="db_demote_0" internal_operation_key="db:1_demote_0">
        <attributes CRM_meta_clone="1" CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_active_resource="db:0 db:1" CRM_meta_notify_active_uname="alpha beta" CRM_meta_notify_all_uname="alpha beta" CRM_meta_notify_available_uname="alpha beta" CRM_meta_notify_demote_resource="db:1" CRM_meta_notify_demote_uname="beta" CRM_meta_notify_inactive_resource=" " CRM_meta_notify_master_resource="db:1" CRM_meta_notify_master_uname="beta" CRM_meta_notify_promote_resource="db:0" CRM_meta_notify_promote_uname="alpha" CRM_meta_notify_promoted_resource="db:1" CRM_meta_notify_promoted_uname="beta" CRM_meta_notify_slave_resource="db:0" CRM_meta_notify_slave_uname="alpha" CRM_meta_notify_start_resource=" " CRM_meta_notify_start_uname=" " CRM_meta_notify_stop_resource="db:1" CRM_meta_notify_stop_uname="beta" CRM_meta_notify_unpromoted_resource="db:0" CRM_meta_notify_unpromoted_uname="alpha" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <pseudo_event id="29" operation="demote" operation_key="data_demote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="12" priority="1000000">
    <action_set>
      <pseudo_event id="34" operation="notified" operation_key="data_confirmed-post_notify_demoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="demoted" CRM_meta_notify_key_type="confirmed-post" CRM_meta_notify_operation="demote" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="33" operation="notify" operation_key="data_post_notify_demoted_0"/>
      </trigger>
      <trigger>
        <rsc_op id="47" operation="notify" operation_key="db_post_notify_demote_0" internal_operation_key="db:0_post_notify_demote_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="13" priority="1000000">
    <action_set>
      <pseudo_event id="33" operation="notify" operation_key="data_post_notify_demoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="demoted" CRM_meta_notify_key_type="post" CRM_meta_notify_operation="demote" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="30" operation="demoted" operation_key="data_demoted_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="32" operation="notified" operation_key="data_confirmed-pre_notify_demote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="14">
    <action_set>
      <pseudo_event id="32" operation="notified" operation_key="data_confirmed-pre_notify_demote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="demote" CRM_meta_notify_key_type="confirmed-pre" CRM_meta_notify_operation="demote" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="31" operation="notify" operation_key="data_pre_notify_demote_0"/>
      </trigger>
      <trigger>
        <rsc_op id="46" operation="notify" operation_key="db_pre_notify_demote_0" internal_operation_key="db:0_pre_notify_demote_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="15">
    <action_set>
      <pseudo_event id="31" operation="notify" operation_key="data_pre_notify_demote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="demote" CRM_meta_notify_key_type="pre" CRM_meta_notify_operation="demote" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs/>
  </synapse>
  <synapse id="16" priority="1000000">
    <action_set>
      <pseudo_event id="30" operation="demoted" operation_key="data_demoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="9" operation="demote" operation_key="db_demote_0" internal_operation_key="db:1_demote_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="29" operation="demote" operation_key="data_demote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="17">
    <action_set>
      <pseudo_event id="29" operation="demote" operation_key="data_demote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="32" operation="notified" operation_key="data_confirmed-pre_notify_demote_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="35" operation="stop" operation_key="address_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="18" priority="1000000">
    <action_set>
      <pseudo_event id="28" operation="notified" operation_key="data_confirmed-post_notify_promoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="promoted" CRM_meta_notify_key_type="confirmed-post" CRM_meta_notify_operation="promote" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="27" operation="notify" operation_key="data_post_notify_promoted_0"/>
      </trigger>
      <trigger>
        <rsc_op id="45" operation="notify" operation_key="db_post_notify_promote_0" internal_operation_key="db:0_post_notify_promote_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="19" priority="1000000">
    <action_set>
      <pseudo_event id="27" operation="notify" operation_key="data_post_notify_promoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="promoted" CRM_meta_notify_key_type="post" CRM_meta_notify_operation="promote" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="24" operation="promoted" operation_key="data_promoted_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="26" operation="notified" operation_key="data_confirmed-pre_notify_promote_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="20">
    <action_set>
      <pseudo_event id="26" operation="notified" operation_key="data_confirmed-pre_notify_promote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="promote" CRM_meta_notify_key_type="confirmed-pre" CRM_meta_notify_operation="promote" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="25" operation="notify" operation_key="data_pre_notify_promote_0"/>
      </trigger>
      <trigger>
        <rsc_op id="44" operation="notify" operation_key="db_pre_notify_promote_0" internal_operation_key="db:0_pre_notify_promote_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="21">
    <action_set>
      <pseudo_event id="25" operation="notify" operation_key="data_pre_notify_promote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="promote" CRM_meta_notify_key_type="pre" CRM_meta_notify_operation="promote" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="22" operation="notified" operation_key="data_confirmed-post_notify_stopped_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="34" operation="notified" operation_key="data_confirmed-post_notify_demoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="22" priority="1000000">
    <action_set>
      <pseudo_event id="24" operation="promoted" operation_key="data_promoted_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="8" operation="promote" operation_key="db_promote_0" internal_operation_key="db:0_promote_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="23">
    <action_set>
      <pseudo_event id="23" operation="promote" operation_key="data_promote_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="14" operation="stopped" operation_key="data_stopped_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="26" operation="notified" operation_key="data_confirmed-pre_notify_promote_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="30" operation="demoted" operation_key="data_demoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="24" priority="1000000">
    <action_set>
      <pseudo_event id="22" operation="notified" operation_key="data_confirmed-post_notify_stopped_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stopped" CRM_meta_notify_key_type="confirmed-post" CRM_meta_notify_operation="stop" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="21" operation="notify" operation_key="data_post_notify_stopped_0"/>
      </trigger>
      <trigger>
        <rsc_op id="40" operation="notify" operation_key="db_post_notify_stop_0" internal_operation_key="db:0_post_notify_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="25" priority="1000000">
    <action_set>
      <pseudo_event id="21" operation="notify" operation_key="data_post_notify_stopped_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stopped" CRM_meta_notify_key_type="post" CRM_meta_notify_operation="stop" CRM_meta_notify_type="post" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="14" operation="stopped" operation_key="data_stopped_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="20" operation="notified" operation_key="data_confirmed-pre_notify_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="26">
    <action_set>
      <pseudo_event id="20" operation="notified" operation_key="data_confirmed-pre_notify_stop_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stop" CRM_meta_notify_key_type="confirmed-pre" CRM_meta_notify_operation="stop" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="19" operation="notify" operation_key="data_pre_notify_stop_0"/>
      </trigger>
      <trigger>
        <rsc_op id="43" operation="notify" operation_key="db_pre_notify_stop_0" internal_operation_key="db:0_pre_notify_stop_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="27">
    <action_set>
      <pseudo_event id="19" operation="notify" operation_key="data_pre_notify_stop_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_notify_key_operation="stop" CRM_meta_notify_key_type="pre" CRM_meta_notify_operation="stop" CRM_meta_notify_type="pre" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="34" operation="notified" operation_key="data_confirmed-post_notify_demoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="28" priority="1000000">
    <action_set>
      <pseudo_event id="14" operation="stopped" operation_key="data_stopped_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <pseudo_event id="10" operation="stop" operation_key="db_stop_0" internal_operation_key="db:1_stop_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="13" operation="stop" operation_key="data_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="29">
    <action_set>
      <pseudo_event id="13" operation="stop" operation_key="data_stop_0">
        <attributes CRM_meta_clone_max="2" CRM_meta_clone_node_max="1" CRM_meta_globally_unique="false" CRM_meta_master_max="1" CRM_meta_master_node_max="1" CRM_meta_notify="true" CRM_meta_promoted_max="1" CRM_meta_promoted_node_max="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <pseudo_event id="20" operation="notified" operation_key="data_confirmed-pre_notify_stop_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="30" operation="demoted" operation_key="data_demoted_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="30">
    <action_set>
      <rsc_op id="37" operation="monitor" operation_key="address_monitor_10000" on_node="alpha" on_node_uuid="1">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_interval="10000" CRM_meta_name="monitor" CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <rsc_op id="36" operation="start" operation_key="address_start_0" on_node="alpha" on_node_uuid="1"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="31">
    <action_set>
      <rsc_op id="36" operation="start" operation_key="address_start_0" on_node="alpha" on_node_uuid="1">
        <primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
        <attributes CRM_meta_on_node="alpha" CRM_meta_on_node_uuid="1" CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </rsc_op>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
      <trigger>
        <pseudo_event id="28" operation="notified" operation_key="data_confirmed-post_notify_promoted_0"/>
      </trigger>
      <trigger>
        <pseudo_event id="35" operation="stop" operation_key="address_stop_0"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="32">
    <action_set>
      <pseudo_event id="35" operation="stop" operation_key="address_stop_0">
        <attributes CRM_meta_timeout="20000" crm_feature_set="3.16.1"/>
      </pseudo_event>
    </action_set>
    <inputs>
      <trigger>
        <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2"/>
      </trigger>
    </inputs>
  </synapse>
  <synapse id="33">
    <action_set>
      <crm_event id="1" operation="stonith" operation_key="stonith-beta-reboot" on_node="beta" on_node_uuid="2">
        <attributes CRM_meta_on_node="beta" CRM_meta_on_node_uuid="2" CRM_meta_stonith_action="reboot" crm_feature_set="3.16.1"/>
        <downed>
          <node id="2"/>
        </downed>
      </crm_event>
    </action_set>
    <inputs/>
  </synapse>
</transition_graph>
