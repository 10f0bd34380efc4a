#!/bin/bash
# Addresses, ports, links and keys change in corosync.conf, and the nodes reload it seconds apart, in varying order or all at once. The ring
# survives, no node is fenced, and a killed daemon is still detected at once.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

nodes=(n1 n2 n3)
make_namespaces "${nodes[@]}"
for number in 1 2 3; do
    for net in 1 2; do ip -n "$(namespace_of n$number)" addr add "10.97.$net.$number/24" dev eth0; done
done

# configure NETS PORT KEY [NODE=NET...]: links of all nodes in these networks; some nodes may have link 0 elsewhere.
configure() {
    local node net other addresses words=("totem.keyfile=$scratch/$3" "${encrypted[@]}" totem.interface.linknumber=0 "totem.interface.mcastport=$2")
    for other in 1 2 3; do
        addresses=()
        for net in $1; do addresses+=("10.97.$net.$other"); done
        for node in "${@:4}"; do [ "${node%=*}" != "n$other" ] || addresses[0]=10.97.${node#*=}.$other; done
        words+=("n$other=$(IFS=, && echo "${addresses[*]}")")
    done
    clusterctl configure "${words[@]}"
}
for key in key1 key2; do head -c 256 /dev/urandom >"$scratch/$key" && chmod 400 "$scratch/$key"; done

reload() { # [-SECONDS] NODE...: with a pause between them
    local pause=0 node
    case $1 in -*) pause=${1#-} && shift ;; esac
    for node in "$@"; do kill -HUP "$(daemon_of "$node")" && sleep "$pause"; done
}

configure "0" 5405 key1
for node in "${nodes[@]}"; do start_node "$node"; done
wait_for 30 "three nodes to be online" all_online
sleep 1
(on n1 events >"$scratch/events" 2>&1 &)
sleep 0.5
quiet() { # WHAT: no ring since the events are watched
    if grep -E 'ring-formed|node-lost|fencing' "$scratch/events"; then fail "$1 ended a ring"; fi
}

configure "0" 5405 key1 n2=1
reload -3 n1 n2 n3
quiet "one node's new address, others first"
configure "0" 5405 key1 n2=2
reload -3 n2 n3 n1
quiet "one node's new address, itself first"
configure "1" 5405 key1
reload -2 n3 n2 n1
quiet "new addresses of all"
configure "1" 5410 key1
reload -2 n1 n3 n2
quiet "another port"
configure "1 2" 5410 key1
reload -2 n1 n2 n3
quiet "a second link"
configure "2" 5410 key1
reload -2 n2 n1 n3
quiet "only the second link's network"
configure "2" 5410 key2
reload -2 n3 n1 n2
quiet "another key"
for round in 1 2 3; do
    configure "$((round % 3))" $((5410 + round)) key$((round % 2 + 1))
    reload n1 n2 n3
    sleep 2
    quiet "everything at once"
done
# The old places are given up, and still nothing happens.
sleep 12
quiet "the end of the old links"
on n1 status | grep -q "Online: \[ n1 n2 n3 \]" || fail "not all nodes are online"

began=$(date +%s%N)
kill -9 "$(daemon_of n3)"
lost() { grep -q 'node-lost.*n3' "$scratch/events"; }
wait_for 5 "the end of n3" lost
echo "links moved in ten ways, a killed daemon noticed within $((($(date +%s%N) - began) / 1000000)) ms"
