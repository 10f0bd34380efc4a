#!/bin/bash
# crm_simulate prints and writes the same as Pacemaker's for our own CIBs, with many combinations of options.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need crm_simulate python3

mkdir "$scratch/cases"
for directory in "$top"/Tests/unit/Management/SchedulerTests/Scenarios/*/; do
    cp "$directory/cib.xml" "$scratch/cases/$(basename "$directory").xml"
done
cp "$top/Tests/unit/Tools/SimulateCommandTests/Scenarios/cib.xml" "$scratch/cases/injections.xml"
ln -s "$bin/lockstep" "$scratch/crm_simulate"

# What differs because of changes after Pacemaker 2.1.5; docs/reference/simulate.md has the reasons.
known=()
for options in status attributes tickets; do known+=("$options/maintenance-mode"); done
for options in scores scores-fancy scores-xml quiet artifacts all-actions; do
    known+=("$options/promoted-node-lost")
done
for options in scores scores-fancy scores-xml quiet; do known+=("$options/bundle"); done
known+=(artifacts/promotable all-actions/promotable inject/injections)

"$top/Tests/peers/simulate-peer" --cases "$scratch/cases" --known "${known[@]}" -- "$scratch/crm_simulate" \
    >"$scratch/differences" || fail "crm_simulate differs: $(cat "$scratch/differences")"
tail -n 1 "$scratch/differences"
