# shellcheck shell=bash
# For integration tests that type the commands of a how-to guide on the container nodes alpha, beta and gamma (10.0.0.1 to .3). Source this
# file in place of library.sh, define `happens EVENT` for the events in the page's HTML comments, and call `follow_guide PAGE`.
# shellcheck source-path=SCRIPTDIR source=../integration/library.sh
. "$(dirname "${BASH_SOURCE[0]}")/../integration/library.sh"
need_root
need ip unshare nsenter

# The nodes see the host's files with Lockstep on top, and without the host's own cluster configuration.
make_layer
# The guides use the paths of the packages.
mkdir -p "$layer/usr/share"
ln -s ../local/share/lockstep "$layer/usr/share/lockstep"
printf '%s\n' "127.0.0.1 localhost" "10.0.0.1 alpha" "10.0.0.2 beta" "10.0.0.3 gamma" >"$layer/etc/hosts"
subnets=10.0.0 make_namespaces alpha beta gamma

# A shell command that each node runs when it boots.
at_boot=:

# use_ssh: lets the nodes run commands on each other. Call it before they boot.
use_ssh() {
    install "$top/Tests/integration/programs/fake-ssh.py" "$layer/usr/local/bin/ssh"
    # shellcheck disable=SC2016
    at_boot+='; socket=/run/lab/ssh.$(hostname); rm -f $socket; setsid -f ssh --serve; until [ -S $socket ]; do sleep 0.05; done'
}

is_on() { clusterctl init "$1" >/dev/null; }
online() { typed "$1" "crm_mon -1" | grep -q "Online: \[ $2 \]"; }
machine_off() { clusterctl power-off "$1"; }

# machine_on NODE: boots the node from its existing disk, without starting a daemon.
machine_on() {
    clusterctl boot-overlay "$1" "$layer"
    # As under systemd, removing the primary address must not remove the secondary ones.
    succeeds "$1" "echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries; $at_boot"
}

# type_command NODE COMMAND: boots the node if necessary, and runs a command that must succeed. The output is left in $scratch/output.
type_command() {
    local command=$2 package
    is_on "$1" || machine_on "$1"
    case $command in
    *"cluster join "*) command="crm cluster join $token" ;;
    "apt install "*)
        # The nodes have the host's packages.
        for package in ${command#apt install }; do dpkg -s "$package" >/dev/null 2>&1 || skip "$package is not installed"; done
        return
        ;;
    esac
    succeeds "$1" "$command" </dev/null
    ! grep -q "cluster join [^ ]*@" "$scratch/output" || token=$(sed -n 's/.*cluster join \([^ ]*@\)/\1/p' "$scratch/output")
}

# run_step NODE COMMAND: runs one command of the guide. A test can redefine it.
run_step() { type_command "$@"; }

# create_cluster: makes alpha and beta a cluster. Its fence device only reports success, so the test must power nodes off itself.
create_cluster() {
    no_op_fence_agent
    install -D -t "$layer/usr/sbin" "$scratch/fence/fence_known"
    type_command alpha "crm cluster init"
    type_command beta "crm cluster join TOKEN"
    common_event "both online"
    succeeds alpha "crm configure primitive fence stonith:fence_known params pcmk_host_list=alpha,beta"
}

# common_event EVENT: carries out an event that any guide can use.
common_event() {
    case $1 in
    "power off "*) machine_off "${1##* }" ;;
    "new disk for "*) clusterctl check && rm -rf "${scratch:?}/${1##* }" ;;
    "power on "*) machine_on "${1##* }" ;;
    "both online") wait_for 60 "both nodes" online alpha "alpha beta" ;;
    "prints "*) grep -qE -- "${1#prints }" "$scratch/output" || fail "the output lacks '${1#prints }': $(cat "$scratch/output")" ;;
    *) fail "the page mentions '$1', which this test cannot do" ;;
    esac
}

# follow_guide PAGE: carries out the page's commands and events in order, and sets $count to the number of commands.
follow_guide() {
    local step steps
    mapfile -d '' steps < <(clusterctl guide "$1")
    count=0
    for step in "${steps[@]}"; do
        if [ "${step%% *}" = event ]; then
            happens "${step#* }"
        else
            run_step "${step%% *}" "${step#* }"
            count=$((count + 1))
        fi
    done
    [ $count != 0 ] || fail "$1 has no commands"
}
