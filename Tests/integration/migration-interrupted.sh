#!/bin/bash
# Interrupts `cluster migrate` in both directions: by killing it at every step, by cutting its SSH connection, and by powering off nodes.
# To test only one Debian release, set SUITES.
# pytest: long timeout=7200
# shellcheck source-path=SCRIPTDIR source=../harness/migration-pair.sh
. "$(dirname "$0")/../harness/migration-pair.sh"

# interrupt STACK STEP COMMAND...: migrates on alpha, and runs COMMAND when the migration announces a step that matches the pattern STEP.
interrupt() {
    local line reached=""
    echo "to $1, at \"$2\": ${*:3}"
    : >"$output"
    while IFS= read -r line; do
        echo "$line" >>"$output"
        # Find the process before it begins, because a search can take longer than a step.
        if [ "$line" = ready ]; then
            command_pid=$(pgrep --oldest --ns "$(init alpha)" --nslist pid -f '^sh -c echo ready')
            : >"$scratch/shared/go"
        elif [ -z "$reached" ] && [[ $line =~ $2 ]]; then
            reached=yes
            "${@:3}" </dev/null
        fi
    done < <(at alpha timeout 1h sh -c "echo ready; until rm /shared/go 2>&-; do sleep 0.2; done
        exec lockstep cluster migrate --to $1" 2>&1 </dev/null)
    [ -n "$reached" ] || fail "the migration did not reach \"$2\": $(cat "$output")"
}

signal_command() { kill "-$1" "$command_pid"; }
kill_command() { signal_command KILL; }
# The command is paused meanwhile, so that the fault hits the intended step.
cut_ssh() {
    signal_command STOP
    at beta systemctl stop ssh
    pkill -KILL --ns "$(init beta)" --nslist pid '^sshd'
    signal_command CONT
}
crash() {
    kill_command
    cut_power "$@"
}

# Each run resumes the previous one, and gets one step further.
test_kills() {
    local step
    for step in Entering Saving {Stopping,Preparing,Starting}.*{alpha,beta} Waiting Restoring Loading Verifying Leaving; do
        interrupt "$1" "^$step" kill_command
    done
    migrate 0 beta --to "$1"
    runs "$1"
    untouched
}

# test_lost_connection DESTINATION ORIGIN
test_lost_connection() {
    interrupt "$1" "^Starting.*alpha" cut_ssh
    said "is unfinished.*alpha: [LP][a-z]* is running.*beta: unreachable"
    at beta systemctl start ssh
    migrate 75 beta --dry-run
    migrate 0 beta --to "$2"
    runs "$2"
    untouched
}

# Each reboot happens in a later step. The node comes back with whatever is enabled at that point.
test_reboots() {
    local step node=beta
    for step in Saving {Stopping,Preparing,Starting}.*beta Restoring Verifying; do
        interrupt "$1" "^$step" crash $node
        boot $node
        [ "$1" = lockstep ] || if [ $node = beta ]; then node=alpha; else node=beta; fi
    done
    migrate 0 beta --to "$1"
    said rebooted
    runs "$1"
    remember
    check_safety
}

test_lost_node() {
    interrupt lockstep "^Preparing.*alpha" crash beta
    at alpha sh -ec "$(sed -n '/^systemctl stop/,/^mv /p' "$top/docs/how-to/migration.md")" >"$output" 2>&1 ||
        fail "the guide's commands for a lost node failed: $(cat "$output")"
    wait_for 120 "alpha to take over" shows 'app.*Started alpha$'
    at alpha lockstep configure property batch-limit=17
    boot beta
    migrate 107 alpha
    said "finished without beta"
    at beta sh -ec "$(grep -A 2 '^lockstep-unit-names off' "$top/docs/how-to/migration.md")" >"$output" 2>&1 ||
        fail "the guide's commands for a repaired node failed: $(cat "$output")"
    wait_for 120 "beta to join" shows 'Online: \[ alpha beta \]'
    [ "$(at beta crm_attribute --quiet --query --name batch-limit)" = 17 ] || fail "a change made without beta was lost"
    check_safety
}

for suite in ${SUITES:-bookworm trixie}; do
    install_pair "$suite"
    boot alpha beta
    add_resources
    test_lost_connection lockstep pacemaker
    test_kills lockstep
    test_lost_connection pacemaker lockstep
    test_kills pacemaker
    test_reboots lockstep
    test_reboots pacemaker
    test_lost_node
done
echo "no interruption fenced a node or ran a resource twice"
