/*
 * libSaTmr. A timer is either in its clock's schedule or has one callback in the queue. A periodic timer returns to the
 * schedule only when that callback is dispatched, so a slow application never builds up a backlog.
 */
#include "locking.h"
#include "schedule.h"

#include <saTmr.h>
#include <sys/epoll.h>

enum { TIMER_LIMIT = 100000 }; /* per session */

struct tmr_session {
    struct ais_session base;
    SaTmrTimerExpiredCallbackT callback;
    bool has_schedules;
    /* Protects the rest, and the session's timers. Releasing the last reference to a timer takes it too. */
    pthread_mutex_t lock;
    struct schedule monotonic, realtime;
    size_t timer_count;
};

struct timer {
    struct ais_object object;
    const void *data;
    SaTmrTimerAttributesT attributes;
    struct schedule *schedule; /* NULL unless the timer is running */
    struct deadline deadline;  /* the first expiration that has been neither reported nor skipped */
    SaUint64T expiration_count;
};

static struct tmr_session *session_of(const struct timer *timer) { return (struct tmr_session *)timer->object.parent; }

static bool has_callback_queued(const struct timer *timer) { return timer->schedule && timer->deadline.position == 0; }

static bool is_callback_of(struct ais_message *message, void *timer) {
    return ais_get64(message) == ((struct timer *)timer)->object.handle;
}

/* Takes a running timer out of the schedule or the callback queue. */
static void suspend(struct timer *timer) {
    if (has_callback_queued(timer)) ais_discard_callbacks(&session_of(timer)->base, is_callback_of, timer);
    schedule_remove(timer->schedule, &timer->deadline);
}

static void stop(struct timer *timer) {
    if (!timer->schedule) return;
    schedule_remove(timer->schedule, &timer->deadline);
    timer->schedule = NULL;
    session_of(timer)->timer_count--;
}

/* Counts expirations of a suspended periodic timer, and schedules the next one. */
static void advance(struct timer *timer, SaTimeT count) {
    SaTimeT period = timer->attributes.timerPeriodDuration;
    timer->expiration_count += (SaUint64T)count;
    timer->deadline.time = ais_time_after(timer->deadline.time + (count - 1) * period, period);
    schedule_add(timer->schedule, &timer->deadline);
}

static void destroy_timer(struct ais_object *object) {
    AIS_LOCK(&session_of((struct timer *)object)->lock);
    stop((struct timer *)object);
}

static const struct ais_class timer_class = {sizeof(struct timer), destroy_timer};

static void queue_callbacks(struct ais_session *session, struct schedule *schedule) {
    for (struct deadline *deadline; (deadline = schedule_due(schedule));) {
        struct timer *timer = (struct timer *)((char *)deadline - offsetof(struct timer, deadline));
        struct ais_writer body = {0};
        ais_put64(&body, timer->object.handle);
        /* After a failure the timer stays due, so this is tried again. */
        if (ais_queue_callback(session, 0, &body) != SA_AIS_OK) return;
        schedule_remove(schedule, deadline);
    }
    schedule_arm(schedule);
}

static void receive(struct ais_session *base, int descriptor __attribute__((unused))) {
    struct tmr_session *session = (struct tmr_session *)base;
    AIS_LOCK(&session->lock);
    queue_callbacks(base, &session->monotonic);
    queue_callbacks(base, &session->realtime);
}

/* Returns the expiration count to report, or 0 if another thread has just canceled or rescheduled the timer. */
static SaUint64T take_expirations(struct timer *timer) {
    AIS_LOCK(&session_of(timer)->lock);
    if (!has_callback_queued(timer)) return 0;
    SaTimeT period = timer->attributes.timerPeriodDuration;
    if (period == 0) {
        stop(timer);
        ais_object_remove(timer);
        return 1;
    }
    SaTimeT delay = ais_clock(timer->schedule->clock) - timer->deadline.time;
    advance(timer, 1 + (delay > 0 ? delay / period : 0));
    return timer->expiration_count;
}

static bool dispatch(struct ais_session *session, struct ais_message *message) {
    AIS_SCOPED struct timer *timer = ais_object_get(&timer_class, ais_get64(message));
    SaUint64T count = timer ? take_expirations(timer) : 0;
    if (count > 0) ((struct tmr_session *)session)->callback(timer->object.handle, timer->data, count);
    return count > 0;
}

