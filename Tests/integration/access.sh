#!/bin/bash
# Checks ACLs on a running pair: what unprivileged accounts get from each tool and from the socket itself.
# shellcheck source-path=SCRIPTDIR source=library.sh
[ "$(id -u)" != 0 ] || [ -n "${OWN_ACCOUNTS:-}" ] || exec env OWN_ACCOUNTS=yes unshare --mount bash "$0"
. "$(dirname "$0")/library.sh"
need_root
need unshare setpriv curl

# Accounts that only this test has: a member of haclient with a read-only role, one with a role of his group, one without any,
# and a user who is not a member.
accounts=(watcher runner guest outsider)
for file in passwd group; do cp /etc/$file "$scratch/$file"; done
grep -q '^haclient:' "$scratch/group" || echo 'haclient:x:60999:' >>"$scratch/group"
for index in "${!accounts[@]}"; do
    name=${accounts[$index]}
    echo "$name:x:$((61000 + index)):$((61000 + index))::/:/bin/sh" >>"$scratch/passwd"
    echo "$name:x:$((61000 + index)):" >>"$scratch/group"
done
sed -i '/^haclient:/ { s/:$/:watcher/; /watcher/! s/$/,watcher/; s/$/,runner,guest/ }' "$scratch/group"
echo 'operators:x:61100:runner' >>"$scratch/group"
for file in passwd group; do
    chmod 644 "$scratch/$file"
    mount --bind "$scratch/$file" /etc/$file
done

make_pair
start_pair
on n1 configure load update - <<'CRM'
property stonith-enabled=false
primitive d ocf:pacemaker:Dummy params fake=open-sesame op monitor interval=10s
role sees read cib deny params:d:fake
role runs read cib write meta:d:target-role write location:d write status deny params:d:fake
acl_target watcher sees
acl_group operators runs
property enable-acl=true
CRM
wait_for 20 "the service" runs_on n1 d n1
chmod 755 "$scratch/n1" "$scratch/n1/run"

# as ACCOUNT COMMAND…: on node n1, with its tools.
as() {
    local name=$1
    shift
    in_node n1 setpriv --reuid "$name" --regid "$name" --init-groups \
        env LOCKSTEP_ROOT="$scratch/n1" HOME=/ PATH="$scratch/n1/run/tools:$PATH" "$@"
}
# ask ACCOUNT METHOD TARGET [BODY]: prints the status of HTTP; what came is in the file answer.
ask() {
    as "$1" curl -s -m 5 -o "$scratch/answer" -w '%{http_code}' --unix-socket "$scratch/n1/run/lockstep.sock" \
        -X "$2" ${4:+--data "$4"} "http://localhost$3" || true
}
touch "$scratch/answer"
chmod 666 "$scratch/answer"
configuration() { on n1 cib query --scope configuration | md5sum; }
before=$(configuration)

reading=('cibadmin -Q' 'cibadmin -Q -o resources' 'cibadmin -Q -A //nvpair' 'crm_mon -1' 'crm_mon -1 --output-as=xml'
    'crm_resource -l' 'crm_resource -r d -W' 'crm_attribute -G -n enable-acl' 'crm_node -l' 'lockstep status'
    'lockstep configure show' 'crm_resource -O' 'crm_resource -r d --meta -g target-role' 'crm_failcount -G -r d'
    'stonith_admin -H n2' 'lockstep explain d' 'lockstep resource operations d')
writing=('cibadmin -B' 'cibadmin -E --force' 'cibadmin -D -X <primitive id="d"/>' 'crm_attribute -n enable-acl -v false'
    'crm_attribute -N n1 -n standby -v on' 'crm_attribute -N n1 -n a -v 1 -l reboot' 'attrd_updater -n a -U 1'
    'attrd_updater -p -n a -U 1' 'crm_resource -r d --meta -p target-role -v Stopped' 'crm_resource -r d --ban'
    'crm_resource -r d --refresh' 'crm_standby -v on' 'stonith_admin --reboot n2' 'stonith_admin --confirm n2'
    'lockstep configure property enable-acl=false' 'lockstep resource stop d' 'crm_resource -r d -p fake -v x' 'crm_resource -r d --restart'
    'crm_ticket -t T -g --force' 'cibsecret set d fake x')
