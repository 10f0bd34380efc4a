#!/bin/bash
# One minute of Tests/chaos on three nodes, with simultaneous node, network, operator and agent faults. Lost disks are left to `make chaos`,
# because they can take the only copy of a change with them (docs/development/testing.md). A timeout on an overloaded host counts as flaky. SEED=N
# repeats the same faults.
# pytest: slow
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

kinds=power-cut,kill-daemon,pause,freeze,short-pause,short-freeze,stop-node,standby,move,clock-jump,failing-agents,failing-fencing
kinds=$kinds,cut,partial-cut,short-cut,loss,link-cut,hanging-disk,frozen-disk
LOCKSTEP_BIN=$bin "$top/Tests/chaos/run" --minutes 1 --nodes 3 --only "$kinds" --seed "${SEED:-$RANDOM}"
