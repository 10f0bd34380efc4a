#!/bin/bash
# Pacemaker 3.0.1: `crm_attribute --type tickets --delete` reports success, but the attribute stays.
#
# You would guess that "Deleted" and exit status 0 mean that it is gone, as they do in 2.1.5 and 3.0.0. The result is the same on a running
# cluster and on a CIB file. What to do: delete the nvpair with `cibadmin --delete --scope status`.
#
# Output: Deleted tickets option: id=status-tickets-holder name=holder; status 0; afterwards: east; after cibadmin: gone
# Needs root and mmdebstrap. Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when the packages cannot be had.
set -u
version=3.0.1-1.1+b1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
# A snapshot of testing has an expired Release file, which is acceptable if the host accepts it.
checks_expiry=true
eval "$(apt-config shell checks_expiry Acquire::Check-Valid-Until/b)"
mmdebstrap --quiet --variant=extract --aptopt="Acquire::Check-Valid-Until $checks_expiry" --include="base-files,pacemaker-cli-utils=$version" \
    testing "$folder" || {
    echo "skipped: pacemaker $version cannot be had"
    exit 75
}

export CIB_file=/cib.xml
tool() { chroot "$folder" "/usr/sbin/$1" "${@:2}" 2>/dev/null; }
holder() { tool crm_attribute --type tickets --name holder "$@"; }
tool cibadmin --empty >"$folder/cib.xml"
holder --update east
result="$(holder --delete); status $?; afterwards: $(holder --query --quiet || echo gone)"
tool cibadmin --delete --scope status --xml-text '<nvpair id="status-tickets-holder"/>'
result+="; after cibadmin: $(holder --query --quiet || echo gone)"
echo "$result"
[ "$result" = "Deleted tickets option: id=status-tickets-holder name=holder; status 0; afterwards: east; after cibadmin: gone" ]