attempt() { # ACCOUNT WORDS: as one line, in which only the last word may hold spaces
    local -a words
    read -ra words <<<"${2/ <*/}"
    [[ $2 != *' <'* ]] || words+=("<${2#* <}")
    [ "${words[0]}" != lockstep ] || words[0]=$bin/lockstep
    as "$1" "${words[@]}" >"$scratch/said" 2>&1
}
for name in guest outsider; do
    for command in "${reading[@]}" "${writing[@]}"; do
        status=0
        attempt $name "$command" || status=$?
        [ $status = 4 ] || fail "$name: $command ended with $status: $(head -n 3 "$scratch/said")"
    done
done
for command in "${reading[@]}"; do
    attempt watcher "$command" || fail "watcher: $command: $(head -n 3 "$scratch/said")"
    ! grep -q open-sesame "$scratch/said" || fail "$command shows the secret to watcher"
done
for command in "${writing[@]}"; do
    status=0
    attempt watcher "$command" || status=$?
    [ $status = 4 ] || fail "watcher: $command ended with $status: $(head -n 3 "$scratch/said")"
done

targets=('GET /v1/status' 'GET /v1/cib' 'GET /v1/cib?xpath=//nvpair' 'GET /v1/attributes' 'GET /v1/fencing'
    'GET /v1/events' 'POST /v1/cib/changes {"operations":[{"op":"erase"}]}' 'POST /v1/resources/refresh {}'
    'POST /v1/resources/d/cleanup {}' 'POST /v1/nodes/n2/fence {}' 'POST /v1/nodes/n2/confirm-fenced {}'
    'POST /v1/nodes/n1/attributes {"name":"a","value":"1"}' 'POST /v1/fencing/forget {}' 'POST /v1/shutdown {}'
    'GET /v1/fencing/configuration' 'POST /v1/resources/d/fail?node=n1 {}' 'POST /v1/nodes/n2/check-device?device=f&from=n1 {}'
    'POST /v1/secrets {"resource":"d","parameter":"fake","value":"x"}' 'POST /v1/secrets/share {}')
for name in guest outsider; do
    for target in "${targets[@]}"; do
        read -r method place body <<<"$target"
        status=$(ask $name "$method" "$place" "$body")
        [ "$status" = 403 ] || fail "$name: $target was answered with $status: $(cat "$scratch/answer")"
    done
done
for command in 'history events' 'history changes' 'history outages' 'events --until 2100-01-01' 'explain d --at 0s'; do
    ! attempt guest "lockstep $command" || fail "guest: $command: $(head -n 3 "$scratch/said")"
done
# Only root can act as another user.
status=$(as guest curl -s -o "$scratch/answer" -w '%{http_code}' -H 'Lockstep-User: root' \
    --unix-socket "$scratch/n1/run/lockstep.sock" http://localhost/v1/cib)
[ "$status" = 403 ] || fail "guest got the CIB in root's name"
in_node n1 env LOCKSTEP_ROOT="$scratch/n1" "$scratch/n1/run/tools/cibadmin" -Q -U watcher >"$scratch/said"
! grep -q open-sesame "$scratch/said" || fail "cibadmin -U shows what is hidden from that user"
[ "$(configuration)" = "$before" ] || fail "an unauthorized user changed the configuration"

# The group's role: the service may be moved, stopped and started, and nothing else.
for command in 'lockstep resource move d n2' 'lockstep resource clear d' 'crm_resource -r d --meta -p target-role -v Stopped'; do
    attempt runner "$command" || fail "runner: $command: $(cat "$scratch/said")"
done
stopped() { ! runs_on n1 d n1 && ! runs_on n1 d n2; }
wait_for 10 "the stop" stopped
attempt runner 'lockstep resource start d' || fail "runner: $(cat "$scratch/said")"
! attempt runner 'crm_attribute -n enable-acl -v false' || fail "runner switched access rules off"

# Who loses the right to read loses the event stream.
as watcher curl -sN -D - --unix-socket "$scratch/n1/run/lockstep.sock" http://localhost/v1/events >"$scratch/events" &
reader=$!
wait_for 20 "the start of watcher's event stream" grep -q '^HTTP/1.1 200' "$scratch/events"
on n1 configure delete watcher
wait_for 5 "the end of watcher's event stream" bash -c "! kill -0 $reader"
echo "${#reading[@]} ways to read, ${#writing[@]} to write, ${#targets[@]} requests of the socket"
