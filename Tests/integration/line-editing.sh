#!/bin/bash
# Tests the interactive shell on a real terminal: completion, history, search, Ctrl-C, pasted lines, and the next session.
# pytest: offline
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need tmux /usr/lib/ocf/resource.d/heartbeat/IPaddr2

terminal() { tmux -S "$scratch/tmux" -f /dev/null "$@"; }
trap 'terminal kill-server; clean_up' EXIT
last_line_is() { [ "$(terminal capture-pane -p | grep . | tail -n 1 | sed 's/^[^#]*# *//')" = "$1" ]; }
shows() { terminal capture-pane -p | grep -q "$1"; }
# press LINE KEY...: then this stands behind the prompt.
press() {
    terminal send-keys "${@:2}"
    (wait_for 30 "\"$1\"" last_line_is "$1") || fail "$(terminal capture-pane -p)"
}

(exec -a cibadmin "$bin/lockstep" --empty) >"$scratch/cib.xml"
shell="HOME=$scratch XDG_CACHE_HOME= INPUTRC=/dev/null CIB_file=$scratch/cib.xml $bin/lockstep"
terminal new-session -d -x 160 -y 50 "$shell; printf 'again '; $shell"
wait_for 30 "the prompt" shows '#'
press "configure primitive" conf Tab prim Tab
press "configure primitive a IPaddr2 params cidr_netmask=24" "a IPaddr2 params cidr" Tab 24
press "" C-c
terminal send-keys "ra providers IPaddr2" Enter "ra classes" Enter
wait_for 30 "two pasted lines" shows '^systemd'
press "ra providers IPaddr2" Up Up
press "" C-u
# As "configure show" prints it, with tabs.
printf 'configure primitive\ta IPaddr2 \\\n\tparams ip=10.0.0.1' | terminal load-buffer -
terminal paste-buffer -p
terminal send-keys Enter
wait_for 30 "what was pasted" grep -q 10.0.0.1 "$scratch/cib.xml"
terminal send-keys configure Enter "property stonith-enabled=false" Enter back Enter y Enter "ra providers Dummy" Enter
wait_for 30 "the answer that was typed ahead" grep -q stonith-enabled "$scratch/cib.xml"
wait_for 30 "the line behind it" shows '# ra providers Dummy'
press "x" x
press "" C-u
terminal send-keys C-d
wait_for 30 "the next session" shows 'again .*#'
press "ra providers IPaddr2" C-r "providers I" C-e
echo "Tab, past lines, search and Ctrl-C work"
