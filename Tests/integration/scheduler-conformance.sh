#!/bin/bash
# The scheduler reproduces every decision, summary, graph and score of the recorded cases.
# pytest: recorded timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_cases bin/scheduler-conformance
runner=$LOCKSTEP_CASES/bin/scheduler-conformance
need python3

ln -s "$bin/lockstep" "$scratch/crm_simulate"
"$runner" -- "$scratch/crm_simulate" >"$scratch/result" || fail "a recorded case differs: $(cat "$scratch/result")"
cat "$scratch/result"
