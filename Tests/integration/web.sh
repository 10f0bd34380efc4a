#!/bin/bash
# The web UI of a node, in Chromium: a reader watches a node die and a service move, and reads why; an operator moves it back after a
# look at what would happen, sees it go down, and continues on the other node. Besides: who may log in, what the rules leave to him, and the metrics as Prometheus reads them.
# shellcheck source-path=SCRIPTDIR source=web-library.bash
. "$(dirname "$0")/web-library.bash"
need openssl promtool

make_pair
start_web_nodes n1 n2
on n1 configure load update - >/dev/null <<'CRM'
primitive fence stonith:fence_known params pcmk_host_list="n1 n2"
primitive shop ocf:pacemaker:Dummy op monitor interval=10s
primitive mail ocf:pacemaker:Dummy op monitor interval=10s
location shop-home shop 100: n1
location mail-home mail 100: n2
role look read cib
role work read cib write meta:shop:target-role write meta:shop:maintenance write location:shop write xpath:"//nodes/node"
acl_target reader look
acl_target operator work
property enable-acl=true
CRM
wait_for 20 "the service" runs_on n1 shop n1

on_page status | grep -q 'is disabled' || fail "the web UI is enabled by default: $(on_page status)"
on_page enable >"$scratch/said" || fail "no page: $(cat "$scratch/said")"
grep -q 'Fingerprint: *[0-9A-F:]\{95\}$' "$scratch/said" || fail "no fingerprint: $(cat "$scratch/said")"
served=$(cat "$scratch/n2/run/web.pid")
[ "$(stat -c %U "/proc/$served")" = hacluster ] || fail "the page is served by $(stat -c %U "/proc/$served")"

# ask PATH [CURL'S OPTIONS]: the status of HTTP; what came is in the file answer.
ask() {
    in_node client curl -sk -m 20 -o "$scratch/answer" -w '%{http_code}' "https://10.97.0.2:7630$1" "${@:2}" || true
}
expect() { # STATUS PATH [CURL'S OPTIONS]
    local status
    status=$(ask "${@:2}")
    [ "$status" = "$1" ] || fail "$2 was answered with $status instead of $1: $(head -c 400 "$scratch/answer")"
}
json=(-H 'Content-Type: application/json')
log_in() { echo "{\"user\":\"$1\",\"password\":\"$2\"}"; }

expect 200 /
[ "$(in_node client curl -s -m 5 -o /dev/null -w '%{redirect_url}' http://10.97.0.2:7630/)" = https://10.97.0.2:7630/ ] ||
    fail "who forgets the s of https is not told the way"

# Only the web server loads libmicrohttpd: not the daemon, and not a command that agents call.
grep -q libmicrohttpd "/proc/$served/maps" || fail "the web server has not loaded libmicrohttpd"
grep -E 'libmicrohttpd|libgnutls' "/proc/$(daemon_of n2)/maps" && fail "the daemon has loaded an HTTPS library"
LD_DEBUG=files "$bin/lockstep" --root "$scratch/n2" resource locate shop >"$scratch/loaded" 2>&1
grep -q 'file=libc\.so' "$scratch/loaded" || fail "the dynamic linker did not list the libraries that it loaded"
grep -E 'libmicrohttpd|libgnutls' "$scratch/loaded" && fail "a command has loaded an HTTPS library"

# Security headers, TLS versions, size limits and ambiguous requests.
expect 200 / -I --tlsv1.2 --tls-max 1.2
grep -q "^Content-Security-Policy: default-src 'none'" "$scratch/answer" || fail "no security policy: $(cat "$scratch/answer")"
expect 000 / --tlsv1.1 --tls-max 1.1 --ciphers DEFAULT@SECLEVEL=0
expect 431 / -H "Padding: $(printf %17000s x | tr ' ' x)"
printf %65537s x >"$scratch/large"
expect 413 /api/login "${json[@]}" -H 'Expect: 100-continue' -d "@$scratch/large"
expect 413 /api/login "${json[@]}" -H 'Transfer-Encoding: chunked' -d "@$scratch/large"
expect 400 / -H 'Content-Length: 0' -H 'content-length: 1'
expect 400 / -H 'Content-Length : 1'

expect 401 /api/who
expect 401 /api/do "${json[@]}" -d '{"action":"stop","object":"shop"}'
expect 403 /api/login "${json[@]}" -d "$(log_in stranger $password)"
cp "$scratch/answer" "$scratch/refusal"
expect 403 /api/login "${json[@]}" -d "$(log_in reader wrong)"
cmp -s "$scratch/answer" "$scratch/refusal" || fail "a refusal reveals whether the password was right"
expect 403 /api/login -H 'Content-Type: text/plain' -d "$(log_in reader $password)"
expect 403 /api/login "${json[@]}" -H 'Origin: https://elsewhere' -d "$(log_in reader $password)"
expect 200 /api/login "${json[@]}" -d "$(log_in reader $password)" -c "$scratch/jar"
expect 200 /api/who -b "$scratch/jar"
expect 403 /api/plan "${json[@]}" -b "$scratch/jar" -d '{"action":"stop","object":"shop"}'
expect 403 /api/do "${json[@]}" -b "$scratch/jar" -d '{"action":"stop","object":"shop"}'
expect 403 /api/do "${json[@]}" -b "$scratch/jar" -d '{"action":"stop","object":"--force"}'
expect 200 /api/login "${json[@]}" -d "$(log_in operator $password)" -c "$scratch/jar"
expect 422 /api/do "${json[@]}" -b "$scratch/jar" -d '{"action":"stop","object":"--force"}'
expect 200 /api/logout "${json[@]}" -b "$scratch/jar" -d '{}'
expect 401 /api/who -b "$scratch/jar"

# A session ends when its account is locked, or expires. The file is bound to /etc/shadow, so it is changed in place.
is_logged_out() { [ "$(ask /api/who -b "$scratch/jar")" = 401 ]; }
cp "$scratch/shadow" "$scratch/shadow.before"
for edit in 's/^reader:/&!/' '/^reader:/ s/::$/:1:/'; do
    expect 200 /api/login "${json[@]}" -d "$(log_in reader $password)" -c "$scratch/jar"
    sed "$edit" "$scratch/shadow.before" >"$scratch/shadow"
    wait_for 20 "the end of the session after $edit" is_logged_out
    cat "$scratch/shadow.before" >"$scratch/shadow"
done
for line in 'login of reader from .* succeeded' 'login of stranger from .* failed' 'session of reader from .* ended'; do
    grep -q "web $line" "$scratch/n2/var/log/lockstep.log" || fail "the log lacks: $line"
done

# With no client connected, the web UI neither queries the daemon nor follows its events.
asked=$(in_node n2 grep -c 'lockstep.sock$' /proc/net/unix)
[ "$asked" = 1 ] || fail "no client is connected, but the daemon's socket has $((asked - 1)) connections"

# The scenario in the browser, which says what shall happen to the cluster meanwhile.
coproc browser {
    browse "$top/Tests/integration/web-page.py" 2>&1
}
# shellcheck disable=SC2154 # coproc sets it
browser_process=$browser_PID
while read -r order words <&"${browser[0]}"; do
    case $order in
    kill) power_off "$words" ;;
    start)
        start_node "$words"
        wait_for 30 "both nodes online" both_online n2
        ;;
    serve) web_node=$words on_page enable >/dev/null ;;
    told) told+="$words; " ;;
    *) scenario+="$order $words"$'\n' ;;
    esac
