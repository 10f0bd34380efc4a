/* The internals of libSaEvt. Sources/AIS/AISServices/Events/EventOperation.swift describes the requests and the limits. */
#ifndef LOCKSTEP_EVT_INTERNAL_H
#define LOCKSTEP_EVT_INTERNAL_H

#include "client.h"
#include "locking.h"

#include <saEvt.h>

/* Programs written for OpenAIS rely on a few behaviors that OpenSAF rejects; docs/ais/evt.md lists them. */
#ifdef LOCKSTEP_OPENAIS_ABI
#define EVT_FOLLOWS_OPENAIS true
#else
#define EVT_FOLLOWS_OPENAIS false
#endif

enum evt_operation {
    EVT_OPEN = 1,
    EVT_CLOSE,
    EVT_UNLINK,
    EVT_PUBLISH,
    EVT_SUBSCRIBE,
    EVT_UNSUBSCRIBE,
    EVT_CLEAR_RETENTION
};

enum { EVT_DELIVER = 1 };
enum { EVT_CHANNEL_LIMIT = 1024, EVT_PATTERN_LIMIT = 32, EVT_PATTERN_SIZE_LIMIT = 256 };

struct evt_session {
    struct ais_session base;
    SaEvtCallbacksT callbacks;
    struct evt_subscription *subscriptions; /* oldest first; belongs to subscriptions.c */
};

struct evt_channel {
    struct ais_object object;
    SaEvtChannelOpenFlagsT flags;
};

struct evt_bytes {
    const uint8_t *start;
    size_t size;
};

/* A decoded event. It owns none of the bytes that it points to. */
struct evt_fields {
    SaEvtEventIdT id;
    SaTimeT publish_time, retention_time;
    SaEvtEventPriorityT priority;
    struct evt_bytes publisher, data;
    size_t publisher_position; /* in the message that the event was decoded from */
    size_t pattern_count;
    struct evt_bytes patterns[EVT_PATTERN_LIMIT];
};

extern const struct ais_library evt_library;
extern const struct ais_class evt_channel_class;

static inline struct evt_session *evt_session_of(const struct evt_channel *channel) {
    return (struct evt_session *)channel->object.parent;
}

/* channels.c */

/* Completes saEvtChannelOpenAsync. */
bool evt_dispatch_open(struct evt_session *session, struct ais_message *reply);

/* events.c */

void evt_put_event(struct ais_writer *writer, const struct evt_fields *fields);
/* Decodes the event at the read position. Returns false if it is malformed. */
bool evt_get_event(struct ais_message *message, struct evt_fields *fields);
/* Checks a pattern or filter that the application supplied. */
SaAisErrorT evt_check_pattern(const SaEvtEventPatternT *pattern);
/* Returns the handle of a new copy of a delivered event, or 0 if out of memory. */
SaEvtEventHandleT evt_create_delivered(struct evt_channel *channel, const struct evt_fields *fields);

/* subscriptions.c */

/* Gives a message its place in the callback queue. */
bool evt_admit(struct ais_session *session, struct ais_message *message);
bool evt_dispatch_event(struct evt_session *session, struct ais_message *message);
/* Queues a "lost event" for each channel handle that has a subscription. */
void evt_report_loss(struct evt_session *session);
/* Forgets the subscriptions of a closed channel handle, and discards its waiting events. */
void evt_end_subscriptions(struct evt_channel *channel);
void evt_free_subscriptions(struct evt_session *session);

#endif
