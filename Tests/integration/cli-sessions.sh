#!/bin/bash
# Runs crmsh and pcs sessions on Lockstep's tools, and on our own crm shell. Each command must have the same exit status and resulting
# configuration as on Debian's Pacemaker. Debian's tools and ours must also answer the same queries identically.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need /usr/sbin/crm /usr/sbin/pcs /usr/sbin/pacemakerd /usr/lib/ocf/resource.d/pacemaker/Stateful

LOCKSTEP_BIN=$bin "$top/Tests/scenarios/compare-sessions" --sides pacemaker,lockstep "$top"/Tests/scenarios/sessions/*.txt >"$scratch/output" 2>&1 || fail "$(cat "$scratch/output")"
LOCKSTEP_BIN=$bin "$top/Tests/scenarios/compare-sessions" --sides pacemaker,shell "$top"/Tests/scenarios/sessions/crmsh-*.txt >"$scratch/own" 2>&1 ||
    fail "$(cat "$scratch/own")"
LOCKSTEP_BIN=$bin "$top/Tests/scenarios/compare-sessions" --sides twins "$top/Tests/scenarios/tool-queries.txt" >"$scratch/twins" 2>&1 || fail "$(cat "$scratch/twins")"
tail -n 1 "$scratch/output"
