<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <!-- Fencing is off, because both nodes share one machine. Never do this with real data. -->
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="lockstep" type="WebServer">
        <instance_attributes id="web-parameters">
          <nvpair id="web-port" name="port" value="8041"/>
        </instance_attributes>
        <operations>
          <op id="web-monitor" name="monitor" interval="5s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="web-home" rsc="web" node="n1" score="50"/>
    </constraints>
  </configuration>
  <status/>
</cib>
