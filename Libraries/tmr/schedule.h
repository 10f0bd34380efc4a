/* The deadlines on one clock, with a timerfd that is readable while one of them is due. It is not thread-safe. */
#ifndef LOCKSTEP_TMR_SCHEDULE_H
#define LOCKSTEP_TMR_SCHEDULE_H

#include "client.h"

#include <time.h>

struct deadline {
    SaTimeT time;
    size_t position; /* in the heap, counted from 1; 0 if the deadline is not scheduled */
};

struct schedule {
    clockid_t clock;
    int descriptor;
    struct deadline **heap; /* a binary heap that starts at index 1 with the earliest deadline */
    size_t count, capacity;
};

/* Creates the timerfd and adds it to an epoll descriptor. Call schedule_close even if this fails. */
bool schedule_open(struct schedule *schedule, clockid_t clock, int epoll);
void schedule_close(struct schedule *schedule);
/* Makes room for `count` deadlines in total, so that adding them cannot fail. Returns false if out of memory. */
bool schedule_reserve(struct schedule *schedule, size_t count);
void schedule_add(struct schedule *schedule, struct deadline *deadline);
/* Does nothing if the deadline is not scheduled. */
void schedule_remove(struct schedule *schedule, struct deadline *deadline);
/* Returns the earliest deadline if it is due, and otherwise NULL. */
struct deadline *schedule_due(const struct schedule *schedule);
/* Sets the timerfd to the earliest deadline. That also resets it if the clock was set back after it had expired. */
void schedule_arm(const struct schedule *schedule);

#endif
