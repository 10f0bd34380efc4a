#!/bin/bash
# PostgreSQL 15.18: a commit keeps waiting after the standby that it waits for has been removed from synchronous_standby_names.
#
# The setting is FIRST 2 (alive, dead), and a commit waits for "dead". The setting becomes FIRST 1 (alive), and is reloaded. "alive" has long
# confirmed the commit, so you would guess that it returns at once, as it does when the setting becomes empty. It returns only at the next
# status message of "alive", which comes every wal_receiver_status_interval (10 s), or when there is new WAL:
#
#   2 s after the reload: 1 waiting; after another local commit: 0 waiting
#
# What to do: write some WAL after the reload. Needs root, for the user nobody.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had.
set -u
version=15.18-0+deb12u1
folder=$(mktemp -d)
bin=$folder/root/usr/lib/postgresql/15/bin
as_nobody() { setpriv --reuid nobody --regid nogroup --clear-groups env LD_LIBRARY_PATH="$folder/root/usr/lib/x86_64-linux-gnu" "$bin/$1" "${@:2}"; }
trap 'for name in alive primary; do as_nobody pg_ctl -D "$folder/$name" -m immediate stop >/dev/null 2>&1; done; rm -rf "$folder"' EXIT
cd "$folder" || exit 75
apt-get download -qq {postgresql-15,postgresql-client-15,libpq5}="$version" libicu72 libxml2 2>/dev/null || {
    echo "skipped: apt-get cannot download PostgreSQL $version"
    exit 75
}
for package in *.deb; do dpkg -x "$package" root; done
chown nobody "$folder"
sql() { as_nobody psql -XAtq -h "$folder" -p 1 postgres -c "$1"; }
wait_for() { sql "alter system set synchronous_standby_names = '$1'" && sql "select pg_reload_conf()" >/dev/null; }
waiting() { sql "select count(*) from pg_stat_activity where wait_event = 'SyncRep'"; }

as_nobody initdb --no-sync primary >/dev/null 2>&1
# Without these, background activity could write WAL or cause a status message by chance.
printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$folder'" "autovacuum = off" "wal_receiver_status_interval = 1h" >>primary/postgresql.conf
as_nobody pg_ctl -D primary -o "-p 1" -l primary.log start >/dev/null
as_nobody pg_basebackup -d "host=$folder port=1 application_name=alive" -c fast -R -D alive
as_nobody pg_ctl -D alive -o "-p 2" -l alive.log start >/dev/null
wait_for "FIRST 2 (alive, dead)"
sleep 1
sql "create table waits ()" &
sleep 1
wait_for "FIRST 1 (alive)"
sleep 2
before=$(waiting)
sql "set synchronous_commit = local; create table more_wal ()"
sleep 1
after=$(waiting)
echo "2 s after the reload: $before waiting; after another local commit: $after waiting"
[ "$before $after" = "1 0" ]
