#!/bin/bash
# The installed AIS libraries have the names of OpenSAF and OpenAIS, and both variants work on a pair while another client misbehaves. Only
# permitted users can connect, and clients survive a restart of their daemon.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need cc make pkg-config objdump setpriv python3

permitted=61000 outsider=61001
make_pair totem.token=1000
printf 'uidgid {\n    uid: %s\n}\n' $permitted >>"$scratch/n1/etc/corosync.conf"
for node in n1 n2; do start_node $node; done

# Service, library, and the soname's number in OpenAIS and in OpenSAF.
libraries=("clm SaClm 3 0" "ckpt SaCkpt 3 1" "evt SaEvt 3 1" "lck SaLck 3 0" "msg SaMsg 4 1" "amf SaAmf 3 0" "tmr SaTmr 3")
lib=$scratch/usr/lib
make -s -j2 -C "$top/Libraries" install PREFIX="$scratch/usr" LIBRARIES="${libraries[*]%% *}"
export PKG_CONFIG_LIBDIR=$lib/pkgconfig LD_LIBRARY_PATH=$lib LOCKSTEP_ROOT=$scratch/n1 LOCKSTEP_PEER_ROOT=$scratch/n2

# compile PROGRAM SOURCE PACKAGE...: builds a test with the flags from pkg-config.
compile() {
    local flags
    read -ra flags <<<"$(pkg-config --cflags --libs "${@:3}")"
    cc -Wall -Wextra -Werror -pthread -o "$scratch/$1" "$top/Tests/integration/ais-clients/$2.c" "${flags[@]}"
}
dependencies() { objdump -p "$1" | awk '$1 == "NEEDED" && $2 !~ /^(libc|libgcc_s|ld-linux.*)\.so/ { print $2 }'; }

# check_variant VARIANT SERVICE PACKAGE SONAME
check_variant() {
    local version=OPENAIS_${2^^}_B.01.01 exports
    [ "$2" != tmr ] || version=OPENAIS_TMR_A.01.01
    compile "$1-$2" "$2" "$3"
    [ "$(dependencies "$scratch/$1-$2")" = "$4" ] || fail "$3 links a program with $(dependencies "$scratch/$1-$2") instead of $4"
    [ -z "$(dependencies "$lib/$4")" ] || fail "$4 needs more than the C library: $(dependencies "$lib/$4")"
    exports=$(objdump -T "$lib/$4" | awk '/ \.(text|data|bss)/ && $NF !~ /^openais_headers/ { print $(NF - 1), substr($NF, 1, 2) }' | sort -u)
    [ "$exports" = "$version sa" ] || fail "$4 should export only AIS functions with version $version, but has: $exports"
}
for library in "${libraries[@]}"; do
    read -r service name openais opensaf <<<"$library"
    check_variant openais "$service" "lib$name" "lib$name.so.$openais"
    [ -z "$opensaf" ] || check_variant opensaf "$service" "opensaf-$service" "lib$name.so.$opensaf"
done
# The event test needs version B.03, which only the OpenSAF variant offers. The restart test uses the other variant instead.
rm "$scratch/openais-evt"
compile restart restart libSa{Clm,Ckpt,Evt,Lck,Msg}

wait_for 20 "both nodes to be online" both_online n1
on n1 configure property stonith-enabled=false
wait_for 20 "the AIS services" on n1 lock ready -- true

chmod 755 "$scratch/n1" "$scratch/n1/run"
as_user=(setpriv --clear-groups --regid "$outsider" --reuid)
"${as_user[@]}" $permitted "$scratch/restart" 1 >/dev/null || fail "the user in the uidgid section cannot connect"
"${as_user[@]}" $outsider "$scratch/restart" 11 >/dev/null || fail "another user does not get SA_AIS_ERR_ACCESS"

"${as_user[@]}" $permitted env PATH=/usr/bin timeout 120 python3 - "$scratch/n1/run/ais.sock" \
    <"$top/Tests/integration/ais-clients/hostile-clients.py" >"$scratch/hostile.txt" &
hostile=$!
has_settled() { grep -q holding "$scratch/hostile.txt" || ! kill -0 $hostile; }
wait_for 60 "the hostile clients" has_settled
grep -q holding "$scratch/hostile.txt" || fail "the daemon did not handle the hostile clients correctly"
"${as_user[@]}" $permitted "$scratch/restart" 18 >/dev/null || fail "a user with too many connections does not get SA_AIS_ERR_NO_RESOURCES"

# The services are independent, so their tests run in parallel.
for variant in opensaf openais; do
    declare -A running=()
    for program in "$scratch/$variant"-*; do
        timeout 60 "$program" >>"$scratch/summaries" &
        running[$program]=$!
    done
    for program in "${!running[@]}"; do wait "${running[$program]}" || fail "${program##*/} failed"; done
done
kill $hostile

timeout 90 "$scratch/restart" >"$scratch/restart.txt" &
client=$!
wait_for 20 "the client to be ready" grep -q ready "$scratch/restart.txt"
kill -KILL "$(daemon_of n1)"
wait_for 40 "the client to notice" grep -q down "$scratch/restart.txt"
start_node n1
wait $client || fail "the client did not survive the restart"

# The holder is suspended, so it does not notice that its daemon is restarted. It must keep its lock until it exits.
ip netns exec "$(namespace_of n2)" "$bin/lockstep" --root "$scratch/n2" lock -w 20 held -c "echo \$PPID >$scratch/guardian; exec sleep 60" 2>/dev/null &
holder=$!
wait_for 20 "the holder" test -s "$scratch/guardian"
kill -STOP "$(cat "$scratch/guardian")"
trap 'kill -CONT "$(cat "$scratch/guardian")" 2>/dev/null || true; clean_up' EXIT
kill -KILL "$(daemon_of n2)"
wait_for 20 "n2 to stop" is_stopped n2
start_node n2
wait_for 20 "the AIS services on n2" on n2 lock -n ready -- true
! on n1 lock -w 0.5 held -- true || fail "the lock was granted although its holder is still running"
kill -CONT "$(cat "$scratch/guardian")"
wait $holder || true
on n1 lock -w 20 held -- true || fail "the lock was not released when its holder exited"

awk '/checks/ { total += $1; count++ } END { print total " checks in " count " programs" }' "$scratch/summaries" "$scratch/restart.txt"
