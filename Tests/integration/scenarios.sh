#!/bin/bash
# Runs all scenarios on Lockstep and compares them with the results recorded on Debian's Corosync and Pacemaker (docs/development/scenarios.md).
# None is repeated, because a race in Lockstep would pass the second time.
# pytest: slow timeout=1800
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

LOCKSTEP_BIN=$bin "$top/Tests/scenarios/run" --jobs "${SCENARIO_JOBS:-12}" --keep "$scratch/logs" --only-different | grep -v '^ok '
exit "${PIPESTATUS[0]}"
