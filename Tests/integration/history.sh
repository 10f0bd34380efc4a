#!/bin/bash
# Checks a node's history: the downtime of a failover against an outside observer, who changed what and how to revert it, and the report.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"

no_op_fence_agent
mkdir -p "$scratch/agents/resource.d/test"
cat >"$scratch/agents/resource.d/test/ticker" <<AGENT
#!/bin/bash
# Writes down every hundredth of a second that it lives.
pid=\$HA_RSCTMP/ticker.pid
alive() { [ -e "\$pid" ] && kill -0 "\$(cat "\$pid")" 2>/dev/null; }
case \$1 in
meta-data) echo '<resource-agent name="ticker"><version>1</version><parameters/><actions><action name="start"/></actions></resource-agent>' ;;
start) alive || { (while :; do echo "\${EPOCHREALTIME/[.,]/}"; sleep 0.01; done) >>"$scratch/ticks" 2>/dev/null </dev/null & echo \$! >"\$pid"; } ;;
stop) # A process that is dead and not yet buried looks alive.
    if alive; then kill "\$(cat "\$pid")"; fi; rm -f "\$pid" ;;
monitor) alive || exit 7 ;;
*) exit 3 ;;
esac
AGENT
chmod 755 "$scratch/agents/resource.d/test/ticker"

write_configuration n1=127.65.8.1 n2=127.65.8.2
set_daemon_options "n1 n2" "fence_agents: $scratch/fence" "ocf_root: $scratch/agents"
start_pair
on n1 configure load update - >/dev/null <<'LINES'
primitive f stonith:fence_known params pcmk_host_list="n1 n2"
primitive ticker ocf:test:ticker
location home ticker 100: n1
LINES
wait_for 20 "the ticker on n1" runs_on n2 ticker n1

has_ticks() { [ "$(wc -l <"$scratch/ticks")" -ge "$1" ]; }

