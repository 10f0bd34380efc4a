#!/bin/bash
# `cibadmin --user` gives the same results as Pacemaker's under randomly generated ACLs.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need /usr/sbin/cibadmin python3

ln -s "$bin/lockstep" "$scratch/cibadmin"
"$top/Tests/peers/access-peer" --cases 100 -- "$scratch/cibadmin" >"$scratch/differences" ||
    fail "cibadmin differs: $(cat "$scratch/differences")"
tail -n 1 "$scratch/differences"
