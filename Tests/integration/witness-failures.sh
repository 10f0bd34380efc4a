#!/bin/bash
# A pair with a witness and simulated watchdogs survives failures, and never runs its resource twice. See witness-failures.py.
# pytest: slow
exec "$(dirname "$0")/witness-failures.py" --rounds "${ROUNDS:-2}" --seed "${SEED:-$RANDOM}"
