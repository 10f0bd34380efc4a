#!/bin/bash
# An iSCSI target with a LUN on a shared file system and a virtual IP address, as in the public guides. It is moved, and recovers from a node
# failure, while a client polls it.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need tgtd tgtadm iscsi-inq iscsi-readcapacity16 /usr/lib/ocf/resource.d/heartbeat/{iSCSITarget,iSCSILogicalUnit,Filesystem,IPaddr2}

address=10.97.0.50
target=iqn.2026-01.example.test:disk
make_pair
mkdir "$scratch/shared" "$scratch/mounted"
truncate -s 64M "$scratch/shared/disk"
# The daemon of the targets belongs to the machine, not to the cluster.
node_mounts='tgtd'
start_pair

# Without allowed_initiators the agent admits no initiator, on every cluster: docs/development/workarounds.md.
cat >"$scratch/lines" <<LINES
primitive fence-n1 stonith:fence_lockstep_demo params root=$scratch/n1 pcmk_host_list=n1
primitive fence-n2 stonith:fence_lockstep_demo params root=$scratch/n2 pcmk_host_list=n2
primitive fs ocf:heartbeat:Filesystem params device=$scratch/shared directory=$scratch/mounted fstype=none options=bind
primitive target ocf:heartbeat:iSCSITarget params implementation=tgt iqn=$target tid=1 allowed_initiators=ALL op monitor interval=10s
primitive unit ocf:heartbeat:iSCSILogicalUnit \\
    params implementation=tgt target_iqn=$target lun=1 path=$scratch/mounted/disk op monitor interval=10s
primitive vip ocf:heartbeat:IPaddr2 params ip=$address cidr_netmask=24
group disk fs target unit vip
LINES
on n1 configure load update "$scratch/lines" || fail "the configuration is refused"
answers() { [[ $(in_node client timeout 2 iscsi-inq "iscsi://$address/$target/1") = *VIRTUAL-DISK* ]]; }
served_by() { runs_on "$1" vip "$1" && answers; }
on_one() { served_by n1 || served_by n2; }
wait_for 60 "the disk" on_one
home=n1
served_by n1 || home=n2
away=n$((3 - ${home#n}))
[[ $(in_node client iscsi-readcapacity16 "iscsi://$address/$target/1") = *:67108864* ]] || fail "the disk has another size"

begin=$(date +%s%N)
on n1 resource move disk $away || fail "crm resource move ended with exit status $?"
wait_for 60 "the disk on $away" served_by $away
echo "a planned switch took $((($(date +%s%N) - begin) / 1000000)) ms"
on n1 resource clear disk 2>/dev/null

begin=$(date +%s%N)
power_off $away
ip -n "$(namespace_of $away)" addr del "$address/24" dev eth0
wait_for 60 "the disk on $home" served_by $home
echo "the death of its node cost $((($(date +%s%N) - begin) / 1000000)) ms"
start_node $away
wait_for 30 "$away to be back" both_online $home
served_by $home || fail "the disk did not stay on $home when $away came back"
