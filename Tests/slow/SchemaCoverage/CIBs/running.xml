<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o-s" name="stonith-enabled" value="false"/>
        <nvpair id="o-q" name="enable-startup-probes" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources>
      <primitive id="failed" class="ocf" provider="lab" type="service"><meta_attributes id="failed-m"/>
        <operations><op id="failed-o" name="monitor" interval="10s"><meta_attributes id="failed-o-m"/></op></operations></primitive>
      <primitive id="moves" class="ocf" provider="lab" type="service"><meta_attributes id="moves-m"><nvpair id="moves-a" name="allow-migrate" value="true"/></meta_attributes></primitive>
      <primitive id="first" class="ocf" provider="lab" type="service"><meta_attributes id="first-m"><nvpair id="first-r" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="then" class="ocf" provider="lab" type="service"><meta_attributes id="then-m"/></primitive>
      <primitive id="twice" class="ocf" provider="lab" type="service"><meta_attributes id="twice-m"/></primitive>
      <primitive id="keeps" class="ocf" provider="lab" type="service"><meta_attributes id="keeps-m"/></primitive>
      <primitive id="stops" class="ocf" provider="lab" type="service"><meta_attributes id="stops-m"><nvpair id="stops-r" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="site" class="ocf" provider="lab" type="service"/>
      <clone id="many"><meta_attributes id="many-m"><nvpair id="many-p" name="promotable" value="true"/></meta_attributes>
        <primitive id="m" class="ocf" provider="lab" type="database"/></clone>
      <primitive id="leads" class="ocf" provider="lab" type="service"/>
      <primitive id="led" class="ocf" provider="lab" type="service"/>
      <primitive id="starts" class="ocf" provider="lab" type="service"/>
    </resources>
    <constraints>
      <rsc_location id="l-m" rsc="moves" node="n2" score="100"/>
      <rsc_location id="l-k" rsc="keeps" node="n3" score="5"/>
      <rsc_order id="both" first="first" then="then"/>
      <rsc_order id="ends" first="stops" first-action="stop" then="starts" then-action="start"/>
      <rsc_location id="l-l" rsc="led" node="n2" score="100"/>
      <rsc_location id="l-x" rsc="leads" node="n1" score="5"/>
      <rsc_colocation id="leading" rsc="led" with-rsc="leads" score="INFINITY" influence="false"/>
      <rsc_ticket id="k-s" rsc="site" ticket="lost" loss-policy="freeze"/>
      <rsc_ticket id="k-m" rsc="many" rsc-role="Promoted" ticket="lost" loss-policy="demote"/>
      <rsc_colocation id="over" rsc="keeps" with-rsc="then" score="INFINITY">
        <lifetime><rule id="over-r"><date_expression id="over-d" operation="lt" end="2020-01-01"/></rule></lifetime></rsc_colocation>
      <rsc_order id="past" first="first" then="keeps">
        <lifetime><rule id="past-r"><date_expression id="past-d" operation="lt" end="2020-01-01"/></rule></lifetime></rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="s-failed" name="fail-count-failed#monitor_10000" value="2"/><nvpair id="t-failed" name="last-failure-failed#monitor_10000" value="1777971600"/></instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources>
        <lrm_resource id="failed" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="failed_last_0" operation_key="failed_start_0" operation="start" crm_feature_set="3.16.1" transition-key="11:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;11:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          <lrm_rsc_op id="failed_last_failure_0" operation_key="failed_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:1;12:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="12" rc-code="1" op-status="0" interval="10000" last-rc-change="1777971600" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/></lrm_resource>
        <lrm_resource id="moves" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="moves_last_0" operation_key="moves_start_0" operation="start" crm_feature_set="3.16.1" transition-key="13:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;13:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="first" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="first_last_0" operation_key="first_start_0" operation="start" crm_feature_set="3.16.1" transition-key="14:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;14:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="then" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="then_last_0" operation_key="then_start_0" operation="start" crm_feature_set="3.16.1" transition-key="15:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;15:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="twice" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="twice_last_0" operation_key="twice_start_0" operation="start" crm_feature_set="3.16.1" transition-key="16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;16:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="gone" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="gone_last_0" operation_key="gone_start_0" operation="start" crm_feature_set="3.16.1" transition-key="17:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;17:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="keeps" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="keeps_last_0" operation_key="keeps_start_0" operation="start" crm_feature_set="3.16.1" transition-key="18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;18:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="stops" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="stops_last_0" operation_key="stops_start_0" operation="start" crm_feature_set="3.16.1" transition-key="19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;19:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="19" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="site" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="site_last_0" operation_key="site_start_0" operation="start" crm_feature_set="3.16.1" transition-key="20:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;20:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
        <lrm_resource id="leads" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="leads_last_0" operation_key="leads_start_0" operation="start" crm_feature_set="3.16.1" transition-key="21:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;21:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="21" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          <lrm_rsc_op id="leads_monitor_33000" operation_key="leads_monitor_33000" operation="monitor" crm_feature_set="3.16.1" transition-key="22:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;22:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="22" rc-code="0" op-status="0" interval="33000" last-rc-change="1777971600" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/></lrm_resource>
        <lrm_resource id="m:0" class="ocf" provider="lab" type="database">
          <lrm_rsc_op id="m_last_0" operation_key="m_start_0" operation="start" crm_feature_set="3.16.1" transition-key="23:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;23:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="23" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          <lrm_rsc_op id="m_last_0" operation_key="m_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="24:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;24:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
      </lrm_resources></lrm></node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2"><lrm_resources>
        <lrm_resource id="twice" class="ocf" provider="lab" type="service">
          <lrm_rsc_op id="twice_last_0" operation_key="twice_start_0" operation="start" crm_feature_set="3.16.1" transition-key="25:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"
            transition-magic="0:0;25:1:0:aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee" call-id="25" rc-code="0" op-status="0" interval="0" last-rc-change="1777971600" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>
      </lrm_resources></lrm></node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
