#!/bin/bash
# Follows docs/how-to/postgresql.md with Debian's unmodified packages: a switchover, a failure of the primary, and its return as a standby,
# while a client keeps inserting rows.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=../harness/guide-nodes.sh
. "$(dirname "$0")/../harness/guide-nodes.sh"
need /usr/lib/ocf/resource.d/heartbeat/{pgsqlms,IPaddr2} pg_createcluster
version=$(find /usr/lib/postgresql -name initdb 2>/dev/null | cut -d / -f 5 | sort -V | tail -n 1)
psql=/usr/lib/postgresql/$version/bin/psql
need "$psql"

at_boot="install -d -o postgres /run/postgresql"
create_cluster
# Replace the host's databases with what a new installation has.
for node in alpha beta; do
    succeeds $node "rm -rf /etc/postgresql/* /var/lib/postgresql/*; pg_createcluster --start $version main -- --no-sync"
done

sql() { PGPASSWORD=CHANGE-ME-TOO PGSSLMODE=disable PGCONNECT_TIMEOUT=2 in_node client timeout 10 "$psql" -XAtqw -h 10.0.0.10 -U shop -c "$1"; }
slowly() { "$@" || ! sleep 0.5; }
both_can_be_promoted() { [ "$(typed alpha "crm cib query" | grep -c 'name="master-postgres" value="100[01]"')" = 2 ]; }
replicates() { [ "$(sql "select count(*) from pg_stat_replication")" = 1 ]; }
written() { wc -l <"$scratch/written"; }
has_written() { [ "$(written)" -ge "$1" ]; }

# Inserts rows until the test ends, and notes those that were acknowledged.
write_rows() {
    local number
    for number in $(seq 5000); do
        [ -d "$scratch" ] || return 0
        if sql "insert into rows values ($number)"; then echo "$number" >&3; fi
        sleep 0.2
    done 3>>"$scratch/written"
}

# expect_rows COUNT: the client must be writing again, and the first COUNT acknowledged rows must exist.
expect_rows() {
    local lost
    wait_for 60 "new rows" has_written $(($(written) + 5))
    lost=$(comm -23 <(head -n "$1" "$scratch/written" | sort) <(sql "select number from rows" | sort) | wc -l)
    [ "$lost" = 0 ] || fail "$lost of the first $1 acknowledged rows are missing"
}

# The nodes have no systemd, so nothing starts at boot.
run_step() { [ "$2" = "crm cluster disable" ] || type_command "$1" "${2//15/$version}"; }

happens() {
    case $1 in
    *" is the primary") wait_for 60 "${1%% *} to be promoted" slowly typed alpha "crm status | grep -F 'Promoted: [ ${1%% *} ]'" ;;
    "the standby is ready")
        wait_for 60 "replication" slowly replicates
        wait_for 60 "the standby's promotion score" slowly both_can_be_promoted
        ;;
    "a client starts writing")
        sql "create table rows (number int)"
        touch "$scratch/written"
        write_rows >/dev/null 2>&1 &
        expect_rows 5
        ;;
    "no rows are lost") expect_rows "$(written)" ;;
    "the primary fails")
        # Replication is asynchronous, so the last rows may be lost.
        replicated=$(($(written) - 5))
        machine_off beta
        ;;
    "no replicated rows are lost") expect_rows "$replicated" ;;
    *) common_event "$1" ;;
    esac
}

follow_guide docs/how-to/postgresql.md
echo "$count commands of docs/how-to/postgresql.md typed; a client wrote $(written) rows"
