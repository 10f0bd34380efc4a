#!/bin/bash
# Sessions with Debian's crmsh and pcs, as people type them: on Lockstep with our tools alone, and with our own crm shell, each
# command ends as on Debian's Pacemaker, and the configuration is the same. Asked on one cluster, Debian's tools and ours answer alike.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need /usr/sbin/crm /usr/sbin/pcs /usr/sbin/pacemakerd /usr/lib/ocf/resource.d/pacemaker/Stateful

LOCKSTEP_BIN=$bin "$top/Tests/scenario-runner/compare-sessions" --sides pacemaker,lockstep "$top"/Tests/scenario-runner/sessions/*.txt >"$scratch/output" 2>&1 || fail "$(cat "$scratch/output")"
LOCKSTEP_BIN=$bin "$top/Tests/scenario-runner/compare-sessions" --sides pacemaker,shell "$top"/Tests/scenario-runner/sessions/crmsh-*.txt >"$scratch/own" 2>&1 ||
    fail "$(cat "$scratch/own")"
LOCKSTEP_BIN=$bin "$top/Tests/scenario-runner/compare-sessions" --sides twins "$top/Tests/scenario-runner/tool-queries.txt" >"$scratch/twins" 2>&1 || fail "$(cat "$scratch/twins")"
tail -n 1 "$scratch/output"
