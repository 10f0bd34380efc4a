/*
 * Helpers for locking and time. Applications often end a dispatching thread with pthread_cancel. The libraries are
 * compiled with -fexceptions, so that the cleanup functions of scoped variables also run in that case.
 */
#ifndef LOCKSTEP_AIS_LOCKING_H
#define LOCKSTEP_AIS_LOCKING_H

#include <pthread.h>
#include <saAis.h>
#include <time.h>

static inline pthread_mutex_t *ais_lock(pthread_mutex_t *mutex) {
    pthread_mutex_lock(mutex);
    return mutex;
}

static inline void ais_unlock(pthread_mutex_t **mutex) { pthread_mutex_unlock(*mutex); }

/* Holds a mutex until the end of the block. */
#define AIS_LOCK(mutex) pthread_mutex_t *held_mutex __attribute__((cleanup(ais_unlock), unused)) = ais_lock(mutex)

static inline int ais_disable_cancellation(void) {
    int state;
    pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
    return state;
}

static inline void ais_restore_cancellation(int *state) { pthread_setcancelstate(*state, state); }

/* Defers pthread_cancel until the end of the block. */
#define AIS_UNCANCELLABLE \
    int cancel_state __attribute__((cleanup(ais_restore_cancellation), unused)) = ais_disable_cancellation()

static inline SaTimeT ais_clock(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * SA_TIME_ONE_SECOND + time.tv_nsec;
}

/* Adds a duration to a time that is not negative. A negative duration counts as 0, and an overflow gives SA_TIME_END. */
static inline SaTimeT ais_time_after(SaTimeT time, SaTimeT duration) {
    if (duration <= 0) return time;
    return duration > SA_TIME_END - time ? SA_TIME_END : time + duration;
}

/* Returns the time on the monotonic clock at which a timeout ends. */
static inline SaTimeT ais_deadline(SaTimeT timeout) { return ais_time_after(ais_clock(CLOCK_MONOTONIC), timeout); }

/* Converts a time that is not negative. */
static inline struct timespec ais_timespec(SaTimeT time) {
    SaTimeT seconds = time / SA_TIME_ONE_SECOND;
    if (sizeof(time_t) < sizeof seconds && seconds > INT32_MAX) seconds = INT32_MAX;
    return (struct timespec){.tv_sec = (time_t)seconds, .tv_nsec = (long)(time % SA_TIME_ONE_SECOND)};
}

#endif
