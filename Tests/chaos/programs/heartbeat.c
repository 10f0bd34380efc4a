// heartbeat NODE DIRECTORY: logs to DIRECTORY/late.log whenever it could not run for 100 ms or more, at the priority of the daemon's messaging
// thread. It is in the node's cgroup, so it shows how long the whole node was stalled, by a fault or by a busy host.
#include "ground_truth.h"
#include <sched.h>

int main(int count, char **words) {
    if (count != 3) return 64;
    char path[600], line[100];
    snprintf(path, sizeof path, "%s/late.log", words[2]);
    int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0) return 71;
    struct sched_param parameters = {.sched_priority = sched_get_priority_max(SCHED_RR)};
    sched_setscheduler(0, SCHED_RR, &parameters);  // If this is not permitted, the daemon lacks the permission too.
    for (double last = seconds_now();;) {
        pause_for(25);
        double now = seconds_now();
        if (now - last > 0.125) {
            int length = snprintf(line, sizeof line, "%.4f %.4f %s\n", last, now, words[1]);
            if (write(file, line, (size_t)length) != length) return 74;
        }
        last = now;
    }
}
