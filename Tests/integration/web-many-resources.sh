#!/bin/bash
# The web UI stays usable with 500 resources, by keyboard and at phone width. The cluster has a witness, whose health the web UI shows.
# pytest: long
# shellcheck source-path=SCRIPTDIR source=web-library.bash
. "$(dirname "$0")/web-library.bash"

make_pair "lockstep.ocf_root=$scratch/ocf"
mkdir -p "$scratch"/{ocf/resource.d/test,witness} "$scratch"/n{1,2}/{dev,sys/class/watchdog/watchdog0}
# The watchdogs are regular files below the nodes' root directories.
touch "$scratch"/n{1,2}/dev/watchdog
cat >"$scratch/ocf/resource.d/test/tiny" <<'AGENT'
#!/bin/sh
file=/run/tiny-$OCF_RESOURCE_INSTANCE
case $1 in
start) : >"$file" ;;
stop) rm -f "$file" ;;
monitor) [ -f "$file" ] || exit 7 ;;
meta-data) echo '<resource-agent name="tiny"><parameters><parameter name="color"/></parameters><actions/></resource-agent>' ;;
esac
AGENT
chmod 755 "$scratch/ocf/resource.d/test/tiny"
start_web_nodes n1 n2
on n1 fencing setup witness "$scratch/witness" >/dev/null
{
    echo "rsc_defaults resource-stickiness=100"
    for number in {001..125}; do
        printf 'primitive %s ocf:test:tiny\n' {data,db,ip,web}-"$number"
        [[ $number = 0[1-5]0 ]] && options="meta target-role=Stopped" || options=""
        echo "group customer-$number" {data,db,ip,web}-"$number" "$options"
        echo "location home-$number customer-$number 50: n$((10#$number % 2 + 1))"
    done
} | on n1 --wait configure load update - >/dev/null
on_page enable >/dev/null
browse "$top/Tests/integration/web-many-resources.py" || fail "the scenario in the browser failed"
echo "500 resources were searched, filtered and edited"