done
wait "$browser_process" || fail "in the browser: $scenario"
is_unsubscribed() { [ "$(in_node n2 grep -c 'lockstep.sock$' /proc/net/unix)" = 1 ]; }
wait_for 30 "the event streams of the closed browser to end" is_unsubscribed

# Metrics: they require the token, and use the Prometheus format.
expect 401 /metrics
token=(-H "Authorization: Bearer $(cat "$scratch/n2/var/lib/lockstep/web/metrics-token")")
expect 200 /metrics "${token[@]}"
promtool check metrics <"$scratch/answer" || fail "Prometheus does not like the metrics"
has_links() { [ "$(ask /metrics "${token[@]}")" = 200 ] && grep -q '^ha_cluster_corosync_ring_errors 0' "$scratch/answer"; }
wait_for 10 "the link to the node that came back" has_links
for metric in 'ha_cluster_pacemaker_nodes{node="n1",status="online",type="member"} 1' 'ha_cluster_corosync_quorate 1' \
    'ha_cluster_pacemaker_resources{.*resource="shop",role="started",status="active"} 1' \
    'lockstep_recovery_seconds_count{resource="shop"} [1-9]' 'ha_cluster_corosync_rings{.*number="0".*} 1'; do
    grep -q "^$metric" "$scratch/answer" || fail "the metrics lack $metric: $(grep "^ha_cluster_corosync" "$scratch/answer")"
done

# Certificates are renewed as certbot does it: with a key that only root can read, by redirecting two links.
issue() { # NAME DAYS
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=n2 -days "$2" \
        -keyout "$scratch/$1.key" -out "$scratch/$1.pem" 2>/dev/null
}
fingerprint() { openssl x509 -noout -fingerprint -sha256 | cut -d = -f 2; }
serves() { # NAME
    local wanted
    wanted=$(fingerprint <"$scratch/$1.pem")
    [ "$(in_node client openssl s_client -connect 10.97.0.2:7630 </dev/null 2>/dev/null | fingerprint)" = "$wanted" ] &&
        [[ $(on_page status 2>&1) = *"$wanted"* ]]
}
issue old 2
issue new 90
for part in pem key; do ln -s old.$part "$scratch/live.$part"; done
on_page enable --certificate "$scratch/live.pem" --key "$scratch/live.key" >/dev/null 2>&1
on n1 check survive >/dev/null 2>&1 || true
wait_for 10 "the other node's warning" status_says n1 "On n2, the web UI's certificate expires in"
ln -sf new.pem "$scratch/live.pem"
wait_for 20 "a warning about the half-finished renewal" status_says n2 "still serves its previous certificate"
if on_page enable 2>/dev/null; then fail "a certificate was accepted with another's key"; fi
serves old || fail "a half-finished renewal has replaced the certificate"
kill "$(cat "$scratch/n2/run/web.pid")"
is_closed() { [ "$(ask /)" = 000 ]; }
wait_for 10 "the server to end" is_closed
# shellcheck disable=SC2016
in_node n2 env LOCKSTEP_ROOT="$scratch/n2" sh -c '"$0" web serve >/dev/null 2>&1 & echo $! >"$LOCKSTEP_ROOT/run/web.pid"' "$bin/lockstep"
wait_for 20 "the previous certificate after a restart" serves old
ln -sf new.key "$scratch/live.key"
wait_for 20 "the renewed certificate" serves new
if status_says n2 certificate; then fail "the status still warns: $(on n2 status)"; fi
{ cat "$scratch/new.pem"; head -n 4 "$scratch/old.pem"; } >"$scratch/cut.pem"
ln -sf cut.pem "$scratch/live.pem"
[[ $(on_page status 2>&1) = *"cannot be used"* ]] || fail "a truncated chain was accepted"

on_page disable
expect 000 /
[ -z "$(pgrep -F "$scratch/n2/run/web.pid" 2>/dev/null)" ] || fail "the page is off, and its process is there"
echo "in Chromium: ${told:-nothing told}"
