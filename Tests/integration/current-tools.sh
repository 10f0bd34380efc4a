#!/bin/bash
# Like tool-interfaces, with the Pacemaker and Corosync of newer Debian releases. SUITES selects the releases.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need mmdebstrap python3 xmllint

make_layer
for suite in ${SUITES:-trixie sid}; do
    with_mirror mmdebstrap --quiet --variant=extract --include=corosync,pacemaker,pacemaker-cli-utils "$suite" "$scratch/$suite" ||
        skip "the packages of Debian $suite are not available"
    "$top/Tests/peers/tool-interfaces" "$layer/usr/local" "$scratch/$suite" || fail "the tools differ from those of Debian $suite"
done
