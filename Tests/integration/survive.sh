#!/bin/bash
# Compares the predictions of `crm check survive` with real failures of a pair's nodes, network and fence device. `Tests/scenarios/run
# --survive` does the same with ten clusters.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
LOCKSTEP_BIN=$bin "$top/Tests/scenarios/run" --survive one-sided-device
