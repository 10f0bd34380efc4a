#include "schedule.h"
#include "locking.h"

#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

bool schedule_open(struct schedule *schedule, clockid_t clock, int epoll) {
    *schedule = (struct schedule){.clock = clock, .descriptor = timerfd_create(clock, TFD_CLOEXEC | TFD_NONBLOCK)};
    return epoll_ctl(epoll, EPOLL_CTL_ADD, schedule->descriptor, &(struct epoll_event){.events = EPOLLIN}) == 0;
}

void schedule_close(struct schedule *schedule) {
    if (schedule->descriptor >= 0) close(schedule->descriptor);
    free(schedule->heap);
}

bool schedule_reserve(struct schedule *schedule, size_t count) {
    if (count <= schedule->capacity) return true;
    struct deadline **grown = reallocarray(schedule->heap, 2 * count + 1, sizeof *grown);
    if (!grown) return false;
    schedule->heap = grown;
    schedule->capacity = 2 * count;
    return true;
}

void schedule_arm(const struct schedule *schedule) {
    /* A time of 0 disarms a timerfd. */
    SaTimeT time = schedule->count == 0 ? 0 : schedule->heap[1]->time > 0 ? schedule->heap[1]->time : 1;
    struct itimerspec setting = {.it_value = ais_timespec(time)};
    timerfd_settime(schedule->descriptor, TFD_TIMER_ABSTIME, &setting, NULL);
}

static void store(struct schedule *schedule, size_t position, struct deadline *deadline) {
    schedule->heap[position] = deadline;
    deadline->position = position;
}

/* Fills a gap in the heap with a deadline, moving the gap up or down until the order is right. */
static void fill(struct schedule *schedule, size_t gap, struct deadline *deadline) {
    struct deadline **heap = schedule->heap;
    for (; gap > 1 && deadline->time < heap[gap / 2]->time; gap /= 2) store(schedule, gap, heap[gap / 2]);
    for (size_t child; (child = 2 * gap) <= schedule->count; gap = child) {
        if (child < schedule->count && heap[child + 1]->time < heap[child]->time) child++;
        if (deadline->time <= heap[child]->time) break;
        store(schedule, gap, heap[child]);
    }
    store(schedule, gap, deadline);
}

void schedule_add(struct schedule *schedule, struct deadline *deadline) {
    fill(schedule, ++schedule->count, deadline);
    if (deadline->position == 1) schedule_arm(schedule);
}

void schedule_remove(struct schedule *schedule, struct deadline *deadline) {
    size_t gap = deadline->position;
    if (gap == 0) return;
    struct deadline *last = schedule->heap[schedule->count--];
    if (last != deadline) fill(schedule, gap, last);
    deadline->position = 0;
    if (gap == 1) schedule_arm(schedule);
}

struct deadline *schedule_due(const struct schedule *schedule) {
    return schedule->count > 0 && schedule->heap[1]->time <= ais_clock(schedule->clock) ? schedule->heap[1] : NULL;
}
