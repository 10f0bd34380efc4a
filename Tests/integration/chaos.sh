#!/bin/bash
# A minute of Tests/chaos: three real nodes, and machines, links, people and agents that go wrong at once. Disks that are lost
# stay with `make chaos`, since they take with them what only they had (docs/testing.md). What a busy machine excuses is told, and fails
# nothing. SEED=N tries the same faults again; `make chaos` goes on for longer, with other sizes.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

kinds=power-cut,kill-daemon,pause,freeze,short-pause,short-freeze,stop-node,standby,move,clock-jump,failing-agents,failing-fencing
kinds=$kinds,cut,partial-cut,short-cut,loss,link-cut,hanging-disk,frozen-disk
status=0
LOCKSTEP_BIN=$bin "$top/Tests/chaos/run" --minutes 1 --nodes 3 --only "$kinds" --seed "${SEED:-$RANDOM}" >"$scratch/output" 2>&1 || status=$?
cat "$scratch/output"
[ "$status" = 0 ] || exit "$status"
