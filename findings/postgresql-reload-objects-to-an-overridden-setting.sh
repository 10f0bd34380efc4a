#!/bin/bash
# PostgreSQL 15.18: every reload reports errors if the command line overrides a setting in the files that needs a restart.
#
# Debian's postgresql.conf sets cluster_name, and a cluster manager starts the server with another one. Nothing changes afterwards, so you
# would guess that a reload has nothing to say. It logs that the file "contains errors", and sets pending_restart, which no restart clears:
#
#   cluster_name: manager; pending_restart: t; complaints: 1
#
# What to do: keep such settings off the command line, or ignore pending_restart if the source is "command line". Needs root, for the user nobody.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had.
set -u
version=15.18-0+deb12u1
folder=$(mktemp -d)
bin=$folder/root/usr/lib/postgresql/15/bin
as_nobody() { setpriv --reuid nobody --regid nogroup --clear-groups env LD_LIBRARY_PATH="$folder/root/usr/lib/x86_64-linux-gnu" "$bin/$1" "${@:2}"; }
trap 'as_nobody pg_ctl -D "$folder/data" -m immediate stop >/dev/null 2>&1; rm -rf "$folder"' EXIT
cd "$folder" || exit 75
apt-get download -qq {postgresql-15,postgresql-client-15,libpq5}="$version" libicu72 libxml2 2>/dev/null || {
    echo "skipped: apt-get cannot download PostgreSQL $version"
    exit 75
}
for package in *.deb; do dpkg -x "$package" root; done
chown nobody "$folder"

as_nobody initdb --no-sync --no-locale data >/dev/null 2>&1
printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$folder'" "cluster_name = '15/main'" >>data/postgresql.conf
as_nobody pg_ctl -D data -o "-c cluster_name=manager" -l log start >/dev/null
as_nobody pg_ctl -D data reload >/dev/null
sleep 2
seen=$(as_nobody psql -XAt -F '; pending_restart: ' -h "$folder" postgres -c "select setting, pending_restart from pg_settings where name = 'cluster_name'")
seen="cluster_name: $seen; complaints: $(grep -c 'contains errors' log)"
echo "$seen"
[ "$seen" = "cluster_name: manager; pending_restart: t; complaints: 1" ]
