#!/bin/bash
# crm_mon prints the same as Pacemaker's for our own CIBs, with many combinations of options.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need /usr/sbin/crm_mon python3 xmllint

ln -s "$bin/lockstep" "$scratch/crm_mon"
# A sample that has every document and all options in it, but not each with each.
"$top/Tests/peers/status-peer" "$top/Tests/unit/Management/SchedulerTests/Scenarios" --pairs 6 --show -- "$scratch/crm_mon" >"$scratch/differences" ||
    fail "crm_mon differs: $(cat "$scratch/differences")"
tail -n 1 "$scratch/differences"
