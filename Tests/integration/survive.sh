#!/bin/bash
# What `crm check survive` foretells, beside what happens when each node of a pair really dies, its network is cut and its fence device
# does not answer. `Tests/scenario-runner/run --survive` does the same with ten clusters.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
LOCKSTEP_BIN=$bin "$top/Tests/scenario-runner/run" --survive one-sided-device
