#!/bin/bash
# What people brought in the field study, where its cases are beside this checkout. Those run here that no scenario or story tells;
# FIELD_CASES='*' runs all.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
judge=$top/../shared/field-cases/run
[ -x "$judge" ] || skip "the field cases are not beside this checkout (../shared/field-cases)"

read -ra patterns <<<"${FIELD_CASES:-sysinfo-* ring-address-* external-* cluster-monitor-* fence-device-by-id-ref group-before-its-members}"
options=()
for pattern in "${patterns[@]}"; do options+=(--only "$pattern"); done
cd "$top"
# They install what is built, and must not wait for a compiler that runs beside the stories.
SWIFT=true "$judge" "${options[@]}" >"$scratch/output" 2>&1 || fail "$(cat "$scratch/output")"
tail -n 1 "$scratch/output"
