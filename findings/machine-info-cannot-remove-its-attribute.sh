#!/bin/bash
# resource-agents 4.12.0 with Pacemaker 2.1.5: the agent machine-info stops with success and has not removed its node attribute.
#
# You would guess that the agents of a distribution fit its tools. To remove the attribute, this one (like lxd-info and two for OpenStack) names
# a section, `state`, that attrd_updater does not know. The tool refuses with status 64 before it asks any daemon, and the agent does not look at
# that. So rules go on reading a count that nobody updates. What to do: `attrd_updater -D -n machines` after the stop.
#
# Exit status: 0 when the behaviour is as described, 1 when it has changed, 75 when the packages cannot be had.
libraries="resource-agents=1:4.12.0-2"
# shellcheck source-path=SCRIPTDIR source=tools.bash
source "$(dirname "$0")/tools.bash"

# The agent calls the tool in the folder that it is told; this one notes how that ends.
mkdir sbin
cat >sbin/attrd_updater <<END
#!/bin/sh
"$folder/root/usr/sbin/attrd_updater" "\$@" >"$folder/said" 2>&1
echo \$? >"$folder/status"
END
chmod 755 sbin/attrd_updater
OCF_ROOT=$folder/root/usr/lib/ocf HA_SBIN_DIR=$folder/sbin HA_RSCTMP=$folder OCF_RESOURCE_INSTANCE=info \
    root/usr/lib/ocf/resource.d/heartbeat/machine-info stop
agent=$?
echo "the agent's stop ends with $agent; attrd_updater has ended with $(cat status): $(cat said)"
[ "$agent $(cat status)" = "0 64" ] && grep -q 'Unknown value for --lifetime: state' said
