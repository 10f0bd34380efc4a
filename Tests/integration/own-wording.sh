#!/bin/bash
# The help of the compatible tools and the metadata of the agents repeat no sentence of Pacemaker, Corosync, crmsh or their agents.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need python3 /usr/sbin/crm_simulate /usr/sbin/corosync /usr/share/crmsh/crm.8.adoc /usr/lib/ocf/resource.d/pacemaker/Dummy

python3 "$top/Tests/integration/programs/find-copied-wording.py" "$bin/lockstep" "$top" || fail "write these texts in your own words"
echo "no help text or agent description repeats the wording of the original"
