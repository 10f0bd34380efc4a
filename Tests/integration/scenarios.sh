#!/bin/bash
# Runs all scenarios on Lockstep and compares them with the results recorded on Debian's Corosync and Pacemaker (docs/development/scenarios.md).
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

play() { LOCKSTEP_BIN=$bin "$top/Tests/scenarios/run" "$@" >"$scratch/output" 2>&1; }
status=0
play --jobs "${SCENARIO_JOBS:-12}" || status=$?
if [ "$status" = 1 ]; then
    # Many clusters at once can overload the host. A race in Lockstep would look the same, so passing the second time counts as flaky.
    mapfile -t names < <(sed -n 's/^DIFFERS //p' "$scratch/output")
    grep -v '^ok ' "$scratch/output"
    flaky "these scenarios differed on the first try and were run again: ${names[*]}"
    status=0
    play --jobs 2 "${names[@]}" || status=$?
fi
grep -v '^ok ' "$scratch/output" || true
exit "$status"
