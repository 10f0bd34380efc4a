#!/bin/bash
# The resource manager's thread hangs on n1 while its messaging layer stays in the ring. n2 logs why it considers n1 failed, fences it and
# recovers its resource, and n1's daemon exits by itself.
# shellcheck source-path=SCRIPTDIR source=library.sh
. "$(dirname "$0")/library.sh"
need_root
need python3 /usr/lib/ocf/resource.d/pacemaker/Dummy

write_configuration n1=127.65.41.1 n2=127.65.41.2
recording_fence_agent
set_daemon_options "n1 n2" "fence_agents: $scratch/agents" "member_timeout: 5000"
start_pair
on n1 configure load update - >/dev/null 2>&1 <<'LINES'
primitive f stonith:fence_record params pcmk_host_list="n1 n2"
primitive d ocf:pacemaker:Dummy
location home d 10: n1
LINES
wait_for 20 "the resource on n1" runs_on n2 d n1

thread=$(grep -lx manager /proc/"$(daemon_of n1)"/task/*/comm | cut -d/ -f5)
# Only ptrace can stop a single thread. The thread is held until its process exits.
LOCKSTEP_ROOT=$scratch/n1 python3 - "$thread" <<'PYTHON' &
import ctypes, os, sys
SEIZE, INTERRUPT, ALL_THREADS = 0x4206, 0x4207, 0x40000000
thread, libc = int(sys.argv[1]), ctypes.CDLL(None, use_errno=True)
for request in SEIZE, INTERRUPT:
    if libc.ptrace(request, thread, None, None):
        sys.exit("ptrace: " + os.strerror(ctypes.get_errno()))
while os.WIFSTOPPED(os.waitpid(thread, ALL_THREADS)[1]):
    pass
PYTHON
wait_for 30 "the resource on n2" runs_on n2 d n2
grep -qx "reboot n1" "$scratch/fenced" || fail "n1 was not fenced"
status_says n2 "n1 is treated as failed: .* did not respond" || fail "the status gives no reason: $(on n2 status)"
wait_for 30 "n1's daemon to exit" is_stopped n1
grep -q "the resource manager has not responded" "$scratch/n1/daemon.log" || fail "n1's log gives no reason"
echo "the hung node was fenced, and its daemon exited"
