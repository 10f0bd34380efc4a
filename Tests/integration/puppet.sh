#!/bin/bash
# Debian's unmodified Puppet corosync module creates, changes and removes options, resources and constraints on a pair: once with
# Pacemaker and crmsh, and once with Lockstep alone. The configurations must be equal, and every second run must change nothing.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need puppet /usr/share/puppet/modules/{corosync,augeas_core} /usr/sbin/crm /usr/sbin/pacemakerd /usr/lib/ocf/resource.d/pacemaker/Stateful

files=$top/Tests/integration/puppet
LOCKSTEP_BIN=$bin "$top/Tests/scenarios/compare-sessions" --sides pacemaker,shell --must-succeed --limit 900 \
    --install "$files" "$files/session.txt" >"$scratch/output" 2>&1 || fail "$(cat "$scratch/output")"
tail -n 1 "$scratch/output"
