<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="16" num_updates="0" admin_epoch="0" cib-last-written="Tue Jan  5 10:33:28 2027" update-origin="n1" update-client="crm" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="1.1.0-lockstep"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="hacluster"/>
        <nvpair id="cib-bootstrap-options-maintenance-mode" name="maintenance-mode" value="true"/>
      </cluster_property_set>
      <cluster_property_set id="replication-record-db-server">
        <nvpair id="replication-record-db-server-value" name="replication-record-db-server" value="primary=n1 standbys=n2 asynchronous=true timeline=1 version=1799145201.4 term=1799145201.2 system=7727269772473524538"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-lockstep-last-ran" name="lockstep-last-ran" value="shop"/>
        </instance_attributes>
      </node>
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
          <nvpair id="fence-n1-instance_attributes-pcmk_delay_base" name="pcmk_delay_base" value="15s"/>
        </instance_attributes>
        <meta_attributes id="fence-n1-meta_attributes">
          <nvpair id="fence-n1-meta_attributes-automatic-delay" name="automatic-delay" value="15s"/>
        </meta_attributes>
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
      <primitive id="shop" class="systemd" type="shop">
        <meta_attributes id="shop-meta_attributes">
          <nvpair id="shop-meta_attributes-data-policy" name="data-policy" value="shared"/>
          <nvpair id="shop-meta_attributes-data-paths" name="data-paths" value="/srv/shop/data"/>
        </meta_attributes>
        <operations>
          <op id="shop-monitor-10s" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="db">
        <meta_attributes id="db-meta_attributes">
          <nvpair id="db-meta_attributes-promotable" name="promotable" value="true"/>
          <nvpair id="db-meta_attributes-migration-threshold" name="migration-threshold" value="INFINITY"/>
          <nvpair id="db-meta_attributes-failure-timeout" name="failure-timeout" value="5min"/>
        </meta_attributes>
        <primitive id="db-server" class="ocf" provider="lockstep" type="PostgreSQL">
          <instance_attributes id="db-server-instance_attributes">
            <nvpair id="db-server-instance_attributes-bin_directory" name="bin_directory" value="/usr/lib/postgresql/15/bin"/>
            <nvpair id="db-server-instance_attributes-config_file" name="config_file" value="/etc/postgresql/15/main/postgresql.conf"/>
            <nvpair id="db-server-instance_attributes-data_directory" name="data_directory" value="/var/lib/postgresql/15/main"/>
            <nvpair id="db-server-instance_attributes-log_file" name="log_file" value="/var/log/postgresql/postgresql-15-main.log"/>
            <nvpair id="db-server-instance_attributes-password" name="password" value="lrm://"/>
            <nvpair id="db-server-instance_attributes-mode" name="mode" value="asynchronous"/>
          </instance_attributes>
          <meta_attributes id="db-server-meta_attributes">
            <nvpair id="db-server-meta_attributes-required-files" name="required-files" value="/etc/postgresql/15/main /var/lib/postgresql/15/main.environment"/>
          </meta_attributes>
          <operations>
            <op id="db-server-start-0" name="start" timeout="60s" interval="0"/>
            <op id="db-server-stop-0" name="stop" timeout="300s" interval="0"/>
            <op id="db-server-promote-0" name="promote" timeout="3600s" interval="0"/>
            <op id="db-server-demote-0" name="demote" timeout="300s" interval="0"/>
            <op id="db-server-monitor-10s" name="monitor" role="Promoted" interval="10s" timeout="30s"/>
            <op id="db-server-monitor-11s" name="monitor" role="Unpromoted" interval="11s" timeout="30s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="db-vip" class="ocf" provider="lockstep" type="VirtualIP">
        <instance_attributes id="db-vip-instance_attributes">
          <nvpair id="db-vip-instance_attributes-ip" name="ip" value="10.77.1.50"/>
        </instance_attributes>
        <operations>
          <op id="db-vip-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="app" score="10" node="n1"/>
      <rsc_colocation id="db-vip-with-db" score="INFINITY" rsc="db-vip" with-rsc="db" with-rsc-role="Promoted"/>
      <rsc_order id="db-promote-before-db-vip" kind="Mandatory" symmetrical="false" first="db" first-action="promote" then="db-vip" then-action="start"/>
      <rsc_order id="db-demote-before-db-vip" kind="Optional" symmetrical="false" first="db" first-action="demote" then="db-vip" then-action="stop"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="rsc-options-migration-threshold" name="migration-threshold" value="3"/>
        <nvpair id="rsc-options-failure-timeout" name="failure-timeout" value="1h"/>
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
