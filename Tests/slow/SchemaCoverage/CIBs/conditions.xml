<cib validate-with="none" admin_epoch="0" epoch="5" num_updates="0" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options"><nvpair id="o-s" name="stonith-enabled" value="false"/>
        <nvpair id="o-q" name="enable-startup-probes" value="false"/>
        <nvpair id="o-p" name="placement-strategy" value="utilization"/><nvpair id="o-c" name="cluster-name" value="one"/></cluster_property_set>
      <cluster_property_set id="day" score="5"><rule id="day-r"><date_expression id="day-e" operation="gt" start="2020-01-01"/></rule>
        <nvpair id="day-m" name="maintenance-mode" value="false"/></cluster_property_set>
      <cluster_property_set id="night" score="9"><rule id="night-r"><date_expression id="night-e" operation="lt" end="2020-01-01"/></rule>
        <nvpair id="night-m" name="maintenance-mode" value="true"/></cluster_property_set>
    </crm_config>
    <rsc_defaults><meta_attributes id="rd"><rule id="rd-r"><rsc_expression id="rd-e" class="ocf" provider="lab" type="service"/></rule>
      <nvpair id="rd-s" name="target-role" value="Stopped"/></meta_attributes></rsc_defaults>
    <op_defaults><meta_attributes id="od"><rule id="od-r"><op_expression id="od-e" name="monitor" interval="10s"/></rule>
      <nvpair id="od-t" name="timeout" value="47s"/></meta_attributes></op_defaults>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources>
      <primitive id="a" class="ocf" provider="lab" type="database"><operations><op id="a-o" name="monitor" interval="10s"/></operations></primitive>
      <primitive id="b" class="ocf" provider="lab" type="database">
        <instance_attributes id="b-i"><rule id="b-i-r"><date_expression id="b-i-e" operation="lt" end="2020-01-01"/></rule>
          <nvpair id="b-i-c" name="colour" value="red"/></instance_attributes>
        <utilization id="b-u"><rule id="b-u-r"><date_expression id="b-u-e" operation="lt" end="2020-01-01"/></rule>
          <nvpair id="b-u-c" name="cpu" value="9"/></utilization></primitive>
      <primitive id="c" class="ocf" provider="lab" type="database"><operations>
        <op id="c-o" name="monitor" interval="24h" interval-origin="2020-01-01 12:00:00Z"/></operations></primitive>
      <primitive id="d" class="ocf" provider="lab" type="database"><operations><op id="d-o" name="monitor" interval="24h">
        <meta_attributes id="d-o-m"><nvpair id="d-o-i" name="interval-origin" value="2020-01-01 12:00:00Z"/></meta_attributes></op></operations></primitive>
      <primitive id="e" class="ocf" provider="lab" type="service"/>
      <primitive id="f" class="ocf" provider="lab" type="database"/>
      <primitive id="g" class="ocf" provider="lab" type="database"/>
    </resources>
    <constraints>
      <rsc_location id="l-a" rsc="a"><rule id="a-r" score="100"><expression id="a-e" attribute="#uname" operation="eq" value="n3"/>
        <date_expression id="a-d" operation="date_spec"><date_spec id="a-ds" years="2000-2100"/></date_expression></rule></rsc_location>
      <rsc_location id="l-b" rsc="b"><rule id="b-r" score="100"><expression id="b-e" attribute="#uname" operation="eq" value="n3"/>
        <date_expression id="b-d" operation="in_range" start="2026-05-05 08:00:00Z"><duration id="b-dd" days="1"/></date_expression></rule></rsc_location>
      <rsc_location id="l-c" rsc="c"><rule id="c-r" score="100" boolean-op="or">
        <rule id="c-1"><expression id="c-e" attribute="#uname" operation="eq" value="n3"/></rule>
        <rule id="c-2"><expression id="c-f" attribute="#uname" operation="eq" value="n9"/></rule></rule></rsc_location>
      <rsc_location id="l-d" rsc="d" node="n2" score="100"><lifetime>
        <rule id="d-r" score="0"><date_expression id="d-d" operation="lt" end="2020-01-01"/></rule></lifetime></rsc_location>
      <!-- Without its only part each of these holds. -->
      <rsc_location id="l-f" rsc="f"><rule id="f-r" score="100"><expression id="f-e" attribute="#uname" operation="eq" value="n3"/>
        <rule id="f-s" boolean-op="or">
          <date_expression id="f-years" operation="date_spec"><date_spec id="f-years-s" years="2020"/></date_expression>
          <date_expression id="f-months" operation="date_spec"><date_spec id="f-months-s" months="6-12"/></date_expression>
          <date_expression id="f-weeks" operation="date_spec"><date_spec id="f-weeks-s" weeks="1"/></date_expression>
          <date_expression id="f-weekyears" operation="date_spec"><date_spec id="f-weekyears-s" weekyears="2020"/></date_expression>
          <date_expression id="f-weekdays" operation="date_spec"><date_spec id="f-weekdays-s" weekdays="6-7"/></date_expression>
          <date_expression id="f-monthdays" operation="date_spec"><date_spec id="f-monthdays-s" monthdays="31"/></date_expression>
          <date_expression id="f-yeardays" operation="date_spec"><date_spec id="f-yeardays-s" yeardays="1"/></date_expression>
          <date_expression id="f-hours" operation="date_spec"><date_spec id="f-hours-s" hours="0-5"/></date_expression>
          <date_expression id="f-minutes" operation="date_spec"><date_spec id="f-minutes-s" minutes="30"/></date_expression>
          <date_expression id="f-seconds" operation="date_spec"><date_spec id="f-seconds-s" seconds="30"/></date_expression>
        </rule></rule></rsc_location>
      <!-- Without its only part each of these is over. -->
      <rsc_location id="l-g" rsc="g"><rule id="g-r" score="100"><expression id="g-e" attribute="#uname" operation="eq" value="n3"/>
        <date_expression id="g-end" operation="lt" end="2030-01-01"/>
        <date_expression id="g-years" operation="in_range" start="2026-05-01"><duration id="g-years-d" years="1"/></date_expression>
        <date_expression id="g-months" operation="in_range" start="2026-05-01"><duration id="g-months-d" months="1"/></date_expression>
        <date_expression id="g-weeks" operation="in_range" start="2026-05-01"><duration id="g-weeks-d" weeks="1"/></date_expression>
        <date_expression id="g-days" operation="in_range" start="2026-05-05"><duration id="g-days-d" days="1"/></date_expression>
        <date_expression id="g-hours" operation="in_range" start="2026-05-05 09:30:00Z"><duration id="g-hours-d" hours="1"/></date_expression>
        <date_expression id="g-minutes" operation="in_range" start="2026-05-05 09:59:30Z"><duration id="g-minutes-d" minutes="1"/></date_expression>
        <date_expression id="g-seconds" operation="in_range" start="2026-05-05 09:59:59Z"><duration id="g-seconds-d" seconds="2"/></date_expression>
      </rule></rsc_location>
      <rsc_location id="l-e" rsc="c"><rule id="e-r" score="-INFINITY"><expression id="e-e" attribute="#cluster-name" operation="ne" value="one"/></rule></rsc_location>
      <rsc_colocation id="apart" rsc="b" with-rsc="d" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
