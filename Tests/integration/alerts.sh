#!/bin/bash
# Pacemaker's sample alert agent writes the same lines on Lockstep as on Pacemaker, and an agent that hangs is killed.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
sample=/usr/share/pacemaker/alerts/alert_file.sh.sample
need unshare nsenter pacemakerd crm_mon cibadmin crm_attribute crm_resource "$sample" /usr/lib/ocf/resource.d/pacemaker/Dummy
getent passwd hacluster >/dev/null || skip "the user hacluster is missing"

cat >"$scratch/hangs" <<'AGENT'
#!/bin/sh
sleep 3
echo "the agent that hangs went on" >>"$CRM_alert_recipient"
AGENT
chmod 755 "$scratch/hangs"

# configuration LOG: a resource with a preferred node, and the alerts.
configuration() {
    cat <<XML
<configuration><crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="d-p"><nvpair id="d-s" name="state" value="$1.state"/></instance_attributes>
<operations><op id="d-m" name="monitor" interval="1s"/></operations></primitive></resources>
<constraints><rsc_location id="home" rsc="d" node="n1" score="100"/></constraints>
<alerts><alert id="a" path="$sample"><meta_attributes id="a-m"><nvpair id="a-f" name="timestamp-format" value="%H:%M"/></meta_attributes><recipient id="a-1" value="$1"/></alert>
<alert id="b" path="$sample"><select><select_attributes><attribute id="b-c" name="colour"/></select_attributes></select><recipient id="b-1" value="$1"/></alert>
<alert id="h" path="$scratch/hangs"><select><select_attributes/></select><meta_attributes id="h-m"><nvpair id="h-t" name="timeout" value="1s"/></meta_attributes><recipient id="h-1" value="$1"/></alert></alerts>
</configuration>
XML
}

# scenario LOG: the steps, using commands that both stacks have.
cat >"$scratch/scenario" <<'SCENARIO'
log=$1
says() { for _ in $(seq 200); do [ "$(grep -c "$2" "$log")" -lt "$1" ] || return 0; sleep 0.1; done; echo "missing: $2" >>"$log"; }
cibadmin --replace --scope configuration --xml-file "$log.xml"
says 1 "'monitor (1000)' for 'd' on 'n1': ok"
rm -f "$log.state"
says 2 "'monitor (1000)' for 'd' on 'n1': ok"
crm_attribute -N n1 -l reboot -n size -v 3
crm_attribute -N n1 -l reboot -n colour -v blue
says 1 colour
crm_resource -r d -m -p target-role -v Stopped
says 2 "'stop' for 'd'"
SCENARIO

# tell NAME COMMAND...: the scenario on a cluster, with what its agents wrote, as far as it does not depend on time.
tell() {
    local log=$scratch/$1.log
    shift
    : >"$log"
    chmod 666 "$log"
    configuration "$log" >"$log.xml"
    "$@" bash "$scratch/scenario" "$log" >"$log.out" 2>&1
    power_off n2
    wait_for 20 "the alert that n2 is lost" grep -q "Node 'n2' is now 'lost'" "$log"
    sleep 3
    # Pacemaker sometimes reports one change of an attribute twice.
    sed 's/^[0-9:.]*: //' "$log" | sort | awk '!/colour/ || !told[$0]++' >"${log%.log}"
    power_off n1
}

make_pair
start_pair
tell ours in_node n1 env LOCKSTEP_ROOT="$scratch/n1" PATH="$scratch/n1/run/tools:$PATH"

for node in n1 n2; do start_stack $node; done
shows() { in_stack n1 crm_mon -1 2>/dev/null | grep -q "Online: \\[ n1 n2 \\]"; }
wait_for 40 "both of Pacemaker's nodes online" shows
tell theirs in_stack n1
diff "$scratch/theirs" "$scratch/ours" || fail "Pacemaker's agents (<) and ours (>) were told different things"
[ "$(wc -l <"$scratch/ours")" -ge 9 ] || fail "hardly anything was told: $(cat "$scratch/ours")"
echo "the same $(wc -l <"$scratch/ours") lines as with Pacemaker"
