#!/bin/bash
# Replicated PostgreSQL as in the PostgreSQL Automatic Failover guide, with Debian's unmodified packages: a switchover, a failure of the
# primary, and its return as a standby, while a client keeps inserting rows.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need /usr/lib/ocf/resource.d/heartbeat/{pgsqlms,IPaddr2}
programs=$(find /usr/lib/postgresql -name initdb -printf '%h\n' 2>/dev/null | sort -V | tail -n 1)
need "$programs/initdb" "$programs/psql"

address=10.97.0.50
own_folder=/var/lib/postgresql
# shellcheck disable=SC2016 # For start_node.
node_mounts='mount --bind "$directory/disk" /var/lib/postgresql'
data=$own_folder/data
make_pair

# at_home NODE COMMAND...: as the user postgres, on the node's own disk.
at_home() {
    # shellcheck disable=SC2016
    in_node "$1" unshare -m sh -c 'mount --bind "$1" "$2" && cd "$2" && shift 2 && exec runuser -u postgres -- "$@"' \
        sh "$scratch/$1/disk" $own_folder "${@:2}"
}
sql() { in_node client "$programs/psql" -X -A -t -q -w -h "$address" -U postgres -c "$1"; }
promoted_on() { on n1 status 2>/dev/null | grep -q "Promoted: \[ $1 \]" || on n2 status 2>/dev/null | grep -q "Promoted: \[ $1 \]"; }
replicates() { [ "$(sql "select count(*) from pg_stat_replication where state = 'streaming'" 2>/dev/null)" = 1 ]; }
# copy_from ADDRESS NODE: makes the node's disk a standby of the server there.
copy_from() {
    rm -rf "$scratch/$2/disk/data"
    at_home "$2" "$programs/pg_basebackup" -h "$1" -U postgres -D "$data" -X stream
    at_home "$2" sed -i "s/application_name=n[12]/application_name=$2/" "$data/postgresql.conf"
    at_home "$2" touch "$data/standby.signal"
}

# 1. By hand, as the guide says: a primary, and a copy of it.
for node in n1 n2; do install -d -o postgres "$scratch/$node/disk"; done
at_home n1 "$programs/initdb" -D "$data" -A trust >/dev/null
cat >>"$scratch/n1/disk/data/postgresql.conf" <<CONF
listen_addresses = '*'
unix_socket_directories = '$own_folder'
primary_conninfo = 'host=$address user=postgres application_name=n1'
CONF
echo "host all,replication postgres 10.97.0.0/24 trust" >>"$scratch/n1/disk/data/pg_hba.conf"
at_home n1 "$programs/pg_ctl" -D "$data" -w -l $own_folder/log start >/dev/null
copy_from 10.97.0.1 n2
at_home n1 "$programs/pg_ctl" -D "$data" -w stop >/dev/null

# 2. The cluster takes over.
start_pair
cat >"$scratch/lines" <<LINES
primitive fence-n1 stonith:fence_lockstep_demo params root=$scratch/n1 pcmk_host_list=n1
primitive fence-n2 stonith:fence_lockstep_demo params root=$scratch/n2 pcmk_host_list=n2
primitive pgsqld ocf:heartbeat:pgsqlms params bindir=$programs pgdata=$data pghost=$own_folder \\
    op start timeout=60s op stop timeout=60s op promote timeout=30s op demote timeout=120s op notify timeout=60s \\
    op monitor interval=15s timeout=10s role=Master op monitor interval=16s timeout=10s role=Slave
ms pgsql-ha pgsqld meta notify=true
primitive pgsql-master-ip ocf:heartbeat:IPaddr2 params ip=$address cidr_netmask=24 op monitor interval=10s
colocation ip-with-master inf: pgsql-master-ip pgsql-ha:Master
order promote-then-ip Mandatory: pgsql-ha:promote pgsql-master-ip:start symmetrical=false
order demote-then-stop-ip Mandatory: pgsql-ha:demote pgsql-master-ip:stop symmetrical=false
LINES
on n1 configure load update "$scratch/lines" || fail "the guide's configuration is refused"
wait_for 60 "n1, which was the primary, to be promoted" promoted_on n1
wait_for 30 "replication" replicates
sql "create table rows (number int)"

# 3. A client writes all the time, and notes what was acknowledged.
# shellcheck disable=SC2016
(in_node client timeout 300 bash -c '
    number=0
    while [ -d "$2" ] && [ ! -e "$2/enough" ]; do
        number=$((number + 1))
        if PGCONNECT_TIMEOUT=1 timeout 2 "$1/psql" -X -q -w -h "$3" -U postgres -c "insert into rows values ($number)" 2>/dev/null
        then echo "$number" >>"$2/written"
        else echo "$number" >>"$2/refused"
        fi
        sleep 0.02
    done' bash "$programs" "$scratch" "$address" &)
touch "$scratch/written" "$scratch/refused"
written() { wc -l <"$scratch/written"; }
refused() { wc -l <"$scratch/refused"; }
goes_on() { [ "$(written)" -gt "$((before + 10))" ]; }
missing() { comm -23 <(head -n "$1" "$scratch/written" | sort) <(sql "select number from rows" | sort) | wc -l; }
before=0
wait_for 20 "the first rows" goes_on

# 4. A planned switch loses nothing.
before=$(written) errors=$(refused) begin=$(date +%s%N)
on n1 resource move pgsql-ha n2 || fail "crm resource move ended with exit status $?"
wait_for 60 "n2 to be promoted" promoted_on n2
before=$(written)
wait_for 30 "new rows on n2" goes_on
echo "a planned switch took $((($(date +%s%N) - begin) / 1000000)) ms, and $(($(refused) - errors)) writes"
lost=$(missing "$(written)")
[ "$lost" = 0 ] || fail "$lost acknowledged rows are missing after a planned switch"
on n2 resource clear pgsql-ha 2>/dev/null
wait_for 60 "n1 to follow n2" replicates

# The agent on the primary tells every 15 s whether the standby may take over.
may_follow() { on n1 cib query | grep -c 'name="master-pgsqld" value="[1-9]' | grep -q 2; }
wait_for 60 "n1 to be fit for promotion" may_follow

# 5. The primary dies. What it had not sent yet is lost, as everywhere with asynchronous replication; no more than that is.
before=$(written) errors=$(refused) begin=$(date +%s%N)
sent=$((before - 20))
power_off n2
ip -n "$(namespace_of n2)" addr del "$address/24" dev eth0
wait_for 60 "n1 to be promoted" promoted_on n1
before=$(written)
wait_for 30 "new rows on n1" goes_on
echo "the death of the primary cost $((($(date +%s%N) - begin) / 1000000)) ms, and $(($(refused) - errors)) writes"
lost=$(missing "$sent")
[ "$lost" = 0 ] || fail "$lost acknowledged rows are missing that the standby had long before"

# 6. It comes back as a copy of the new one.
copy_from $address n2
start_node n2
wait_for 60 "n2 to follow n1" replicates
promoted_on n1 || fail "n1 did not stay the primary when n2 came back"
touch "$scratch/enough"
