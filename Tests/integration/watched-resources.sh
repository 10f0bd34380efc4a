#!/bin/bash
# With Debian's unmodified agents and a monitor interval of an hour, a failure is recovered without waiting for the monitor. This includes
# resources that a probe has adopted. A service that forks all the time causes few monitors, and monitor-on-event=false none.
# The reported times are medians from the failure to the start of the monitor. ROUNDS is the number of failures per resource (3).
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need modprobe fuser /usr/sbin/apache2 /usr/lib/ocf/resource.d/heartbeat/{IPaddr2,Filesystem,apache,pgsql,anything}
programs=$(find /usr/lib/postgresql -name initdb -printf '%h\n' 2>/dev/null | sort -V | tail -n 1)
need "$programs/initdb"

make_namespaces n1
clusterctl configure n1=10.97.0.1 logging.timestamp=hires
log=$scratch/n1/daemon.log
mkdir "$scratch/data" "$scratch/mounted"
install -d -o postgres "$scratch/pg"
(cd / && runuser -u postgres -- "$programs/initdb" -N -D "$scratch/pg/data" -A trust >/dev/null)
cat >"$scratch/apache.conf" <<CONF
ServerRoot /usr/lib/apache2
ServerName localhost
Listen 80
PidFile $scratch/apache.pid
ErrorLog /run/apache.log
LoadModule mpm_event_module modules/mod_mpm_event.so
LoadModule authz_core_module modules/mod_authz_core.so
LoadModule status_module modules/mod_status.so
DocumentRoot $scratch/data
<Location /server-status>
    SetHandler server-status
</Location>
CONF
printf '#!/bin/sh\nwhile :; do sleep 0.2 & sleep 0.1; done\n' >"$scratch/forker"
chmod 755 "$scratch/forker"

crm() { on n1 "$@" >/dev/null || fail "crm $* ended with exit status $?"; }
inside() { nsenter -t "$(daemon_of n1)" -m -n --wd=/ -- "$@"; }
triggers() { grep -c "running the monitor of $1 " "$log" || true; }
starts() { grep -c "action-finished operation=$1_start_0 .* code=0" "$log" || true; }
has_more_starts() { [ "$(starts "$1")" -gt "$2" ]; }
is_watched() { grep -qs "^Pid:.$(head -n 1 "$1")\$" "/proc/$(daemon_of n1)"/fdinfo/*; }
settle() { on n1 crm_resource --wait -T 60s || fail "the cluster did not settle"; }

start_node n1
wait_for 20 "n1 to be online" status_says n1 "Online: \[ n1 \]"
# These two are running before the cluster knows them.
inside env -i /usr/sbin/apache2 -f "$scratch/apache.conf"
inside runuser -u postgres -- env -i "$programs/pg_ctl" -D "$scratch/pg/data" -o "-k $scratch/pg" -w -l "$scratch/pg/log" start >/dev/null
# Apache writes this file after it has detached, and the probe needs it.
wait_for 20 "Apache's PID file" test -s "$scratch/apache.pid"
monitor="op monitor interval=1h"
cat >"$scratch/lines" <<LINES
property stonith-enabled=false
primitive fs ocf:heartbeat:Filesystem params device=$scratch/data directory=$scratch/mounted fstype=none options=bind $monitor
primitive vip ocf:heartbeat:IPaddr2 params ip=10.97.0.50 cidr_netmask=24 $monitor
primitive web ocf:heartbeat:apache params configfile=$scratch/apache.conf httpd=/usr/sbin/apache2 $monitor
primitive db ocf:heartbeat:pgsql params pgctl=$programs/pg_ctl psql=$programs/psql pgdata=$scratch/pg/data socketdir=$scratch/pg \
    start_opt="-k $scratch/pg" $monitor
primitive forker ocf:heartbeat:anything params binfile=$scratch/forker pidfile=$scratch/forker.pid $monitor
primitive unwatched ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=3600 pidfile=$scratch/unwatched.pid $monitor \
    meta monitor-on-event=false
LINES
crm configure load update "$scratch/lines"
settle
[ "$(starts web)$(starts db)" = 00 ] || fail "Apache or PostgreSQL was not adopted"
kill -9 "$(cat "$scratch/unwatched.pid")"

# recover RESOURCE PID_FILE COMMAND...: breaks the resource with the command, or else by killing its processes, and waits for the restart.
recover() {
    local resource=$1 file=$2 delays=() before lines began daemon
    shift 2
    daemon=$(daemon_of n1)
    for _ in $(seq "${ROUNDS:-3}"); do
        [ -z "$file" ] || wait_for 20 "the main process of $resource to be watched" is_watched "$file"
        before=$(starts "$resource")
        [ -z "$file" ] || mapfile -t victims < <(head -n 1 "$file" && pgrep -P "$(head -n 1 "$file")")
        lines=$(wc -l <"$log") began=$EPOCHREALTIME
        if [ -n "$file" ]; then kill -9 "${victims[@]}"; else nsenter -t "$daemon" -m -n -- "$@"; fi
        wait_for 60 "$resource to be recovered" has_more_starts "$resource" "$before"
        line=$(tail -n +"$((lines + 1))" "$log" | grep -m 1 "running the monitor of $resource ")
        delays+=($(($(date -d "$(grep -o '^.*:[0-9.]\{6\}' <<<"${line:0:32}")" +%s%3N) - ${began/./} / 1000)))
        settle
        crm resource cleanup "$resource"
        settle
    done
    report+="$resource $(printf '%s\n' "${delays[@]}" | sort -n | sed -n "$((${#delays[@]} / 2 + 1))p") ms, "
}
report=""
recover web "$scratch/apache.pid"
recover db "$scratch/pg/data/postmaster.pid"
recover vip "" ip address delete 10.97.0.50/24 dev eth0
recover fs "" umount "$scratch/mounted"

[ "$(triggers unwatched)" = 0 ] || fail "a resource with monitor-on-event=false was watched"
[ "$(triggers forker)" -le 3 ] || fail "a service that keeps forking caused $(triggers forker) monitors"
echo "the monitor starts after: ${report%, }"
