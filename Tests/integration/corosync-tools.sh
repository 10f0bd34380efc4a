#!/bin/bash
# Debian's corosync-cmapctl, -cfgtool, -quorumtool and -cpgtool print the same on lockstepd as on Corosync, and Lockstep's versions of them
# print the same as Debian's on both daemons. Then the test reloads a valid and an invalid corosync.conf.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

need_root
need setpriv corosync corosync-cmapctl corosync-cfgtool corosync-quorumtool corosync-cpgtool corosync-keygen

# What differs on purpose: docs/reference/corosync-tools.md has the reasons.
known_differences='service\.4|runtime\.services\.pload|^lockstep\.|stats\.knet\.node1\.'

configure() {
    clusterctl configure "${pair_addresses[@]}" totem.token=2000 totem.block_unlisted_ips=no totem.interface.linknumber=0 \
        totem.interface.knet_link_priority=5 quorum.two_node=1 quorum.wait_for_all=0 "${messaging_only[@]}" "$@"
}

own_tools=$scratch/tools
mkdir "$own_tools"
for name in cmapctl cfgtool quorumtool cpgtool keygen; do ln -s "$bin/lockstep" "$own_tools/corosync-$name"; done
# The same with lockstep's tools in place of Debian's.
own() { PATH=$own_tools:$PATH "$@"; }

# ask TOOL OPTIONS...: what the tool says on node 1, and its exit status.
ask() {
    local tool=$1
    shift
    echo "== $tool $*"
    in_node n1 "corosync-$tool" "$@" >"$scratch/out" 2>"$scratch/err" </dev/null && echo "status 0" || echo "status $?"
    cat "$scratch/err" "$scratch/out"
}

# Removes the process group that lockstepd itself joins. Without it there is no group at all, which "-n" shows as an empty line.
without_ais_group() { awk '/lockstep\.ais/ { skips = 1; next } !/^\t/ { skips = 0 } !skips && NF'; }

