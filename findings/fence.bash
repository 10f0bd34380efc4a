# shellcheck shell=bash
# Debian 12's fence agents without a cluster, for the findings that source this file; it is none itself.
#
# The finding is started anew in a temporary folder, with its own loopback, /run and process IDs; nothing is installed. The agents are unpacked in
# `root`, together with the packages named in `packages`. Needs root, Debian 12 and python3; ends with status 75 when something is lacking.
set -u
if [ -z "${FENCE_FOLDER:-}" ]; then
    [ "$(id -u)" = 0 ] || { echo "skipped: needs root"; exit 75; }
    for tool in apt-get ip /usr/bin/python3; do command -v $tool >/dev/null || { echo "skipped: needs $tool"; exit 75; }; done
    FENCE_FOLDER=$(mktemp -d)
    export FENCE_FOLDER
    trap 'rm -rf "$FENCE_FOLDER"' EXIT
    # shellcheck disable=SC2086 # a word a package
    (cd "$FENCE_FOLDER" && apt-get download -qq fence-agents=4.12.1-1 python3-pexpect python3-ptyprocess python3-pycurl ${packages:-} 2>/dev/null) || {
        echo "skipped: apt-get cannot download the packages"
        exit 75
    }
    for package in "$FENCE_FOLDER"/*.deb; do dpkg -x "$package" "$FENCE_FOLDER/root"; done
    unshare --mount --net --pid --fork --kill-child --mount-proc bash "$0"
    exit
fi

cd "$FENCE_FOLDER" && mount -t tmpfs tmpfs /run && ip link set lo up || exit 75
root=$PWD/root
export LD_LIBRARY_PATH=$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu
export PYTHONPATH=$root/usr/share/fence:$root/usr/lib/python3/dist-packages PYTHONWARNINGS=ignore

fence() { # AGENT NAME=VALUE...: passes the options on standard input, as a cluster does, and prints the output and the exit status on one line
    { printf '%s\n' "${@:2}" | /usr/bin/python3 "$root/usr/sbin/$1" 2>&1; echo "($?)"; } | grep . | paste -sd ' '
}

expect() { # WHAT SEEN PATTERN
    echo "$1: $2"
    # shellcheck disable=SC2053 # a pattern
    [[ $2 == $3 ]] || { echo "expected: $3"; exit 1; }
}
