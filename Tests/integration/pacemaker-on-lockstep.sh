#!/bin/bash
# Debian's unmodified Pacemaker runs on Lockstep's messaging layer: it gets quorum, elects a DC, and starts, moves, restarts and fails over a
# resource.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need unshare nsenter pacemakerd crm_mon crm_resource cibadmin crm_attribute /usr/lib/ocf/resource.d/pacemaker/Dummy
getent passwd hacluster >/dev/null || skip "the user hacluster is missing"

make_pair

shows() { in_stack "$1" crm_mon -1 2>/dev/null | grep -qE "$2"; }

for node in n1 n2; do start_stack $node; done
wait_for 40 "both nodes online, with a DC and quorum" shows n1 "Online: \[ n1 n2 \]"
shows n1 "partition with quorum" || fail "no quorum: $(in_stack n1 crm_mon -1)"

in_stack n1 crm_attribute -n stonith-enabled -v false
in_stack n1 cibadmin -C -o resources -X '<primitive id="d" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="d-monitor" name="monitor" interval="1s"/></operations></primitive>'
wait_for 20 "the resource to start" shows n1 "Started n[12]"
home=$(in_stack n1 crm_mon -1 | sed -n 's/.*Started \(n[12]\).*/\1/p')
away=n$((3 - ${home#n}))
in_stack "$home" crm_resource -M -r d -N "$away" >/dev/null
wait_for 20 "the resource to move" shows n1 "Started $away"
in_stack "$home" crm_resource -U -r d >/dev/null

# A resource that vanishes is found and started again.
in_stack "$away" find /run -name 'Dummy-d.state' -delete
counts_failure() { in_stack "$away" crm_mon -1f 2>/dev/null | grep -q "fail-count=1"; }
wait_for 20 "the failure to be counted" counts_failure
wait_for 20 "the recovery" shows "$away" "Started"

# The other node's power goes.
power_off "$home"
wait_for 20 "the survivor to see it" shows "$away" "OFFLINE: \[ $home \]"
wait_for 20 "the resource on the survivor" shows "$away" "Started $away"
echo "passed"
