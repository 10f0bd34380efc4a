#!/bin/bash
# fence_apc_snmp 4.12.1: "off" succeeds while the node still has power, if it has two outlets or if the outlet's number is wrong.
#
# You would guess that plug=1,2 turns both outlets off, as it does with other agents, and that an outlet that the PDU lacks is an error. But the agent
# remembers the first outlet that it has looked up, and takes every answer other than "on" for "off". With net-snmp 5.9.3 as a PDU with two outlets:
#
#   action=off plug=9      "Success: Already OFF", status 0     both outlets are on
#   action=off plug=1,2    "Success: Powered OFF", status 0     outlet 2 is on
#
# The cluster then starts the node's services elsewhere while the node still runs them. The source of 4.17.0 has the same logic.
# What to do: use a device for each outlet, all in one fencing level, and check the numbers with action=list.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when something is lacking (see fence.bash).
snmp=5.9.3+dfsg-2+deb12u1
packages="snmp=$snmp snmpd=$snmp libsnmp40=$snmp libpci3 libsensors5 libwrap0"
# shellcheck source-path=SCRIPTDIR source=fence.bash
. "$(dirname "$0")/fence.bash"

# An outlet's file holds 1 for on, or 2 for off.
echo 1 | tee outlet1 >outlet2
cat >outlets <<'END'
file=${0%s}${2##*.}
[ -f "$file" ] || exit 0
if [ "$1" = -s ]; then echo "$4" >"$file"; elif [ "$1" = -g ]; then printf '%s\n' "$2" integer "$(<"$file")"; fi
END
{
    printf '%s\n' 'agentaddress udp:127.0.0.1:161' 'rwcommunity private' 'sysObjectID .1.3.6.1.4.1.318.1.3.4.5'
    for table in 3 5; do echo "pass .1.3.6.1.4.1.318.1.1.12.3.$table.1.1.4 /bin/bash $PWD/outlets"; done
} >pdu.conf
export MIBS='' SNMP_PERSISTENT_DIR=$PWD/state
mkdir -p state/cert_indexes
"$root/usr/sbin/snmpd" -C -c pdu.conf -I -smux -Lf pdu.log || exit 75

off() { # PLUG
    fence fence_apc_snmp action=off ip=127.0.0.1 community=private snmp_version=2c "plug=$1" \
        "snmpget_path=$root/usr/bin/snmpget" "snmpset_path=$root/usr/bin/snmpset" "snmpwalk_path=$root/usr/bin/snmpwalk"
}
outlets() { sed 's/1/on/; s/2/off/' outlet1 outlet2 | paste -sd ' '; }
expect "plug=9" "$(off 9), outlets $(outlets)" "Success: Already OFF (0), outlets on on"
expect "plug=1,2" "$(off 1,2), outlets $(outlets)" "Success: Powered OFF (0), outlets off on"
expect "plug=2" "$(off 2), outlets $(outlets)" "Success: Powered OFF (0), outlets off off"
