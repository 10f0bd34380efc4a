#!/bin/bash
# Like tool-interfaces, with the Pacemaker and Corosync of newer Debian releases. SUITES selects the releases.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need mmdebstrap python3 xmllint

make_layer
for suite in ${SUITES:-trixie sid}; do
    with_mirror "$top/Tests/harness/bootstrap-debian" --extract "$suite" "$scratch/$suite" corosync,pacemaker,pacemaker-cli-utils ||
        skip "the packages of Debian $suite are not available"
    "$top/Tests/peers/tool-interfaces" "$layer/usr/local" "$scratch/$suite" || fail "the tools differ from those of Debian $suite"
done
