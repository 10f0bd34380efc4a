/* Subscriptions, and the events that wait to be dispatched. */
#include "evt.h"

#include <stdlib.h>
#include <string.h>

/* The daemon does the filtering. The library records subscriptions only to know whom to tell about lost events. */
struct evt_subscription {
    struct evt_subscription *next;
    SaEvtChannelHandleT channel;
    SaEvtSubscriptionIdT id;
};

/* Protects the subscription lists of all sessions. It is never held while waiting for the daemon. */
static pthread_mutex_t list_mutex = PTHREAD_MUTEX_INITIALIZER;

/* Selects one subscription of a channel handle, or all of them. */
struct selection {
    SaEvtChannelHandleT channel;
    bool is_all;
    SaEvtSubscriptionIdT id;
};

/* The start of an EVT_DELIVER callback. The event follows it. */
struct recipient {
    SaEvtChannelHandleT channel;
    uint32_t count;  /* of the matching subscriptions */
    size_t position; /* of their IDs in the message */
};

static struct recipient get_recipient(struct ais_message *message) {
    struct recipient recipient;

    recipient.channel = ais_get64(message);
    recipient.count = ais_get32(message);
    recipient.position = message->position;
    for (uint32_t i = 0; i < recipient.count && !message->is_truncated; i++) ais_get32(message);
    return recipient;
}

static SaEvtSubscriptionIdT get_id(struct ais_message *message, const struct recipient *recipient, uint32_t index) {
    message->position = recipient->position + index * sizeof(uint32_t);
    return ais_get32(message);
}

/* The subscription list. */

static SaAisErrorT record(struct evt_session *session, SaEvtChannelHandleT channel, SaEvtSubscriptionIdT id) {
    SaAisErrorT error = SA_AIS_OK;

    pthread_mutex_lock(&list_mutex);
    struct evt_subscription **link = &session->subscriptions;
    while (*link && ((*link)->channel != channel || (*link)->id != id)) link = &(*link)->next;
    if (*link) {
        error = SA_AIS_ERR_EXIST;
    } else if ((*link = malloc(sizeof **link))) {
        **link = (struct evt_subscription){NULL, channel, id};
    } else {
        error = SA_AIS_ERR_NO_MEMORY;
    }
    pthread_mutex_unlock(&list_mutex);
    return error;
}

/*
 * Removes the selected subscriptions from a waiting event, and returns whether it has none left. An ID is removed by
 * overwriting it with the oldest remaining one, so that the message keeps its size.
 */
static bool withdraw(struct ais_message *message, void *argument) {
    const struct selection *selection = argument;

    if (message->kind != AIS_CALLBACK) return false;
    struct recipient recipient = get_recipient(message);
    if (recipient.channel != selection->channel) return false;
    uint32_t oldest = 0;
    while (oldest < recipient.count && get_id(message, &recipient, oldest) == selection->id) oldest++;
    if (selection->is_all || oldest == recipient.count) return true;

    uint8_t *ids = message->body + recipient.position;
    for (uint32_t i = 0; i < recipient.count; i++) {
        if (get_id(message, &recipient, i) == selection->id) {
            memcpy(ids + i * sizeof(uint32_t), ids + oldest * sizeof(uint32_t), sizeof(uint32_t));
        }
    }
    return false;
}

static void forget(struct evt_session *session, struct selection selection) {
    pthread_mutex_lock(&list_mutex);
    for (struct evt_subscription **link = &session->subscriptions; *link;) {
        struct evt_subscription *subscription = *link;
        if (subscription->channel == selection.channel && (selection.is_all || subscription->id == selection.id)) {
            *link = subscription->next;
            free(subscription);
        } else {
            link = &subscription->next;
        }
    }
    pthread_mutex_unlock(&list_mutex);
    ais_discard_callbacks(&session->base, withdraw, &selection);
}

void evt_end_subscriptions(struct evt_channel *channel) {
    forget(evt_session_of(channel), (struct selection){.channel = channel->object.handle, .is_all = true});
}

void evt_free_subscriptions(struct evt_session *session) {
    while (session->subscriptions) {
        struct evt_subscription *first = session->subscriptions;
        session->subscriptions = first->next;
        free(first);
    }
}

/* Subscribing. */

static SaAisErrorT check_filters(const SaEvtEventFilterArrayT *array) {
    if (array->filtersNumber > EVT_PATTERN_LIMIT) return SA_AIS_ERR_TOO_BIG;
    if (array->filtersNumber && !array->filters) return SA_AIS_ERR_INVALID_PARAM;

    SaAisErrorT error = SA_AIS_OK;
    for (size_t i = 0; i < array->filtersNumber && error == SA_AIS_OK; i++) {
        if (array->filters[i].filterType != SA_EVT_PASS_ALL_FILTER) {
            error = evt_check_pattern(&array->filters[i].filter);
        }
    }
    return error;
}

/* Returns the start of a subscribe request, which is also a complete unsubscribe request. */
static struct ais_writer identify(SaEvtChannelHandleT channel, SaEvtSubscriptionIdT id) {
    struct ais_writer body = {0};

    ais_put64(&body, channel);
    ais_put32(&body, id);
    return body;
}