# Kills a node the requested number of times, and compares the outage that the survivor reports with the longest measured gap.
for ((death = 1; death <= ${DEATHS:-1}; death++)); do
    : >"$scratch/ticks"
    wait_for 20 "ticks from n1" has_ticks 15
    power_off n1
    rm -f "$scratch/n1/run/resource-agents/ticker.pid"
    wait_for 20 "the ticker on n2" runs_on n2 ticker n2
    wait_for 20 "ticks from n2" has_ticks $(($(wc -l <"$scratch/ticks") + 15))
    # The longest silence is the outage. The next one tells how late the ticker itself may be: it waits for a processor, too.
    silences=$(sort -n "$scratch/ticks" | awk 'NR > 1 { printf "%d\n", ($1 - last) / 1000 } { last = $1 }' | sort -rn)
    heard=$(sed -n 1p <<<"$silences") doubt=$(sed -n 2p <<<"$silences")
    told=$(on n2 history outages ticker | grep 'n1 was lost' | tail -n 1 | sed -E 's/.*for ([0-9]+)\.([0-9]+) s.*/\1\20/')
    difference=$((10#$told - heard)) # it may begin with 0
    [ ${difference#-} -le $((${TOLERANCE:-1000} + doubt)) ] || fail "the node reports $told ms, but $heard ms were measured: $(on n2 history outages)"
    differences+=" $difference(±$doubt)"
    start_node n1
    wait_for 20 "n1 again" runs_on n2 ticker n1
done
on n2 history outages | grep -q 'until n1 was fenced' || fail "no fencing in: $(on n2 history outages)"
if on n2 history outages tickr 2>/dev/null; then fail "a mistyped name was accepted"; fi
on n2 history events node-lost | grep -q 'node=n1' || fail "n1 was never lost: $(on n2 history events)"
on n2 history events n1 | tr -s '[:space:]' ' ' | grep 'Fence (reboot) n1' >/dev/null || fail "no reason for fencing in: $(on n2 history events n1)"
on n2 history outages --until 1d | grep -q 'No outages' || fail "outages before there was a cluster"
on n2 events --since 1h --until 2100-01-01 | grep 'node-lost' >/dev/null || fail "no past in: $(on n2 events --since 1h --until 2100-01-01)"

# A past moment is explained by the node that decided then, and the other one says so.
on n2 explain ticker --at 0s >"$scratch/said" 2>&1 || fail "no explanation of the past: $(cat "$scratch/said")"
grep -q 'using transition' "$scratch/said" || fail "which decision is it: $(cat "$scratch/said")"
on n1 explain ticker --at 0s 2>&1 | grep -q 'the DC at .* was n2' || fail "n1 says: $(on n1 explain ticker --at 0s 2>&1)"
if on n2 explain ticker --at 1d 2>/dev/null; then fail "an explanation of before there was a cluster"; fi

# Changes, and one of them back.
on n2 configure property cluster-delay=70s >/dev/null
on n2 configure primitive other ocf:test:ticker meta target-role=Stopped >/dev/null
on n2 history changes | grep -A 3 "$(id -un)" | grep -q '+ primitive other' || fail "no such change: $(on n2 history changes)"
number=$(on n2 history changes | grep -B 2 'cluster-delay=70s' | awk '/^[0-9]/ { number = $1 } END { print number }')
on n2 history undo "$number" >/dev/null
on n2 configure show | grep -q 'primitive other' || fail "a later change went with it"
if on n2 configure show | grep -q 'cluster-delay'; then fail "change $number is still there: $(on n2 configure show)"; fi

# Commit-confirm: one change that is not confirmed, and one that is.
has_option() { on n2 configure show | grep -q "$1"; }
lacks_option() { ! has_option "$1"; }
on n2 --confirm-within 3s configure property cluster-delay=81s 2>"$scratch/trial" || fail "a change on trial: $(cat "$scratch/trial")"
grep -q "will be rolled back at" "$scratch/trial" || fail "the pending rollback was not announced: $(cat "$scratch/trial")"
has_option cluster-delay=81s || fail "the change on trial was not made"
wait_for 20 "the unconfirmed change to be rolled back" lacks_option cluster-delay=81s
on n2 --confirm-within 3s configure property cluster-delay=82s 2>/dev/null
on n2 history confirm 2>/dev/null
sleep 4 # longer than the trial would have been
has_option cluster-delay=82s || fail "a confirmed change was rolled back"

# A report, without passwords.
on n2 configure primitive guarded ocf:test:ticker params password=hush42 meta target-role=Stopped >/dev/null 2>&1 ||
    on n2 --force configure primitive guarded ocf:test:ticker params password=hush42 meta target-role=Stopped >/dev/null
on n2 report --single-node --as-directory "$scratch/report" >/dev/null
for file in cib.xml crm_mon.txt corosync.conf timeline outages.txt sysinfo.txt lockstep.log; do
    [ -s "$scratch/report/n2/$file" ] || fail "the report lacks $file: $(ls "$scratch/report/n2"; cat "$scratch/report/n2/missing.txt")"
done
if grep -rl 'hush42' "$scratch/report"; then fail "the report tells a password"; fi
(cd "$scratch" && on n2 report --single-node packed >/dev/null)
# Another node is told what to hide, whatever shells stand between; what hides nothing is refused.
cat >"$scratch/ask" <<'ASK'
#!/bin/sh
printf '%s\n' "$2" >"${0%/*}/asked"
ASK
chmod 755 "$scratch/ask"
on n2 report --nodes elsewhere --rsh "$scratch/ask" --hide "it's|to k" --as-directory "$scratch/both" >/dev/null 2>&1
sh -c "printf '%s\n' $(cat "$scratch/asked")" | grep -qxF "it's|to k" ||
    fail "the other node is asked: $(cat "$scratch/asked")"
if on n2 report --single-node --hide "(" "$scratch/never" 2>/dev/null; then fail "a report was made that hides nothing"; fi
tar -tf "$scratch"/packed.tar.* | grep -q 'packed/n2/cib.xml' || fail "no archive: $(ls "$scratch")"
echo "reported outages are off by$differences ms; changes are shown and rolled back; a report holds no password"