# Asks the node everything and keeps the answers; statistics, times and ring numbers are left out.
interview() {
    {
        local options
        for options in -s -sb -n "-a 1" "-a 2" "-a 9" "-k 9" "-k 0" "-a x" -Z --foo --re --kill "--status --brief" "--nodes extra"; do
            # shellcheck disable=SC2086
            ask cfgtool $options
        done
        for options in "-g totem.nope" "-s runtime.config.totem.token u32 5" "-s a.b u32 5" "-g a.b" "-d a.b" "-d a.b" \
            "-s ab u8 1" "-s a.b str hello" "-s a.c flt 1.5" "-s a.d dbl 2.5" "-s -- a.e i8 -128" "-s a.e i8 128" \
            "-s a.f u64 18446744073709551615" "-s -- a.g u16 -1" "-s a.g u16 x" "-s a.g nope 1" "-s a.g" "-s a!b u8 1" \
            "a." "-q -g a.b a.c" "-q a." "-b totem." "-D a." "-C all" "-C nothing" "-m nope" "-m stats nope" "nope" "-g" -Z -m \
            "-s a.h bin /proc/self/nothing" "-p $scratch/nothing" "-m default totem.version"; do
            # shellcheck disable=SC2086
            ask cmapctl $options
        done
        head -c 300 /dev/zero | tr '\0' 'k' >"$scratch/long"
        ask cmapctl -g "$(cat "$scratch/long")"
        printf 'text\\ \001\200' >"$scratch/binary"
        ask cmapctl -s a.h bin "$scratch/binary"
        ask cmapctl -g a.h
        ask cmapctl -b -g a.h
        ask cmapctl -d a.h
        printf 'b.x u16 7\nb.y str abc\n^b.x\n' >"$scratch/batch"
        echo "== cmapctl -p" && in_node n1 corosync-cmapctl -p "$scratch/batch" 2>&1
        in_node n1 corosync-cmapctl b. 2>&1
        echo "== tracking"
        track_keys c. '^delete> ' in_node n1 sh -c 'corosync-cmapctl -s c.a u32 1; corosync-cmapctl -s c.a u32 2; corosync-cmapctl -d c.a'
        echo "== users: one of uidgid.d, one whom nobody named, and one whose group comes and goes"
        local line
        while read -r line; do
            # shellcheck disable=SC2086
            [ -z "$line" ] || in_node n1 corosync-cmapctl $line 2>&1
            for user in 1234 4321; do
                in_node n1 setpriv --reuid $user --regid $user --clear-groups corosync-cmapctl -g totem.version 2>&1
            done
        done <<'LINES'

-s uidgid.gid.4321 u32 1
-s uidgid.gid.4321 u8 1
-s uidgid.config.uid.4321 u8 1
-d uidgid.gid.4321
LINES
        # Corosync has the effective mcastport only since 3.1.10.
        echo "== the map" && in_node n1 corosync-cmapctl 2>&1 | grep -v -e '^runtime\.config\..*mcastport' -e 'runtime\.services\..*x (u64)'
        echo "== the names of statistics"
        in_node n1 corosync-cmapctl -m stats 2>&1 | sed 's/ = .*//; s/service0\..*0x[0-9a-f]*/service0/'
        for options in -s -l -i -H "-a -l" "-o n -l" "-o i -lH" -sp -lp -V "-o z" "-e 0" "-e x" "-v -1" "-n 0" \
            "-v 1 -n 9" "-v 1 -n 2" "-v 1" "-e 2" -f; do
            # shellcheck disable=SC2086
            ask quorumtool $options
        done
        { timeout 1 ip netns exec "$(namespace_of n1)" stdbuf -oL corosync-quorumtool -m || true; } 2>&1
        for options in "" -n "-d ," "-n -d :" -e -Z -d; do
            # shellcheck disable=SC2086
            ask cpgtool $options | without_ais_group
        done
        for options in "-s 5" "-s 5000" "-s x" -Z -k "-k $scratch/no/such/folder" "-k $scratch/key -s 1024 -l" "-r /no/thing"; do
            # shellcheck disable=SC2086
            ask keygen $options
        done
        stat -c '%s %a' "$scratch/key" && rm -f "$scratch/key"
    } | grep -vE "$known_differences|^(Date|Ring ID):" >"$1" || true
}

# Lockstep's pair is there before kronosnet has found out how large packets may be.
knows_packet_size() { in_node n1 corosync-cfgtool -n 2>/dev/null | grep -q 'mtu: 1[0-9][0-9][0-9]'; }

make_namespaces n1 n2
configure
for node in n1 n2; do
    mkdir "$scratch/$node/etc/uidgid.d"
    printf 'uidgid {\n    uid: 1234\n}\n' >"$scratch/$node/etc/uidgid.d/user"
done

for node in n1 n2; do start_corosync "$node"; done
wait_for 20 "the pair of corosync nodes" has_pair
wait_for 10 "the size of packets" knows_packet_size
interview "$scratch/corosync.txt"
own interview "$scratch/corosync-own.txt"
# Debian's tools ignore a surplus argument in silence.
warning='^corosync-cfgtool: warning: the argument "extra" is ignored$'
grep -q "$warning" "$scratch/corosync-own.txt" || fail "there is no warning about a surplus argument"
diff -I "$warning" "$scratch/corosync.txt" "$scratch/corosync-own.txt" || fail "on corosync, lockstep's tools (>) say something else than Debian's (<)"
without_daemon() {
    local line
    while read -r line; do
        echo "== $line"
        # shellcheck disable=SC2086
        unshare -n $line >"$scratch/out" 2>"$scratch/err" </dev/null && echo "status 0" || echo "status $?"
        cat "$scratch/err" "$scratch/out"
    done <<'LINES' >"$1"
corosync-cmapctl
corosync-cfgtool -s
corosync-cfgtool -n
corosync-cfgtool -R
corosync-cfgtool -L
corosync-cfgtool -H
corosync-cfgtool -k 3
corosync-cfgtool -a 3
corosync-quorumtool -s
corosync-quorumtool -V
corosync-cpgtool
corosync-cpgtool -n
LINES
}
without_daemon "$scratch/none.txt"
own without_daemon "$scratch/none-own.txt"
diff "$scratch/none.txt" "$scratch/none-own.txt" || fail "without a daemon, lockstep's tools (>) say something else than Debian's (<)"
for node in n1 n2; do power_off "$node"; done

