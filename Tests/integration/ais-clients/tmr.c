/* Tests libSaTmr. It needs no daemon. */
#include "check.h"

#include <poll.h>
#include <pthread.h>
#include <saTmr.h>
#include <stdint.h>

#define MILLISECOND SA_TIME_ONE_MILLISECOND

static SaTmrHandleT handle;
static SaSelectionObjectT selection;
static struct {
    int calls;
    SaTmrTimerIdT id;
    uintptr_t data;
    SaUint64T count;
    bool is_out_of_order;
} seen;

static void expired(SaTmrTimerIdT id, const void *data, SaUint64T count) {
    if (seen.calls++ > 0 && (uintptr_t)data < seen.data) seen.is_out_of_order = true;
    seen.id = id;
    seen.data = (uintptr_t)data;
    seen.count = count;
}

static SaTmrHandleT initialize(SaTmrTimerExpiredCallbackT callback) {
    SaTmrHandleT result = 0;
    EXPECT(SA_AIS_OK, saTmrInitialize(&result, &(SaTmrCallbacksT){callback}, &(SaVersionT){'A', 1, 1}));
    return result;
}

static SaTmrTimerIdT start(SaTmrTimeTypeT type, SaTimeT first, SaTimeT period, uintptr_t data) {
    SaTmrTimerIdT id = 0;
    SaTmrTimerAttributesT attributes = {type, first, period};
    EXPECT(SA_AIS_OK, saTmrTimerStart(handle, &attributes, (void *)data, &id, &(SaTimeT){0}));
    return id;
}

static SaTimeT now(void) {
    SaTimeT time = 0;
    EXPECT(SA_AIS_OK, saTmrTimeGet(handle, &time));
    return time;
}

static SaTimeT remaining(SaTmrTimerIdT id) {
    SaTimeT time = -1;
    EXPECT(SA_AIS_OK, saTmrTimerRemainingTimeGet(handle, id, &time));
    return time;
}

static SaAisErrorT cancel(SaTmrTimerIdT id) { return saTmrTimerCancel(handle, id, &(void *){NULL}); }

static bool is_readable(int milliseconds) {
    return poll(&(struct pollfd){(int)selection, POLLIN, 0}, 1, milliseconds) > 0;
}

/* Dispatches what is pending, and returns the number of callbacks. */
static int dispatch(void) {
    seen.calls = 0;
    seen.is_out_of_order = false;
    EXPECT(SA_AIS_OK, saTmrDispatch(handle, SA_DISPATCH_ALL));
    return seen.calls;
}

static void test_arguments(void) {
    SaVersionT version = {'B', 1, 1};
    SaTmrHandleT other;
    EXPECT(SA_AIS_ERR_VERSION, saTmrInitialize(&other, NULL, &version));
    CHECK(version.releaseCode == 'A' && version.majorVersion == 1 && version.minorVersion == 1);
    EXPECT(SA_AIS_OK, saTmrInitialize(&other, NULL, &version));

    SaTmrTimerIdT id;
    SaTimeT time;
    SaTmrTimerAttributesT valid = {SA_TIME_DURATION, 1, 0};
    SaTmrTimerAttributesT invalid[] = {{0, 1, 0}, {SA_TIME_DURATION, -1, 0}, {SA_TIME_ABSOLUTE, 1, -1}};
    for (int index = 0; index < 3; index++) {
        EXPECT(SA_AIS_ERR_INVALID_PARAM, saTmrTimerStart(handle, &invalid[index], NULL, &id, &time));
    }
    EXPECT(SA_AIS_ERR_INIT, saTmrTimerStart(other, &valid, NULL, &id, &time));
    id = start(SA_TIME_DURATION, SA_TIME_END, 0, 0);
    EXPECT(SA_AIS_ERR_NOT_EXIST, saTmrTimerRemainingTimeGet(other, id, &time));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saTmrPeriodicTimerSkip(handle, id));
    EXPECT(0, dispatch());
    EXPECT(SA_AIS_OK, cancel(id));
    EXPECT(SA_AIS_OK, saTmrClockTickGet(other, &time));
    CHECK(time > 0);
    EXPECT(SA_AIS_OK, saTmrFinalize(other));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saTmrTimeGet(other, &time));
}

static void test_single_expiration(void) {
    for (SaTmrTimeTypeT type = SA_TIME_ABSOLUTE; type <= SA_TIME_DURATION; type++) {
        SaTimeT due = now() + 20 * MILLISECOND;
        SaTmrTimerIdT id = start(type, type == SA_TIME_ABSOLUTE ? due : 20 * MILLISECOND, 0, 7);
        CHECK(is_readable(20000) && now() >= due);
        EXPECT(0, remaining(id));
        EXPECT(1, dispatch());
        CHECK(seen.id == id && seen.data == 7 && seen.count == 1 && !is_readable(0));
        EXPECT(SA_AIS_ERR_NOT_EXIST, cancel(id));
    }
}

