/* Tests libSaEvt against a running cluster. If there is a second node, the events are published there. */
#include "check.h"

#include <poll.h>
#include <saEvt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ALL_FLAGS (SA_EVT_CHANNEL_PUBLISHER | SA_EVT_CHANNEL_SUBSCRIBER | SA_EVT_CHANNEL_CREATE)
#define OK(call) EXPECT(SA_AIS_OK, call)
#define PATTERN(text) {0, sizeof text - 1, (SaUint8T *)text}

static SaEvtHandleT session, peer;
static SaEvtChannelHandleT subscriber, publisher;
static SaNameT name;
static const SaEvtEventFilterArrayT everything = {0, NULL};
static char data[SA_EVT_DATA_MAX_LEN + 1] = "data";

/* The arguments of the last callbacks. */
static struct {
    SaEvtSubscriptionIdT subscription;
    SaEvtEventHandleT event;
    SaSizeT size;
    SaInvocationT invocation;
    SaEvtChannelHandleT channel;
    SaAisErrorT error;
} last;

static void opened(SaInvocationT invocation, SaEvtChannelHandleT channel, SaAisErrorT error) {
    last.invocation = invocation;
    last.channel = channel;
    last.error = error;
}

static void delivered(SaEvtSubscriptionIdT subscription, SaEvtEventHandleT event, SaSizeT size) {
    last.subscription = subscription;
    last.event = event;
    last.size = size;
}

static SaEvtHandleT initialize(void) {
    static const SaEvtCallbacksT callbacks = {opened, delivered};
    SaVersionT version = {'B', 3, 0};
    SaEvtHandleT handle = 0;

    OK(saEvtInitialize(&handle, &callbacks, &version));
    return handle;
}

static void wait_and_dispatch(void) {
    SaSelectionObjectT object = 0;

    OK(saEvtSelectionObjectGet(session, &object));
    CHECK(poll(&(struct pollfd){(int)object, POLLIN, 0}, 1, 30000) == 1);
    OK(saEvtDispatch(session, SA_DISPATCH_ONE));
}

/* Replaces the channel with an empty one. */
static void reopen(void) {
    if (subscriber) {
        OK(saEvtChannelClose(subscriber));
        OK(saEvtChannelClose(publisher));
        OK(saEvtChannelUnlink(session, &name));
    }
    OK(saEvtChannelOpen(session, &name, ALL_FLAGS, 0, &subscriber));
    OK(saEvtChannelOpen(peer, &name, SA_EVT_CHANNEL_PUBLISHER, SA_TIME_END, &publisher));
}

static SaEvtEventIdT publish(const char *text, SaEvtEventPriorityT priority, SaTimeT retention, size_t size) {
    SaEvtEventPatternT pattern = {0, strlen(text), (SaUint8T *)text};
    SaEvtEventHandleT event = 0;
    SaEvtEventIdT id = 0;

    OK(saEvtEventAllocate(publisher, &event));
    OK(saEvtEventAttributesSet(event, &(SaEvtEventPatternArrayT){0, 1, &pattern}, priority, retention, &name));
    OK(saEvtEventPublish(event, data, size, &id));
    OK(saEvtEventFree(event));
    return id;
}

static void subscribe(SaEvtSubscriptionIdT id, SaEvtEventFilterTypeT type, const char *text) {
    SaEvtEventFilterT filter = {type, {0, strlen(text), (SaUint8T *)text}};

    OK(saEvtEventSubscribe(subscriber, &(SaEvtEventFilterArrayT){1, &filter}, id));
}

/* Requests are ordered across the cluster, so all earlier events have arrived when this one is answered. */
static void synchronize(void) {
    EXPECT(SA_AIS_ERR_NOT_EXIST, saEvtEventUnsubscribe(subscriber, 999));
}

/* Dispatches one waiting event and returns its ID, or SA_EVT_EVENTID_NONE. */
static SaEvtEventIdT take(void) {
    SaEvtEventPatternArrayT patterns = {0};
    SaEvtEventIdT id = SA_EVT_EVENTID_NONE;

    if (last.event) saEvtEventFree(last.event);
    last.event = 0;
    OK(saEvtDispatch(session, SA_DISPATCH_ONE));
    if (last.event) {
        OK(saEvtEventAttributesGet(last.event, &patterns, NULL, NULL, NULL, NULL, &id));
        CHECK(id != SA_EVT_EVENTID_LOST || !strcmp((char *)patterns.patterns[0].pattern, SA_EVT_LOST_EVENT));
        OK(saEvtEventPatternFree(last.event, patterns.patterns));
    }
    return id;
}

