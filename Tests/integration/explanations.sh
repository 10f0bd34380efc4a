#!/bin/bash
# Every action in the recorded cases has a reason, and removing what `lockstep explain` calls decisive does change the decision.
# EXPLANATIONS=all tries the constraints of all cases, which takes a few minutes.
# pytest: recorded timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
cases=${LOCKSTEP_CASES:-/nonexistent}/xml
[ -d "$cases" ] || skip "there are no cases; run: make test-recorded CASES=DIRECTORY"
need python3

check() {
    "$top/Tests/peers/explanations" --cases "$cases" "$@" -- "$bin/lockstep" >"$scratch/result" ||
        fail "an explanation does not hold: $(cat "$scratch/result")"
    tail -n 1 "$scratch/result"
}
if [ "${EXPLANATIONS-}" = all ]; then
    check --complete
else
    check --resources 0
    check --complete colocation- location- utilization- migrate- failed- order- anti- coloc-
fi