static void destroy_session(struct ais_object *object) {
    struct tmr_session *session = (struct tmr_session *)object;
    if (!session->has_schedules) return;
    schedule_close(&session->monotonic);
    schedule_close(&session->realtime);
    pthread_mutex_destroy(&session->lock);
}

static const struct ais_library library = {
    .class = {sizeof(struct tmr_session), destroy_session},
    .dispatch = dispatch,
    .receive = receive,
};

AIS_EXPORT SaAisErrorT saTmrInitialize(SaTmrHandleT *handle, const SaTmrCallbacksT *callbacks, SaVersionT *version) {
    if (!handle || !version) return SA_AIS_ERR_INVALID_PARAM;
    bool is_supported = version->releaseCode == 'A' && version->majorVersion <= 1;
    *version = (SaVersionT){'A', 1, 1};
    if (!is_supported) return SA_AIS_ERR_VERSION;
    int epoll = epoll_create1(EPOLL_CLOEXEC);
    if (epoll < 0) return SA_AIS_ERR_NO_RESOURCES;
    AIS_SCOPED struct ais_session *base = NULL;
    SaAisErrorT result = ais_initialize_local(&library, epoll, &base);
    if (result != SA_AIS_OK) return result;
    struct tmr_session *session = (struct tmr_session *)base;
    session->callback = callbacks ? callbacks->saTmrTimerExpiredCallback : NULL;
    session->has_schedules = true;
    pthread_mutex_init(&session->lock, NULL);
    bool has_monotonic = schedule_open(&session->monotonic, CLOCK_MONOTONIC, epoll);
    if (!schedule_open(&session->realtime, CLOCK_REALTIME, epoll) || !has_monotonic) {
        ais_object_remove(session);
        return SA_AIS_ERR_NO_RESOURCES;
    }
    *handle = base->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrSelectionObjectGet(SaTmrHandleT handle, SaSelectionObjectT *object) {
    return ais_selection_object(&library, handle, object);
}

AIS_EXPORT SaAisErrorT saTmrDispatch(SaTmrHandleT handle, SaDispatchFlagsT flags) {
    return ais_dispatch(&library, handle, flags);
}

AIS_EXPORT SaAisErrorT saTmrFinalize(SaTmrHandleT handle) { return ais_finalize(&library, handle); }

static bool are_valid(const SaTmrTimerAttributesT *attributes) {
    return attributes && (attributes->type == SA_TIME_ABSOLUTE || attributes->type == SA_TIME_DURATION) &&
           attributes->initialExpirationTime >= 0 && attributes->timerPeriodDuration >= 0;
}

/* Schedules a new or suspended timer, and returns the time on the system clock. */
static SaTimeT start(struct timer *timer, const SaTmrTimerAttributesT *attributes) {
    SaTimeT call_time = ais_clock(CLOCK_REALTIME), time = attributes->initialExpirationTime;
    bool is_absolute = attributes->type == SA_TIME_ABSOLUTE;
    timer->attributes = *attributes;
    timer->expiration_count = 0;
    timer->schedule = is_absolute ? &session_of(timer)->realtime : &session_of(timer)->monotonic;
    timer->deadline.time = is_absolute ? time : ais_deadline(time);
    schedule_add(timer->schedule, &timer->deadline);
    return call_time;
}

AIS_EXPORT SaAisErrorT saTmrTimerStart(SaTmrHandleT handle, const SaTmrTimerAttributesT *attributes, const void *data,
                                       SaTmrTimerIdT *id, SaTimeT *call_time) {
    if (!are_valid(attributes) || !id || !call_time) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct tmr_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!session->callback) return SA_AIS_ERR_INIT;
    AIS_SCOPED struct timer *timer = NULL;
    AIS_LOCK(&session->lock);
    size_t count = session->timer_count + 1;
    if (count > TIMER_LIMIT) return SA_AIS_ERR_NO_RESOURCES;
    /* Rescheduling can move the timer to the other clock. */
    if (!schedule_reserve(&session->monotonic, count) || !schedule_reserve(&session->realtime, count)) {
        return SA_AIS_ERR_NO_MEMORY;
    }
    timer = ais_object_create(&timer_class, &session->base.object);
    if (!timer) return SA_AIS_ERR_NO_MEMORY;
    session->timer_count = count;
    timer->data = data;
    *id = timer->object.handle;
    *call_time = start(timer, attributes);
    return SA_AIS_OK;
}

