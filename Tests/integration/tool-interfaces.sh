#!/bin/bash
# Lockstep's tools have the options, XML output, exit codes and error phrases of the installed Pacemaker and Corosync.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need /usr/sbin/crm_mon /usr/sbin/corosync python3 xmllint

make_layer
"$top/Tests/peers/tool-interfaces" "$layer/usr/local" / || fail "the tools differ"
