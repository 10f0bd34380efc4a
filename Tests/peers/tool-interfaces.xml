<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="alpha">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="1"/>
          <nvpair id="nodes-1-room" name="room" value="2"/>
        </instance_attributes>
      </node>
      <node id="2" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_dummy"/>
      <primitive id="db" class="ocf" provider="pacemaker" type="Dummy" description="The database"/>
      <primitive id="held" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="held-meta"><nvpair id="held-maintenance" name="maintenance" value="true"/></meta_attributes>
      </primitive>
      <group id="site" description="The site"><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></group>
      <clone id="caches" description="The caches"><primitive id="cache" class="ocf" provider="pacemaker" type="Dummy"/></clone>
    </resources>
    <constraints><rsc_ticket id="db-east" rsc="db" ticket="east"/></constraints>
  </configuration>
  <status>
    <node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"
              transition-key="1:1:0:00000000-0000-0000-0000-000000000000" last-rc-change="1700000000" exec-time="1" queue-time="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="beta" in_ccm="true" crmd="online" join="member" expected="member"/>
    <tickets><ticket_state id="east" granted="true" last-granted="1700000000" owner="1"/></tickets>
  </status>
</cib>
