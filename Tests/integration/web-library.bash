# shellcheck shell=bash
# Shared by the tests of the web UI: library.sh, accounts in a private mount namespace, and Chromium.
[ "$(id -u)" != 0 ] || [ -n "${OWN_ACCOUNTS:-}" ] || exec env OWN_ACCOUNTS=yes unshare --mount bash "$0" "$@"
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "${BASH_SOURCE[0]}")/library.sh"
need_root
need curl perl chromium chromedriver
/usr/bin/python3 -c 'import selenium' 2>/dev/null || skip "python3-selenium is not installed"

# Accounts that only this test has, with passwords: a reader, an operator, and a user who is not a member.
password=open-sesame
for file in passwd group shadow; do cp /etc/$file "$scratch/$file"; done
grep -q '^haclient:' "$scratch/group" || echo 'haclient:x:60999:' >>"$scratch/group"
grep -q '^hacluster:' "$scratch/passwd" || echo 'hacluster:x:60998:60999::/:/usr/sbin/nologin' >>"$scratch/passwd"
number=61000
for name in reader operator stranger; do
    echo "$name:x:$number:$number::/:/bin/sh" >>"$scratch/passwd"
    echo "$name:x:$number:" >>"$scratch/group"
    echo "$name:$(perl -e 'print crypt($ARGV[0], "\$6\$lockstep\$")' $password):20000:0:99999:7:::" >>"$scratch/shadow"
    number=$((number + 1))
done
sed -i '/^haclient:/ { s/:$/:reader/; /reader/! s/$/,reader/; s/$/,operator/ }' "$scratch/group"
chmod 644 "$scratch/passwd" "$scratch/group"
chmod 600 "$scratch/shadow"
for file in passwd group shadow; do mount --bind "$scratch/$file" /etc/$file; done

# start_web_nodes NODE...: starts nodes that have the agent fence_known, and a log directory that the web server may read, as in the package.
start_web_nodes() {
    local node
    no_op_fence_agent
    set_daemon_options "$*" "fence_agents: $scratch/fence"
    for node in "$@"; do
        install -d -m 2750 -g haclient "$scratch/$node/var/log"
        start_node "$node"
    done
    wait_for 40 "all nodes to be online" status_says "$1" "Online: \[ $* \]"
    chmod 755 "$scratch/$2" "$scratch/$2/run"
    web_node=$2
}

# on_page COMMAND: runs `lockstep web COMMAND` on the second node.
on_page() { in_node "$web_node" env LOCKSTEP_ROOT="$scratch/$web_node" "$bin/lockstep" web "$@"; }

# browse SCRIPT [ARGUMENT...]: runs a Python script with the address of the web UI and the password. It can run `lockstep` on the second node.
browse() {
    in_node client env PYTHONPATH="$top/Tests" PATH="$bin:$PATH" LOCKSTEP_ROOT="$scratch/$web_node" \
        /usr/bin/python3 "$1" https://10.97.0.2:7630/ $password "${@:2}"
}
