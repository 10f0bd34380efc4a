#!/bin/bash
# `crm cluster init qdevice` sets up Debian's corosync-qnetd and corosync-qdevice with TLS while a resource keeps running, and
# `crm cluster remove --qdevice` undoes that. Every failed attempt must leave the nodes as they were.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh disable=SC2016
. "$(dirname "$0")/library.sh"
need_root
need unshare nsenter corosync-qnetd corosync-qdevice certutil /usr/lib/ocf/resource.d/heartbeat/Dummy

make_layer
# The third host must create its own certificate authority.
mkdir "$layer/etc/corosync/qnetd"
mknod "$layer/etc/corosync/qnetd/nssdb" c 0 0
printf '127.0.0.1 localhost\n10.97.0.1 alpha\n10.97.0.2 beta\n10.97.0.3 third\n' >"$layer/etc/hosts"

# The hosts run neither sshd nor systemd.
cp "$top/Tests/integration/programs/fake-ssh.py" "$layer/usr/local/bin/ssh"
cat >"$layer/usr/local/bin/systemctl" <<'SYSTEMCTL'
#!/bin/bash
unit=${*: -1}
stop() { while pkill -f "^$unit -f"; do sleep 0.1; done; }
start() {
    mkdir -p "/run/$unit"
    setsid "$unit" -f $(cat "/etc/$unit.options" 2>/dev/null) >>"/run/lab/$unit.log" 2>&1 </dev/null &
    while [ ! -S "/run/$unit/$unit.sock" ] && kill -0 $! 2>/dev/null; do sleep 0.1; done
}
case $* in
*disable*) stop ;;
*enable*) pgrep -f "^$unit -f" >/dev/null || start ;;
restart*) stop && start ;;
esac
SYSTEMCTL
chmod 755 "$layer"/usr/local/bin/{ssh,systemctl}

make_namespaces alpha beta third
for host in alpha beta third; do
    clusterctl boot-overlay $host "$layer"
    typed $host "setsid -f ssh --serve >/dev/null 2>&1"
done
join=$(typed alpha "crm cluster init --name pair 2>/dev/null")
typed beta "$join" >"$scratch/output" 2>&1 || fail "beta did not join: $(cat "$scratch/output")"
typed alpha "crm configure property stonith-enabled=false; crm configure primitive d ocf:heartbeat:Dummy
    crm configure location home d inf: alpha" >/dev/null 2>&1
state=/run/resource-agents/Dummy-d.state
wait_for 30 "the resource to start" typed alpha "crm --wait configure property maintenance-mode=false && test -e $state"
# A restart of the resource would recreate this file with a new timestamp.
typed alpha "touch -d 2001-01-01 $state"

votes_are() { typed "$1" "corosync-quorumtool -s" | tr -s ' \n' '  ' | grep -qE "$2"; }
is_plain_pair() { votes_are "$1" 'Expected votes: 2 .*Total votes: 2 Quorum: 1 Flags: 2Node Quorate' && ! typed "$1" "pgrep -f '^corosync-qdevice'"; }
files() {
    local node
    for node in alpha beta; do typed $node "find /etc/corosync /etc/systemd/system -type f | sort | xargs md5sum"; done
}
setup="crm cluster init qdevice --qnetd-hostname"
before=$(files)
# refuses MESSAGE ARGUMENTS: the setup fails with this message, and changes nothing.
refuses() {
    local node
    if typed alpha "$setup $2" >"$scratch/output" 2>&1; then fail "the setup succeeded, but expected: $1"; fi
    grep -q "$1" "$scratch/output" || fail "expected '$1', got: $(cat "$scratch/output")"
    [ "$(files)" = "$before" ] || fail "files were changed despite: $1"
    for node in alpha beta; do wait_for 10 "the original votes on $node after: $1" is_plain_pair $node; done
}

refuses "neither an IP address nor a resolvable host name" nowhere.invalid
refuses "could not log in to 10.97.0.9 over SSH" 10.97.0.9
typed beta "mv /usr/sbin/corosync-qdevice /usr/sbin/hidden"
refuses "On beta, run: apt install corosync-qdevice" third
typed beta "mv /usr/sbin/hidden /usr/sbin/corosync-qdevice"
typed third 'printf "#!/bin/sh\nexec /bin/date -d 48hours \$1\n" >/usr/local/bin/date; chmod 755 /usr/local/bin/date'
refuses "the clock of third is 48 h ahead of the clock of alpha" third
typed third "rm /usr/local/bin/date"
refuses "could not reach TCP port 5404 of third on alpha: Connection refused" "third --qdevice-port 5404"
# A server without TLS is noticed only in the last step, so everything must be rolled back.
typed third "echo '-s off' >/etc/corosync-qnetd.options; systemctl restart corosync-qnetd"
refuses "could not connect to third with corosync-qdevice on alpha" third
typed third "rm /etc/corosync-qnetd.options; systemctl restart corosync-qnetd"

succeeds alpha "$setup third --qdevice-heuristics /bin/true"
for node in alpha beta; do wait_for 10 "the device's vote on $node" votes_are $node 'Total votes: 3 Quorum: 2 .*A,V,NMW.*A,V,NMW'; done
succeeds beta "crm corosync status qnetd"
[ "$(grep -c 'TLS active:.*Yes (client certificate verified)' "$scratch/output")" = 2 ] || fail "TLS is not in use: $(cat "$scratch/output")"
succeeds beta "crm corosync status qdevice | grep 'Heuristics result:.*Pass'"

succeeds beta "crm cluster remove --qdevice"
for node in alpha beta; do wait_for 10 "the original votes on $node" is_plain_pair $node; done

succeeds beta "$setup third --qdevice-algo lms"
typed alpha "test \$(date -r $state +%Y) = 2001" || fail "the resource was restarted"
clusterctl power-off alpha
wait_for 60 "beta to keep quorum with the device's vote" votes_are beta 'Nodes: 1 .*Quorate: Yes .*Total votes: 2 '
echo "the quorum device was added with TLS and removed without stopping the resource, and 6 failed attempts changed nothing"
