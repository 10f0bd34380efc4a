#!/bin/bash
# For valid and damaged CIBs, the scheduler terminates, produces a valid graph, and converges. CIBS=N sets their number.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need "$bin/lockstep-cib-generator"

"$bin/lockstep-cib-generator" fuzz --jobs "$(nproc)" --seeds "1..${CIBS:-600}" >"$scratch/fuzz" || fail "$(cat "$scratch/fuzz")"
tail -n 1 "$scratch/fuzz"
