#!/bin/bash
# A node whose second link has no address at startup joins over the first, reports the problem, and uses the second link once the address
# appears. Runs with our own Kronosnet implementation and with libknet.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

make_pair n1=10.97.0.1,10.98.0.1 n2=10.97.0.2,10.98.0.2
address() { ip -n "$(namespace_of "n$2")" addr "$1" "10.98.0.$2/24" dev eth0; }
says() { in_node "$1" "$bin/lockstep" --root "$scratch/$1" status | grep -q "$2"; }
is_quiet() { says "$1" "Online" && ! says "$1" "[Ll]ink 1"; }
address add 1

for transport in kronosnet libknet; do
    [ $transport = kronosnet ] || sed -i 's/transport: knet/&\n    knet_compression_model: zlib/' "$scratch"/n[12]/etc/corosync.conf
    for node in n1 n2; do start_node $node; done
    wait_for 20 "both nodes online with $transport" says n1 "Online: \[ n1 n2 \]"
    says n2 "Link 1 is down: no interface of n2 has the address 10.98.0.2" || fail "the status of n2 does not name the address"
    warning="n1 cannot reach n2 on link 1; traffic uses link 0"
    [ $transport = kronosnet ] || warning="Link 1 from n1 to n2 is down"
    wait_for 20 "the status of n1 to name the link" says n1 "$warning"
    grep -q "link 1 is down: no interface" "$scratch/n2/daemon.log" || fail "the log does not name the link"
    address add 2
    for node in n1 n2; do wait_for 20 "link 1 on $node with $transport" is_quiet $node; done
    wait_for 5 "the address in the log" grep -q "link 1 can be used now" "$scratch/n2/daemon.log"
    for node in n1 n2; do power_off $node; done
    address del 2
done
echo "a link whose address came late was used"
