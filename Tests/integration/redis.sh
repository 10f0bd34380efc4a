#!/bin/bash
# Replicated Redis with Debian's agent, which stores the primary's name in its own property set and promotion scores in node attributes: a
# switchover, a failure of the primary, and its return, while a client increments a counter.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need redis-server redis-cli /usr/lib/ocf/resource.d/heartbeat/{redis,IPaddr2}

address=10.97.0.50
own_folder=/var/lib/redis
# The agent names the primary to the other by its node name.
# shellcheck disable=SC2016 # For start_node.
node_mounts='mount --bind "$directory/disk" /var/lib/redis && mount --bind "$directory/hosts" /etc/hosts'
make_pair
for node in n1 n2; do
    install -d -o redis "$scratch/$node/disk"
    printf '%s\n' "127.0.0.1 localhost" "10.97.0.1 n1" "10.97.0.2 n2" >"$scratch/$node/hosts"
    cat >"$scratch/$node/disk/redis.conf" <<CONF
bind 0.0.0.0
protected-mode no
dir $own_folder
appendonly yes
CONF
done

redis() { in_node client timeout 2 redis-cli -h "$address" "$@" 2>/dev/null; }
promoted_on() { on "${2:-n1}" status | grep -q "Promoted: \[ $1 \]"; }
follows() { redis info replication | grep -q '^connected_slaves:1' && redis info replication | grep -q 'state=online'; }
counts() { [ "$(redis incr count)" -gt 0 ]; }

start_pair
cat >"$scratch/lines" <<LINES
primitive fence-n1 stonith:fence_lockstep_demo params root=$scratch/n1 pcmk_host_list=n1
primitive fence-n2 stonith:fence_lockstep_demo params root=$scratch/n2 pcmk_host_list=n2
primitive redis ocf:heartbeat:redis params config=$own_folder/redis.conf rundir=/run/redis wait_last_known_master=false \\
    op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone redis-clone redis meta promotable=true notify=true interleave=true
primitive vip ocf:heartbeat:IPaddr2 params ip=$address cidr_netmask=24
colocation vip-with-primary inf: vip redis-clone:Promoted
order primary-first Mandatory: redis-clone:promote vip:start
LINES
on n1 configure load update "$scratch/lines" || fail "the configuration is refused"
wait_for 60 "a primary with its address" counts
wait_for 30 "a copy that follows" follows
home=n1
promoted_on n1 || home=n2
away=n$((3 - ${home#n}))

for _ in $(seq 50); do counts; done
before=$(redis get count)
begin=$(date +%s%N)
on n1 resource move redis-clone $away || fail "crm resource move ended with exit status $?"
moved() { promoted_on $away && counts; }
wait_for 60 "$away to be promoted" moved
echo "a planned switch took $((($(date +%s%N) - begin) / 1000000)) ms"
[ "$(redis get count)" -gt "$before" ] || fail "the count went back from $before to $(redis get count)"
on n1 resource clear redis-clone 2>/dev/null
wait_for 60 "$home to follow $away" follows

before=$(redis get count)
begin=$(date +%s%N)
power_off $away
ip -n "$(namespace_of $away)" addr del "$address/24" dev eth0
back() { promoted_on $home $home && counts; }
wait_for 60 "$home to be promoted" back
echo "the death of the primary cost $((($(date +%s%N) - begin) / 1000000)) ms"
[ "$(redis get count)" -gt "$before" ] || fail "the count went back from $before to $(redis get count)"
start_node $away
wait_for 60 "$away to follow $home" follows
promoted_on $home || fail "$home did not stay the primary when $away came back"
