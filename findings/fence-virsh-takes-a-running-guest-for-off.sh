#!/bin/bash
# fence_virsh 4.12.1: "off" succeeds without touching the guest if virsh cannot be run, or if a wrong name meets missing_as_off=false.
#
# You would guess that both are errors. But the agent takes any output without a known state or the text "error:" for "off". And the agents' library
# keeps a flag that is set to false, while the agent asks only whether the flag is there. With libvirt 9.0's test driver, whose guest "test" is running:
#
#   action=status plug=test                        "Status: ON", status 0
#   action=off plug=typo                           "Failed: You have to enter existing name/UUID ...", status 1
#   action=off plug=typo missing_as_off=false      "Success: Already OFF", status 0
#   action=off plug=test, virsh not in PATH        "Success: Already OFF", status 0
#   action=monitor, virsh not in PATH              status 0
#
# So a device with the address of the wrong host passes its monitor, and confirms every fencing. The source of 4.17.0 has the same logic.
# What to do: check that action=status says "ON" for each running node, and leave out a flag instead of setting it to false.
# Exit status: 0 when the behavior is as described, 1 when it has changed, 75 when something is lacking (see fence.bash).
packages="libvirt-clients=9.0.0-4+deb12u2 libvirt0=9.0.0-4+deb12u2 openssh-client openssh-server libapparmor1 libcurl3-gnutls libglib2.0-0 libicu72
    libnl-3-200 libnuma1 libssh-4 libssh2-1 libwrap0 libxml2 libyajl2"
# shellcheck source-path=SCRIPTDIR source=fence.bash
. "$(dirname "$0")/fence.bash"

# sshd needs an account of its own, and ssh would write to root's home.
printf '%s\n' "root:x:0:0::$PWD:/bin/bash" "sshd:x:64000:65534::/run/sshd:/usr/sbin/nologin" >passwd
echo 'root:*:1::::::' >shadow
mkdir /run/sshd && mount --bind passwd /etc/passwd && mount --bind shadow /etc/shadow || exit 75
mkdir .ssh
for key in host user; do "$root/usr/bin/ssh-keygen" -q -t ed25519 -N '' -f $key || exit 75; done
cp user.pub .ssh/authorized_keys
serve() { # PORT PATH
    echo "[127.0.0.1]:$1 $(<host.pub)" >>.ssh/known_hosts
    "$root/usr/sbin/sshd" -f /dev/null -h "$PWD/host" -o "ListenAddress 127.0.0.1:$1" -o "StrictModes no" \
        -o "SetEnv PATH=$2 LD_LIBRARY_PATH=$LD_LIBRARY_PATH LIBVIRT_DEFAULT_URI=test:///default" || exit 75
}
serve 2201 "$root/usr/bin"
serve 2202 "$PWD/nothing"

ask() { fence fence_virsh ip=127.0.0.1 username=root "identity_file=$PWD/user" "ssh_path=$root/usr/bin/ssh" login_timeout=30 shell_timeout=30 "$@"; }
expect "status" "$(ask ipport=2201 action=status plug=test)" "Status: ON (0)"
expect "wrong name" "$(ask ipport=2201 action=off plug=typo)" "*You have to enter existing name* (1)"
expect "wrong name, missing_as_off=false" "$(ask ipport=2201 action=off plug=typo missing_as_off=false)" "Success: Already OFF (0)"
expect "off without virsh" "$(ask ipport=2202 action=off plug=test)" "Success: Already OFF (0)"
expect "monitor without virsh" "$(ask ipport=2202 action=monitor)" "(0)"