static void test_pending_callbacks_are_discarded(void) {
    SaTmrTimerIdT id = start(SA_TIME_ABSOLUTE, 0, 0, 8);
    CHECK(is_readable(20000));
    SaTmrTimerAttributesT later = {SA_TIME_DURATION, SA_TIME_ONE_HOUR, SA_TIME_ONE_DAY}, stored;
    EXPECT(SA_AIS_OK, saTmrTimerReschedule(handle, id, &later, &(SaTimeT){0}));
    CHECK(!is_readable(0) && dispatch() == 0 && remaining(id) > 0 && remaining(id) <= SA_TIME_ONE_HOUR);
    EXPECT(SA_AIS_OK, saTmrTimerAttributesGet(handle, id, &stored));
    CHECK(stored.type == SA_TIME_DURATION && stored.timerPeriodDuration == SA_TIME_ONE_DAY);

    SaTmrTimerAttributesT at_once = {SA_TIME_DURATION, 0, 0};
    EXPECT(SA_AIS_OK, saTmrTimerReschedule(handle, id, &at_once, &(SaTimeT){0}));
    CHECK(is_readable(20000));
    void *data = NULL;
    EXPECT(SA_AIS_OK, saTmrTimerCancel(handle, id, &data));
    CHECK(data == (void *)8 && !is_readable(0) && dispatch() == 0);
}

static void test_periods(void) {
    SaTmrTimerIdT id = start(SA_TIME_ABSOLUTE, now() - 150 * SA_TIME_ONE_MINUTE, SA_TIME_ONE_HOUR, 0);
    CHECK(dispatch() == 1 && seen.count == 3 && remaining(id) <= 30 * SA_TIME_ONE_MINUTE);
    EXPECT(SA_AIS_OK, saTmrPeriodicTimerSkip(handle, id));
    CHECK(remaining(id) > SA_TIME_ONE_HOUR);

    SaTmrTimerAttributesT fast = {SA_TIME_DURATION, 0, 1};
    EXPECT(SA_AIS_OK, saTmrTimerReschedule(handle, id, &fast, &(SaTimeT){0}));
    for (SaUint64T round = 0, previous = 0; round < 3; round++, previous = seen.count) {
        CHECK(is_readable(20000) && dispatch() == 1 && seen.count > previous);
    }
    EXPECT(SA_AIS_OK, cancel(id));

    id = start(SA_TIME_DURATION, 0, SA_TIME_END, 0);
    CHECK(dispatch() == 1 && saTmrPeriodicTimerSkip(handle, id) == SA_AIS_OK && dispatch() == 0);
    EXPECT(SA_AIS_OK, cancel(id));
}

/* Without a selection object, nothing expires before the dispatch call, so the order of the callbacks is certain. */
static void test_order(void) {
    enum { COUNT = 6000 };
    static SaTmrTimerIdT ids[COUNT];
    handle = initialize(expired);
    for (uintptr_t index = 0; index < COUNT; index++) {
        uintptr_t time = index * 7919 % COUNT;
        ids[index] = start(SA_TIME_ABSOLUTE, (SaTimeT)time, 0, time);
    }
    for (int index = 0; index < COUNT; index += 4) EXPECT(SA_AIS_OK, cancel(ids[index]));
    EXPECT(COUNT / 4 * 3, dispatch());
    CHECK(!seen.is_out_of_order);
    EXPECT(SA_AIS_OK, saTmrFinalize(handle));
}

static void finalize_on_third(SaTmrTimerIdT id, const void *data, SaUint64T count) {
    expired(id, data, count);
    if (seen.calls == 3) EXPECT(SA_AIS_OK, saTmrFinalize(handle));
}

static void *dispatch_until_finalized(void *unused) {
    EXPECT(SA_AIS_OK, saTmrDispatch(handle, SA_DISPATCH_BLOCKING));
    return unused;
}

static void test_blocking_dispatch(void) {
    handle = initialize(finalize_on_third);
    seen.calls = 0;
    pthread_t thread;
    pthread_create(&thread, NULL, dispatch_until_finalized, NULL);
    start(SA_TIME_DURATION, SA_TIME_ONE_HOUR, 0, 0);
    start(SA_TIME_DURATION, MILLISECOND, MILLISECOND, 0);
    pthread_join(thread, NULL);
    EXPECT(3, seen.calls);
}

int main(void) {
    handle = initialize(expired);
    EXPECT(SA_AIS_OK, saTmrSelectionObjectGet(handle, &selection));
    test_arguments();
    test_single_expiration();
    test_pending_callbacks_are_discarded();
    test_periods();
    EXPECT(SA_AIS_OK, saTmrFinalize(handle));
    test_order();
    test_blocking_dispatch();
    return check_summary();
}
