#!/bin/bash
# A node that is still running after it was fenced resets itself, if it is configured to. A file stands in for the reset.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

mkdir "$scratch/agents"
cat >"$scratch/agents/fence_in_vain" <<'AGENT'
#!/bin/sh
# Says that it has done what it was asked for.
case $(cat) in
*metadata*) echo '<resource-agent name="fence_in_vain"><parameters/><actions><action name="reboot"/></actions></resource-agent>' ;;
esac
AGENT
chmod 755 "$scratch/agents/fence_in_vain"

write_configuration n1=127.65.7.1 n2=127.65.7.2
set_daemon_options "n1 n2" "fence_agents: $scratch/agents" "panic_action: crash"
start_pair
on n1 configure load update - >/dev/null <<'LINES'
primitive f stonith:fence_in_vain params pcmk_host_list="n1 n2"
property fence-reaction=panic
LINES
on n1 node fence n2 --force >/dev/null
wait_for 10 "the reset of n2" grep -qx c "$scratch/n2/run/sysrq-trigger"
wait_for 10 "the end of n2's daemon" grep -q 'this node was fenced by' "$scratch/n2/daemon.log"
[ ! -e "$scratch/n1/run/sysrq-trigger" ] || fail "n1 resets its machine too"
echo "the fenced node resets its machine"
