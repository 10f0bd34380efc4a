#!/bin/bash
# Secret parameters, whose values are not in the CIB, reach resource and fence agents, are the same on every node, and are never shown.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need unshare

make_pair
mkdir "$scratch/agents"
cat >"$scratch/agents/fence_test" <<AGENT
#!/bin/sh
sed 's/^/fence: /' >>"$scratch/fence-input"
[ "\$1" != -o ] || exit 0
AGENT
chmod 755 "$scratch/agents/fence_test"
set_daemon_options "n1 n2" "fence_agents: $scratch/agents"
start_pair
cibsecret() { in_node n1 env LOCKSTEP_ROOT="$scratch/n1" "$scratch/n1/run/tools/cibsecret" "$@"; }
file() { echo "$scratch/$1/var/lib/pacemaker/lrm/secrets/$2"; }
same() { cmp -s "$(file n1 "$1")" "$(file n2 "$1")" && cmp -s "$(file n1 "$1.sign")" "$(file n2 "$1.sign")"; }

# The agent makes the file that its parameter names: so it shows what it got.
on n1 configure load update - <<'CRM'
property stonith-enabled=false
primitive d ocf:pacemaker:Dummy meta target-role=Stopped
primitive f stonith:fence_test params pcmk_host_list="n1 n2" passwd=swordfish
CRM
cibsecret set d state "$scratch/open-sesame"
wait_for 5 "the secret on both nodes" same d/state
[ "$(stat -c %a "$(file n1 d/state)")" = 600 ] || fail "others may read the secret"
on n1 configure show d | grep -q 'state="lrm://"' || fail "the CIB does not refer to the secret"
[ "$(cibsecret get d state)" = "$scratch/open-sesame" ] || fail "cibsecret get gives something else"
cibsecret check d state
on n1 resource start d
wait_for 20 "the service, with its secret" test -e "$scratch/open-sesame"
[ "$(stat -c %a "$scratch/open-sesame")" = 640 ] || fail "any user may read what agents write"

# An agent that complains of a secret, under another name of its resource.
on n1 configure primitive old ocf:heartbeat:Filesystem params device=/dev/herring directory=/nowhere fstype=ext4 meta target-role=Stopped
cibsecret stash old device
cibsecret set old device /dev/mackerel
on n1 --force configure rename old disk
wait_for 5 "the secret under the new name" same disk/device
on n1 resource start disk
complains() { on n1 status | grep -F '[******]'; }
wait_for 20 "the complaint, without the secret" complains
on n1 report --single-node --as-directory "$scratch/report" >/dev/null
! grep -rlE 'mackerel|herring' "$scratch/report"/*/{*.xml,changes.txt,crm_mon.txt,pengine} || fail "the report tells a secret"
! grep -rl mackerel "$scratch"/n*/daemon.log "$scratch"/n*/var/log "$scratch/report" || fail "what the agent said of a secret is kept"

cibsecret stash f passwd
cibsecret set f login tuna
! on n1 cib query | grep -q swordfish || fail "the CIB still has what was stashed"
on n1 node fence n2 >/dev/null 2>&1 || true
for line in passwd=swordfish login=tuna; do
    wait_for 10 "a call of the fence agent with its secret" grep -qx "fence: $line" "$scratch/fence-input"
done

# Who is away while a secret changes has it when it is back.
power_off n2
wait_for 20 "the loss of n2" bash -c "! '$bin/lockstep' --root '$scratch/n1' status | grep -q 'Online: . n1 n2'"
cibsecret set d other late
cibsecret delete f passwd
start_node n2
wait_for 20 "both nodes online again" both_online n1
wait_for 5 "the new secret on n2" same d/other
gone() { [ ! -e "$(file n2 f/passwd)" ]; }
wait_for 5 "the end of the deleted secret on n2" gone

cibsecret unstash d other
on n1 cib query | grep -q 'name="other" value="late"' || fail "unstash does not bring the value back into the CIB"
! grep -rqsw 'tuna' "$scratch"/n*/daemon.log "$scratch"/n*/var/log || fail "a secret is in the logs"
! grep -qw 'tuna' <(bzip2 -dc "$scratch"/n*/var/lib/lockstep/pengine/*.bz2) || fail "a secret is in a scheduler input"
echo "agents got their secrets, and both nodes have the same"