AIS_EXPORT SaAisErrorT saEvtEventSubscribe(SaEvtChannelHandleT channelHandle, const SaEvtEventFilterArrayT *filters,
                                           SaEvtSubscriptionIdT subscriptionId) {
    if (!filters) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, channelHandle);
    if (!channel) return SA_AIS_ERR_BAD_HANDLE;
    struct evt_session *session = evt_session_of(channel);
    if (!session->callbacks.saEvtEventDeliverCallback) return SA_AIS_ERR_INIT;
    SaAisErrorT error = check_filters(filters);
    /* Retained events arrive before the reply, and can already overflow the queue. */
    if (error == SA_AIS_OK) error = record(session, channelHandle, subscriptionId);
    if (error != SA_AIS_OK) return error;

    struct ais_writer body = identify(channelHandle, subscriptionId);
    ais_put8(&body, EVT_FOLLOWS_OPENAIS);
    ais_put32(&body, (uint32_t)filters->filtersNumber);
    for (size_t i = 0; i < filters->filtersNumber; i++) {
        const SaEvtEventFilterT *filter = &filters->filters[i];
        ais_put32(&body, filter->filterType);
        /* A pass-all filter has no pattern, and applications may leave that member uninitialized. */
        if (filter->filterType == SA_EVT_PASS_ALL_FILTER) {
            ais_put_bytes(&body, "", 0);
        } else {
            ais_put_bytes(&body, filter->filter.pattern, filter->filter.patternSize);
        }
    }
    error = ais_call(&session->base, EVT_SUBSCRIBE, &body, AIS_DEFAULT_TIMEOUT, NULL);
    if (error == SA_AIS_ERR_TIMEOUT) {
        struct ais_writer undo = identify(channelHandle, subscriptionId);
        ais_post(&session->base, EVT_UNSUBSCRIBE, &undo);
    }
    if (error != SA_AIS_OK) forget(session, (struct selection){.channel = channelHandle, .id = subscriptionId});
    return error;
}

AIS_EXPORT SaAisErrorT saEvtEventUnsubscribe(SaEvtChannelHandleT channelHandle, SaEvtSubscriptionIdT subscriptionId) {
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, channelHandle);
    if (!channel) return SA_AIS_ERR_BAD_HANDLE;

    struct ais_writer body = identify(channelHandle, subscriptionId);
    SaAisErrorT error = ais_call(&evt_session_of(channel)->base, EVT_UNSUBSCRIBE, &body, AIS_DEFAULT_TIMEOUT, NULL);
    /* A request that timed out still takes effect when the cluster recovers. */
    if (error == SA_AIS_OK || error == SA_AIS_ERR_TIMEOUT) {
        forget(evt_session_of(channel), (struct selection){.channel = channelHandle, .id = subscriptionId});
    }
    return error;
}

/* Delivery. */

bool evt_admit(struct ais_session *session, struct ais_message *message) {
    (void)session;
    if (message->kind != AIS_CALLBACK) return true;

    struct recipient recipient = get_recipient(message);
    struct evt_fields fields;
    if (message->code != EVT_DELIVER || !recipient.count || !evt_get_event(message, &fields)) return false;
    /* Rank 0 puts the results of opens and the news of a loss ahead of the backlog. */
    message->rank = fields.id == SA_EVT_EVENTID_LOST ? 0 : 1u + fields.priority;
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, recipient.channel);
    return channel != NULL;
}

bool evt_dispatch_event(struct evt_session *session, struct ais_message *message) {
    struct evt_fields fields;

    message->position = 0;
    struct recipient recipient = get_recipient(message);
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, recipient.channel);
    if (!channel || !evt_get_event(message, &fields)) return false;
    SaEvtEventHandleT event = evt_create_delivered(channel, &fields);
    if (!event) {
        if (fields.id != SA_EVT_EVENTID_LOST) evt_report_loss(session);
        return false;
    }
    session->callbacks.saEvtEventDeliverCallback(get_id(message, &recipient, 0), event, fields.data.size);
    return true;
}

/* Queues a lost event for a channel handle, unless an older subscription of that handle has done so. */
static void queue_lost_event(struct evt_session *session, const struct evt_subscription *oldest,
                             const struct evt_fields *lost) {
    const struct evt_subscription *next;
    uint32_t count = 0;

    for (next = session->subscriptions; next != oldest; next = next->next) {
        if (next->channel == oldest->channel) return;
    }
    for (next = oldest; next; next = next->next) count += next->channel == oldest->channel;

    struct ais_writer body = {0};
    ais_put64(&body, oldest->channel);
    ais_put32(&body, count);
    for (next = oldest; next; next = next->next) {
        if (next->channel == oldest->channel) ais_put32(&body, next->id);
    }
    evt_put_event(&body, lost);
    ais_queue_callback(&session->base, EVT_DELIVER, &body);
}

/* The backlog is shared by the whole session, so the discarded events could have been for any of its channels. */
void evt_report_loss(struct evt_session *session) {
    struct evt_fields lost = {
        .id = SA_EVT_EVENTID_LOST,
        .publish_time = ais_clock(CLOCK_REALTIME),
        .priority = SA_EVT_HIGHEST_PRIORITY,
        .pattern_count = 1,
        .patterns = {{(const uint8_t *)SA_EVT_LOST_EVENT, sizeof SA_EVT_LOST_EVENT}},
    };

    AIS_LOCK(&list_mutex);
    for (const struct evt_subscription *next = session->subscriptions; next; next = next->next) {
        queue_lost_event(session, next, &lost);
    }
}