static SaEvtEventIdT receive(void) {
    synchronize();
    return take();
}

static void test_versions(void) {
    SaVersionT version = {'B', 2, 1};
    SaEvtHandleT handle;
    SaEvtChannelHandleT channel;
    SaLimitValueT limit;

    EXPECT(SA_AIS_ERR_VERSION, saEvtInitialize(&handle, NULL, &version));
    CHECK(version.releaseCode == 'B' && version.majorVersion == 3 && version.minorVersion == 1);
    version.majorVersion = 1;
    OK(saEvtInitialize(&handle, NULL, &version));
    EXPECT(SA_AIS_ERR_VERSION, saEvtLimitGet(handle, SA_EVT_MAX_EVT_SIZE_ID, &limit));
    EXPECT(SA_AIS_ERR_INIT, saEvtChannelOpenAsync(handle, 1, &name, ALL_FLAGS));
    OK(saEvtChannelOpen(handle, &name, ALL_FLAGS, SA_TIME_END, &channel));
    EXPECT(SA_AIS_ERR_INIT, saEvtEventSubscribe(channel, &everything, 1));
    OK(saEvtFinalize(handle));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saEvtChannelClose(channel));
}

/* The previous test has left a channel without users. */
static void test_opening(void) {
    OK(saEvtChannelOpenAsync(session, 7, &name, SA_EVT_CHANNEL_SUBSCRIBER));
    wait_and_dispatch();
    CHECK(last.invocation == 7 && last.error == SA_AIS_OK);
    EXPECT(SA_AIS_ERR_ACCESS, saEvtEventAllocate(last.channel, &last.event));
    OK(saEvtChannelUnlink(session, &name));
    OK(saEvtChannelClose(last.channel));
    OK(saEvtChannelOpenAsync(session, 8, &name, SA_EVT_CHANNEL_SUBSCRIBER));
    wait_and_dispatch();
    CHECK(last.invocation == 8 && last.error == SA_AIS_ERR_NOT_EXIST);
    EXPECT(SA_AIS_ERR_BAD_FLAGS, saEvtChannelOpenAsync(session, 9, &name, 0));
}

static void test_attributes(void) {
    char text[8] = "";
    SaEvtEventPatternT pattern = {2, 0, (SaUint8T *)text};
    SaEvtEventPatternArrayT patterns = {1, 0, &pattern};
    SaEvtEventPriorityT priority;
    SaTimeT retention, published;
    SaNameT sender;
    SaSizeT size = 3;

    subscribe(1, SA_EVT_SUFFIX_FILTER, "full");
    publish("fully", 2, 0, 4);
    SaEvtEventIdT id = publish("full", 2, 5, 4);
    CHECK(id > 1000 && receive() == id && last.size == 4);
    EXPECT(SA_AIS_ERR_NO_SPACE, saEvtEventAttributesGet(last.event, &patterns, NULL, NULL, NULL, NULL, NULL));
    pattern.allocatedSize = pattern.patternSize;
    OK(saEvtEventAttributesGet(last.event, &patterns, &priority, &retention, &sender, &published, NULL));
    CHECK(!strcmp(text, "full") && priority == 2 && retention == 5 && published > 0);
    CHECK(sender.length == name.length && !memcmp(sender.value, name.value, name.length));
    EXPECT(SA_AIS_ERR_NO_SPACE, saEvtEventDataGet(last.event, text, &size));
    OK(saEvtEventDataGet(last.event, text, &size));
    CHECK(size == 4 && !strcmp(text, "data"));
    EXPECT(SA_AIS_ERR_ACCESS, saEvtEventAttributesSet(last.event, NULL, 0, 0, NULL));
}

/* The library reports the limits, and the daemon must accept an event that reaches all of them. */
static void test_limits(void) {
    SaLimitValueT count, length, size;
    SaEvtEventHandleT event;
    SaEvtEventIdT id;

    OK(saEvtLimitGet(session, SA_EVT_MAX_NUM_PATTERNS_ID, &count));
    OK(saEvtLimitGet(session, SA_EVT_MAX_PATTERN_SIZE_ID, &length));
    OK(saEvtLimitGet(session, SA_EVT_MAX_EVT_SIZE_ID, &size));
    SaEvtEventPatternT patterns[count.uint64Value + 1];
    for (size_t i = 0; i <= count.uint64Value; i++) {
        patterns[i] = (SaEvtEventPatternT){0, length.uint64Value, (SaUint8T *)data};
    }
    SaEvtEventPatternArrayT array = {0, count.uint64Value + 1, patterns};
    OK(saEvtEventAllocate(publisher, &event));
    EXPECT(SA_AIS_ERR_TOO_BIG, saEvtEventAttributesSet(event, &array, 0, 0, NULL));
    array.patternsNumber--;
    OK(saEvtEventAttributesSet(event, &array, 0, 0, NULL));
    OK(saEvtEventPublish(event, data, size.uint64Value, &id));
    EXPECT(SA_AIS_ERR_TOO_BIG, saEvtEventPublish(event, data, size.uint64Value + 1, &id));
}