daemon_options=(--corosync-ipc)
for node in n1 n2; do start_node "$node"; done
wait_for 20 "the pair of lockstep nodes" has_pair
wait_for 10 "the size of packets" knows_packet_size
interview "$scratch/lockstep.txt"
own interview "$scratch/lockstep-own.txt"
diff -I "$warning" "$scratch/lockstep.txt" "$scratch/lockstep-own.txt" || fail "on lockstepd, lockstep's tools (>) say something else than Debian's (<)"
diff "$scratch/corosync.txt" "$scratch/lockstep.txt" || fail "the tools say something else on lockstepd (>) than on corosync (<)"

# A reload on all nodes: a timeout and a second link, without a new ring.
before=$(ring)
for number in 1 2; do in_node n$number ip addr add "10.98.0.$number/24" dev eth0; done
configure totem.token=2500 n1=10.97.0.1,10.98.0.1 n2=10.97.0.2,10.98.0.2
in_node n1 corosync-cfgtool -R >/dev/null || fail "the reload was refused"
token_is() { [ "$(in_node "$1" corosync-cmapctl -g runtime.config.totem.token)" = "runtime.config.totem.token (u32) = $2" ]; }
wait_for 3 "the reload of n1" token_is n1 2500
wait_for 3 "the reload of n2" token_is n2 2500
second_link_is_up() { in_node n1 corosync-cfgtool -sb | grep -A 2 'LINK ID 1' | grep -q 'n3'; }
wait_for 10 "the second link" second_link_is_up

# An address that the machine lacks: who asked is told, and the link stays where it is.
sed -i 's/10.98.0.1/10.98.0.77/' "$scratch/n1/etc/corosync.conf"
if on n1 corosync reload >"$scratch/said" 2>&1; then fail "an address was accepted that the machine lacks"; fi
grep -q 10.98.0.77 "$scratch/said" || fail "the address is not named: $(cat "$scratch/said")"
sed -i 's/10.98.0.77/10.98.0.1/' "$scratch/n1/etc/corosync.conf"
on n1 corosync reload >"$scratch/said" 2>&1 || fail "the corrected file was refused: $(cat "$scratch/said")"

# A broken file on one node: it keeps what it has and says where the mistake is.
echo 'nonsense' >>"$scratch/n1/etc/corosync.conf"
if in_node n1 corosync-cfgtool -R >/dev/null 2>&1; then fail "a broken file was accepted"; fi
mistake=$(grep -n nonsense "$scratch/n1/etc/corosync.conf" | cut -d: -f1)
grep -q "corosync.conf:$mistake: error" "$scratch/n1/daemon.log" || fail "the log does not name line $mistake"
token_is n1 2500 || fail "the broken file changed something"
[ "$(ring)" = "$before" ] || fail "a reload made a new ring"

# A forced new ring, a killed node, a shutdown.
in_node n1 corosync-cmapctl -s runtime.force_gather str yes
has_new_ring() { [ "$(ring)" != "$before" ] && has_pair; }
wait_for 5 "the ring that was asked for" has_new_ring
in_node n1 corosync-cfgtool -k 2 >/dev/null || fail "node 2 was not killed"
left() { in_node n1 corosync-cmapctl -g runtime.members.2.status | grep -q left; }
wait_for 5 "node 2 to be gone" left
in_node n1 corosync-cfgtool -H >/dev/null || fail "the shutdown was refused"
ended() { ! in_node n1 corosync-cfgtool -s >/dev/null 2>&1; }
wait_for 5 "the shutdown" ended
echo "the same answers as corosync's, $(wc -l <"$scratch/lockstep.txt") lines; reload, kill, shutdown"
