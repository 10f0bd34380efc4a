#!/bin/bash
# A pair of which one node's file system (its own, on a loop device) is frozen: fencing and recovery go on, changes succeed with a
# warning, and the status names the node. `make chaos` also keeps it frozen for two minutes.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

LOCKSTEP_BIN=$bin "$top/Tests/chaos/run" --scenario frozen-disk --nodes 2
