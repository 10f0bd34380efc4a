#!/bin/bash
# The generated pages in docs/reference must be up to date, and a running node must have the totem defaults that they list.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
/usr/bin/python3 -c 'import yaml' 2>/dev/null || skip "python3-yaml is not installed"
"$top/tools/reference/generate" --check || fail "the reference does not match the code"

make_pair "${messaging_only[@]}"
start_node n1
wait_for 20 "the node" on n1 corosync-cmapctl -g runtime.config.totem.token
count=0
while read -r key _ _ value; do
    documented=$(sed -nE "s/^\| .${key#runtime.config.totem.}. \| ([0-9]+)( ms| s| %)? \|.*/\1/p" "$top/docs/reference/corosync-conf.md")
    [ -n "$documented" ] || continue
    [ "$documented" = "$value" ] || fail "$key is $value, but tools/reference/corosync-conf.yaml has the default $documented"
    count=$((count + 1))
done < <(on n1 corosync-cmapctl runtime.config.totem.)
[ $count -ge 10 ] || fail "only $count defaults were compared"
echo "the reference is up to date; $count defaults compared"