/* A reference to a timer whose session is locked. */
#define LOCKED __attribute__((cleanup(unlock_timer)))

static void unlock_timer(struct timer **timer) {
    if (*timer) pthread_mutex_unlock(&session_of(*timer)->lock);
    ais_object_put(*timer);
}

/* Finds a running timer. `locked` must be a LOCKED variable that is NULL. */
static SaAisErrorT lock_timer(SaTmrHandleT handle, SaTmrTimerIdT id, struct timer **locked) {
    AIS_SCOPED struct tmr_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    struct timer *timer = *locked = ais_object_get(&timer_class, id);
    if (!timer) return SA_AIS_ERR_NOT_EXIST;
    pthread_mutex_lock(&session_of(timer)->lock);
    return session_of(timer) == session && timer->schedule ? SA_AIS_OK : SA_AIS_ERR_NOT_EXIST;
}

AIS_EXPORT SaAisErrorT saTmrTimerReschedule(SaTmrHandleT handle, SaTmrTimerIdT id,
                                            const SaTmrTimerAttributesT *attributes, SaTimeT *call_time) {
    if (!are_valid(attributes) || !call_time) return SA_AIS_ERR_INVALID_PARAM;
    LOCKED struct timer *timer = NULL;
    SaAisErrorT result = lock_timer(handle, id, &timer);
    if (result != SA_AIS_OK) return result;
    suspend(timer);
    *call_time = start(timer, attributes);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrTimerCancel(SaTmrHandleT handle, SaTmrTimerIdT id, void **data) {
    if (!data) return SA_AIS_ERR_INVALID_PARAM;
    LOCKED struct timer *timer = NULL;
    SaAisErrorT result = lock_timer(handle, id, &timer);
    if (result != SA_AIS_OK) return result;
    suspend(timer);
    stop(timer);
    ais_object_remove(timer);
    *data = (void *)timer->data;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrPeriodicTimerSkip(SaTmrHandleT handle, SaTmrTimerIdT id) {
    LOCKED struct timer *timer = NULL;
    SaAisErrorT result = lock_timer(handle, id, &timer);
    if (result != SA_AIS_OK) return result;
    if (timer->attributes.timerPeriodDuration == 0) return SA_AIS_ERR_NOT_EXIST;
    suspend(timer);
    advance(timer, 1);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrTimerRemainingTimeGet(SaTmrHandleT handle, SaTmrTimerIdT id, SaTimeT *remaining) {
    if (!remaining) return SA_AIS_ERR_INVALID_PARAM;
    LOCKED struct timer *timer = NULL;
    SaAisErrorT result = lock_timer(handle, id, &timer);
    if (result != SA_AIS_OK) return result;
    SaTimeT now = ais_clock(timer->schedule->clock);
    *remaining = timer->deadline.time > now ? timer->deadline.time - now : 0;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrTimerAttributesGet(SaTmrHandleT handle, SaTmrTimerIdT id,
                                               SaTmrTimerAttributesT *attributes) {
    if (!attributes) return SA_AIS_ERR_INVALID_PARAM;
    LOCKED struct timer *timer = NULL;
    SaAisErrorT result = lock_timer(handle, id, &timer);
    if (result == SA_AIS_OK) *attributes = timer->attributes;
    return result;
}

static SaAisErrorT report_time(SaTmrHandleT handle, SaTimeT time, SaTimeT *result) {
    if (!result) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct tmr_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    *result = time;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saTmrTimeGet(SaTmrHandleT handle, SaTimeT *time) {
    return report_time(handle, ais_clock(CLOCK_REALTIME), time);
}

AIS_EXPORT SaAisErrorT saTmrClockTickGet(SaTmrHandleT handle, SaTimeT *tick) {
    struct timespec resolution;
    clock_getres(CLOCK_MONOTONIC, &resolution);
    return report_time(handle, resolution.tv_sec * SA_TIME_ONE_SECOND + resolution.tv_nsec, tick);
}
