<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="8" num_updates="0" admin_epoch="0" cib-last-written="Tue Jan  5 10:28:03 2027" update-origin="n1" update-client="crm" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="1.0.0-lockstep"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="hacluster"/>
        <nvpair id="cib-bootstrap-options-maintenance-mode" name="maintenance-mode" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="fence-n1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n1-instance_attributes">
          <nvpair id="fence-n1-instance_attributes-ip" name="ip" value="10.77.2.201"/>
          <nvpair id="fence-n1-instance_attributes-username" name="username" value="admin"/>
          <nvpair id="fence-n1-instance_attributes-password" name="password" value="lrm://"/>
          <nvpair id="fence-n1-instance_attributes-cipher" name="cipher" value="3"/>
          <nvpair id="fence-n1-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="fence-n1-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n1"/>
          <nvpair id="fence-n1-instance_attributes-pcmk_delay_base" name="pcmk_delay_base" value="2s"/>
        </instance_attributes>
        <operations>
          <op id="fence-n1-monitor-60s" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <primitive id="fence-n2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-n2-instance_attributes">
          <nvpair id="fence-n2-instance_attributes-ip" name="ip" value="10.77.2.202"/>
          <nvpair id="fence-n2-instance_attributes-username" name="username" value="admin"/>
          <nvpair id="fence-n2-instance_attributes-password" name="password" value="lrm://"/>
          <nvpair id="fence-n2-instance_attributes-cipher" name="cipher" value="3"/>
          <nvpair id="fence-n2-instance_attributes-lanplus" name="lanplus" value="1"/>
          <nvpair id="fence-n2-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="n2"/>
        </instance_attributes>
        <operations>
          <op id="fence-n2-monitor-60s" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <primitive id="app" class="ocf" provider="heartbeat" type="Dummy">
        <operations>
          <op id="app-monitor-1s" name="monitor" interval="1s"/>
        </operations>
        <instance_attributes id="app-instance_attributes">
          <nvpair id="app-instance_attributes-fake" name="fake" value="lrm://"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="app" score="10" node="n1"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="rsc-options-migration-threshold" name="migration-threshold" value="3"/>
      </meta_attributes>
    </rsc_defaults>
    <acls>
      <acl_role id="watcher">
        <acl_permission id="watcher-0" kind="read" xpath="/cib"/>
      </acl_role>
      <acl_target id="ann">
        <role id="watcher"/>
      </acl_target>
    </acls>
  </configuration>
</cib>
