#!/bin/bash
# Pacemaker 2.1.5: `crm_attribute -p -v -INFINITY` fails with status 105, because it reads the score as options, with a node named FINITY.
#
# You would guess that -p is the same as --promotion, which accepts that score. ocf_promotion_score of resource-agents 4.12.0 uses the short
# form, so agents such as pgsql cannot mark a node as unfit for promotion on Debian 12. What to do: write --promotion or --update=-INFINITY.
#
# Output: -p -v 5: 0; -p -v -INFINITY: 105 (name=FINITY); --promotion -v -INFINITY: 0
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/tools.bash"

root/usr/sbin/cibadmin --empty |
    sed 's|<nodes/>|<nodes><node id="1" uname="n1"/></nodes>|; s|<status/>|<status><node_state id="1" uname="n1"/></status>|' >cib.xml
try() {
    CIB_file=cib.xml OCF_RESOURCE_INSTANCE=db root/usr/sbin/crm_attribute --node n1 "$@" 2>errors
    echo "$*: $?$(sed -n 's/.*\(name=[A-Z]*\).*/ (\1)/p' errors)"
}
result="$(try -p -v 5); $(try -p -v -INFINITY); $(try --promotion -v -INFINITY)"
echo "$result"
[ "$result" = "-p -v 5: 0; -p -v -INFINITY: 105 (name=FINITY); --promotion -v -INFINITY: 0" ]
