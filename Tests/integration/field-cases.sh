#!/bin/bash
# Runs the cases from the field study that no scenario or other integration test covers. FIELD_CASES='*' runs all of them.
# pytest: recorded timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need_cases field-cases/run
runner=$LOCKSTEP_CASES/field-cases/run

read -ra patterns <<<"${FIELD_CASES:-sysinfo-* ring-address-* external-* cluster-monitor-* fence-device-by-id-ref group-before-its-members}"
options=()
for pattern in "${patterns[@]}"; do options+=(--only "$pattern"); done
cd "$top"
# The cases install the existing build and must not start the compiler.
SWIFT=true "$runner" "${options[@]}" >"$scratch/output" 2>&1 || fail "$(cat "$scratch/output")"
tail -n 1 "$scratch/output"