static void test_matching(void) {
    SaEvtEventFilterT two[] = {{SA_EVT_EXACT_FILTER, PATTERN("ab")}, {SA_EVT_EXACT_FILTER, PATTERN("cd")}};

    OK(saEvtEventSubscribe(subscriber, &(SaEvtEventFilterArrayT){2, two}, 9));
    subscribe(5, SA_EVT_PREFIX_FILTER, "a");
    subscribe(3, SA_EVT_EXACT_FILTER, "ab");
    EXPECT(SA_AIS_ERR_EXIST, saEvtEventSubscribe(subscriber, &everything, 3));
    SaEvtEventIdT id = publish("ab", 3, 0, 0);
    CHECK(receive() == id && last.subscription == 5);
    CHECK(receive() == SA_EVT_EVENTID_NONE);

    /* Unsubscribing discards only the waiting events that no other subscription matches. */
    publish("ax", 3, 0, 0);
    id = publish("ab", 3, 0, 0);
    OK(saEvtEventUnsubscribe(subscriber, 5));
    CHECK(receive() == id && last.subscription == 3);
    CHECK(receive() == SA_EVT_EVENTID_NONE);
}

static void test_priorities(void) {
    OK(saEvtEventSubscribe(subscriber, &everything, 1));
    SaEvtEventIdT low = publish("", 3, 0, 0), first = publish("", 1, 0, 0);
    SaEvtEventIdT high = publish("", 0, 0, 0), second = publish("", 1, 0, 0);
    CHECK(receive() == high && take() == first && take() == second && take() == low);

    /* Closing discards this event. */
    publish("", 0, 0, 0);
    synchronize();
}

static void test_retention(void) {
    publish("", 0, 1, 0);
    SaEvtEventIdT id = publish("", 3, 600 * SA_TIME_ONE_SECOND, 0);
    usleep(20000);
    for (SaEvtSubscriptionIdT subscription = 1; subscription <= 2; subscription++) {
        OK(saEvtEventSubscribe(subscriber, &everything, subscription));
        CHECK(receive() == id && last.subscription == subscription);
    }
    OK(saEvtEventRetentionTimeClear(subscriber, id));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saEvtEventRetentionTimeClear(subscriber, id));
    OK(saEvtEventSubscribe(subscriber, &everything, 3));
    CHECK(receive() == SA_EVT_EVENTID_NONE);
}

/* Each subscription delivers the retained events again, which fills the backlog without much network traffic. */
static void test_slow_subscriber(void) {
    enum { RETAINED = 16, SUBSCRIPTIONS = 40 };
    int received = 0, lost = 0;

    for (int i = 0; i < RETAINED; i++) publish("", 3, 600 * SA_TIME_ONE_SECOND, SA_EVT_DATA_MAX_LEN);
    for (SaEvtSubscriptionIdT subscription = 1; subscription <= SUBSCRIPTIONS; subscription++) {
        OK(saEvtEventSubscribe(subscriber, &everything, subscription));
    }
    CHECK(receive() == SA_EVT_EVENTID_LOST && last.subscription == 1 && last.size == 0);
    for (SaEvtEventIdT id; (id = take()) != SA_EVT_EVENTID_NONE;) id == SA_EVT_EVENTID_LOST ? lost++ : received++;
    CHECK(received >= RETAINED && received < RETAINED * SUBSCRIPTIONS && lost < SUBSCRIPTIONS);
    SaEvtEventIdT id = publish("", 3, 0, 0);
    CHECK(receive() == id);
}

int main(void) {
    void (*const tests[])(void) = {test_attributes, test_limits,    test_matching,
                                   test_priorities, test_retention, test_slow_subscriber};
    const char *peer_root = getenv("LOCKSTEP_PEER_ROOT");

    name.length = (SaUint16T)sprintf((char *)name.value, "events-%d", (int)getpid());
    session = initialize();
    if (peer_root && *peer_root) setenv("LOCKSTEP_ROOT", peer_root, 1);
    peer = initialize();

    test_versions();
    test_opening();
    for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
        reopen();
        tests[i]();
    }
    OK(saEvtChannelUnlink(session, &name));
    OK(saEvtFinalize(peer));
    OK(saEvtFinalize(session));
    return check_summary();
}
