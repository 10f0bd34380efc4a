#!/bin/bash
# One node of a pair has a frozen file system (its own, on a loop device). Fencing and recovery continue, changes succeed with a warning, and
# the status names the node. `make chaos` also keeps it frozen for two minutes.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

LOCKSTEP_BIN=$bin "$top/Tests/chaos/run" --scenario frozen-disk --nodes 2
