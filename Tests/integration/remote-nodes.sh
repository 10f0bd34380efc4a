#!/bin/bash
# Resources on a node that runs Debian's pacemaker-remoted are started, monitored and stopped, even if the node that hosts the connection or
# the remote daemon fails. Tools on the remote node can reach the cluster.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need unshare attrd_updater crm_attribute crm_node /usr/lib/ocf/resource.d/pacemaker/{Dummy,remote}
remoted=$(command -v pacemaker-remoted || true)
if [ -z "$remoted" ]; then
    # The package cannot be installed alongside pacemaker: its program is taken out of it.
    (cd "$scratch" && with_mirror apt-get download pacemaker-remote && dpkg-deb -x pacemaker-remote_*.deb package) >"$scratch/download" 2>&1 ||
        skip "package pacemaker-remote is not installed, and cannot be downloaded"
    remoted=$scratch/package/usr/sbin/pacemaker-remoted
fi

start_remote() {
    start_container r1 daemon.log <<START
mount -t tmpfs tmpfs /etc/pacemaker
cp $scratch/n1/etc/pacemaker/authkey /etc/pacemaker/authkey
while sleep 0.1; do [ -e $scratch/r1/away ] || $remoted -l /var/log/pacemaker/pacemaker.log; done
START
}
crm() { on n1 "$@" || fail "crm $* ended with exit status $?"; }
there() { in_stack r1 "$@"; }
state=/run/Dummy-web.state
is_remote_online() { on "$1" status | grep -q 'RemoteOnline: \[ r1 \]' && runs_on "$1" web r1; }
says() { # TEXT COMMAND...: what the command prints on r1
    local wanted=$1 found
    shift
    found=$(there "$@" 2>&1) || true
    [ "$found" = "$wanted" ] || fail "'$*' on r1 printed '$found' instead of '$wanted'"
}

make_namespaces n1 n2 r1
write_configuration n1=10.97.0.1 n2=10.97.0.2
for node in n1 n2; do
    mkdir -p "$scratch/$node/etc/pacemaker"
    [ -f "$scratch/key" ] || head -c 4096 /dev/urandom >"$scratch/key"
    install -m 600 "$scratch/key" "$scratch/$node/etc/pacemaker/authkey"
    start_node $node
done
start_remote
# On a busy machine it takes its time; who cannot connect for so long does not try again.
wait_for 60 "the remote daemon to listen" in_node r1 sh -c 'ss -ltn | grep -q :3121'
wait_for 20 "both nodes to be online" both_online n1
cat >"$scratch/lines" <<LINES
property stonith-enabled=false
primitive r1 ocf:pacemaker:remote params server=10.97.0.3 op monitor interval=5s op start timeout=30s meta auto-retry=false
primitive web ocf:pacemaker:Dummy op monitor interval=1s
location web-there web 1000: r1
LINES
begin=$(date +%s%N)
crm configure load update "$scratch/lines"
wait_for 20 "web to run on r1" is_remote_online n1
began=$((($(date +%s%N) - begin) / 1000000))
there test -f $state || fail "web is said to run on r1, and does not"

# Programs there.
says r1 crm_node -n
says "" attrd_updater -n colour -U blue
says 'name="colour" host="r1" value="blue"' attrd_updater -n colour -Q
says "" crm_attribute -n size -l reboot -v 5
says "scope=status  name=size value=5" crm_attribute -n size -l reboot -G
on n2 cib query | grep -q 'id="status-r1-colour"' || fail "the attribute of r1 is not in the CIB"
says "" attrd_updater -n position --private -U 17
says 'name="position" host="r1" value="17"' attrd_updater -n position -Q
[[ $(on n2 cib query) != *'name="position"'* ]] || fail "the private attribute of r1 is in the CIB"

# A failure there.
there rm $state
wait_for 10 "web to be started again on r1" there test -f $state
wait_for 10 "web to be shown on r1" is_remote_online n1

# The member that has the connection dies.
first=$(there stat -c %i:%Y $state)
host=n1
runs_on n1 r1 n1 || host=n2
other=n$((3 - ${host#n}))
power_off $host
wait_for 30 "$other to have the connection" runs_on $other r1 $other
wait_for 10 "web to be shown on r1" is_remote_online $other
[ "$(there stat -c %i:%Y $state)" = "$first" ] || fail "web was restarted because $host died"
says 'name="colour" host="r1" value="blue"' attrd_updater -n colour -Q
says 'name="position" host="r1" value="17"' attrd_updater -n position -Q

# The daemon there ends, and is back; then it stays away.
# shellcheck disable=SC2016
kill_remoted() { there sh -c 'kill -9 $(pidof pacemaker-remoted)'; }
kill_remoted
lost() { ! is_remote_online $other; }
wait_for 10 "the loss of the daemon to be noticed" lost
wait_for 60 "r1 to be connected again" is_remote_online $other
[ "$(there stat -c %i:%Y $state)" = "$first" ] || fail "web was restarted because its daemon died"
for name in colour position; do
    [[ $(there attrd_updater -n $name -Q 2>&1) != *value=\"[b1]* ]] || fail "the attribute $name survived a restart of the daemon"
done
touch "$scratch/r1/away"
kill_remoted
wait_for 60 "web to run elsewhere" runs_on $other web $other
changes() { on $other cib query | sed -n '1s/.* num_updates="\([0-9]*\)".*/\1/p'; }
before=$(changes)
sleep 2
[ $(($(changes) - before)) -le 5 ] || fail "the cluster does not come to rest without r1"
echo "a service on a remote node within $began ms; it stays when its cluster node or its daemon dies"
