#!/bin/bash
# Two fabric fence devices unfence each node before a resource starts there. The node itself calls both, as SCSI reservations require.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

mkdir "$scratch/agents"
cat >"$scratch/agents/fence_gate" <<'AGENT'
#!/bin/sh
# Writes down whom it is to let in or keep out, and where it runs.
if [ "$*" = "-o metadata" ]; then input=action=metadata; else input=$(cat); fi
value() { echo "$input" | sed -n "s/^$1=//p"; }
case $(value action) in
metadata)
    echo '<resource-agent name="fence_gate"><parameters><parameter name="log"/><parameter name="disk"/></parameters><actions>'
    echo '<action name="on" automatic="1" on_target="1"/><action name="off"/><action name="monitor"/></actions></resource-agent>'
    ;;
on | off) echo "$(value action) $(value nodename) for $(value disk) at ${LOCKSTEP_ROOT##*/}" >>"$(value log)" ;;
esac
AGENT
chmod 755 "$scratch/agents/fence_gate"

write_configuration n1=127.65.9.1 n2=127.65.8.2
set_daemon_options "n1 n2" "fence_agents: $scratch/agents"
start_pair
if on n1 fencing setup fence_gate n1:disk=a n2:disk=b >"$scratch/said" 2>&1; then fail "setup accepted storage fencing alone in a pair"; fi
grep -q "can only be cut off from storage" "$scratch/said" || fail "unexpected refusal: $(cat "$scratch/said")"
on n1 configure load update - >/dev/null <<LINES
primitive red stonith:fence_gate params disk=red log=$scratch/calls pcmk_host_list="n1 n2" meta provides=unfencing
primitive blue stonith:fence_gate params disk=blue log=$scratch/calls pcmk_host_list="n1 n2" meta provides=unfencing
primitive web ocf:lockstep:Dummy
LINES
for node in n1 n2; do
    for disk in red blue; do
        wait_for 20 "$node to be let in to the disk $disk" grep -qx "on $node for $disk at $node" "$scratch/calls"
    done
done
wait_for 20 "the service to run" runs_on n1 web "n[12]"
! grep -v '^on n1 for .* at n1$\|^on n2 for .* at n2$' "$scratch/calls" || fail "a node was let in from elsewhere"
on n1 status | grep "can only be cut off from storage" || fail "the status does not name the risk: $(on n1 status)"
echo "both disks let both nodes in"
