<cib validate-with="pacemaker-3.9" admin_epoch="1" epoch="1" num_updates="0">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="app" class="ocf" provider="lockstep" type="Process">
        <instance_attributes id="app-parameters">
          <!-- The lock makes a second copy leave a trace, however briefly the two overlap. -->
          <nvpair id="app-command" name="command" value="exec 9>lock; flock -n 9 || touch ran-twice; exec sleep 3600"/>
          <nvpair id="app-directory" name="directory" value="@DIRECTORY@"/>
        </instance_attributes>
        <operations>
          <op id="app-monitor" name="monitor" interval="5s"/>
        </operations>
      </primitive>
      <primitive id="fence-n1" class="stonith" type="fence_lockstep_demo">
        <instance_attributes id="fence-n1-parameters">
          <nvpair id="fence-n1-root" name="root" value="@DIRECTORY@/n1"/>
          <nvpair id="fence-n1-hosts" name="pcmk_host_list" value="n1"/>
        </instance_attributes>
      </primitive>
      <primitive id="fence-n2" class="stonith" type="fence_lockstep_demo">
        <instance_attributes id="fence-n2-parameters">
          <nvpair id="fence-n2-root" name="root" value="@DIRECTORY@/n2"/>
          <nvpair id="fence-n2-hosts" name="pcmk_host_list" value="n2"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="app-home" rsc="app" node="n1" score="50"/>
    </constraints>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-timeout" name="timeout" value="120s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status/>
</cib>
