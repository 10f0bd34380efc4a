/* Event objects: their attributes and data, and publishing. */
#include "evt.h"

#include <stdlib.h>
#include <string.h>

struct event {
    struct ais_object object;
    bool is_delivered;
    pthread_mutex_t mutex;       /* protects the members below */
    struct ais_message *storage; /* the encoded event, which `fields` points into */
    struct evt_fields fields;
};

static void destroy(struct ais_object *object) {
    struct event *event = (struct event *)object;

    pthread_mutex_destroy(&event->mutex);
    free(event->storage);
}

static const struct ais_class event_class = {sizeof(struct event), destroy};

static struct evt_channel *channel_of(const struct event *event) {
    return (struct evt_channel *)event->object.parent;
}

/* Encoding. */

/* Writes the fields that the publisher supplies. */
static void put_content(struct ais_writer *writer, const struct evt_fields *fields) {
    ais_put8(writer, fields->priority);
    ais_put64(writer, (uint64_t)fields->retention_time);
    ais_put_bytes(writer, fields->publisher.start, fields->publisher.size);
    ais_put32(writer, (uint32_t)fields->pattern_count);
    for (size_t i = 0; i < fields->pattern_count; i++) {
        ais_put_bytes(writer, fields->patterns[i].start, fields->patterns[i].size);
    }
    ais_put_bytes(writer, fields->data.start, fields->data.size);
}

void evt_put_event(struct ais_writer *writer, const struct evt_fields *fields) {
    ais_put64(writer, fields->id);
    ais_put64(writer, (uint64_t)fields->publish_time);
    put_content(writer, fields);
}

bool evt_get_event(struct ais_message *message, struct evt_fields *fields) {
    fields->id = ais_get64(message);
    fields->publish_time = (SaTimeT)ais_get64(message);
    fields->priority = ais_get8(message);
    fields->retention_time = (SaTimeT)ais_get64(message);
    fields->publisher_position = message->position;
    fields->publisher.start = ais_get_bytes(message, &fields->publisher.size);
    fields->pattern_count = ais_get32(message);
    if (fields->pattern_count > EVT_PATTERN_LIMIT) return false;
    for (size_t i = 0; i < fields->pattern_count; i++) {
        fields->patterns[i].start = ais_get_bytes(message, &fields->patterns[i].size);
    }
    fields->data.start = ais_get_bytes(message, &fields->data.size);
    return !message->is_truncated;
}

/* Replaces an event's fields with a deep copy of `fields`, which may point into the event itself. */
static SaAisErrorT store(struct event *event, const struct evt_fields *fields) {
    struct ais_writer writer = {0};
    evt_put_event(&writer, fields);
    AIS_FREED uint8_t *bytes = writer.bytes;
    if (writer.error) return writer.error;
    struct ais_message *storage = calloc(1, sizeof *storage + writer.size);
    if (!storage) return SA_AIS_ERR_NO_MEMORY;

    memcpy(storage->body, bytes, writer.size);
    storage->size = writer.size;
    free(event->storage);
    event->storage = storage;
    evt_get_event(storage, &event->fields);
    return SA_AIS_OK;
}

/* Creating and freeing. */

/* Returns the new event's handle, or 0 if out of memory. */
static SaEvtEventHandleT create(struct evt_channel *channel, const struct evt_fields *fields, bool is_delivered) {
    AIS_SCOPED struct event *event = ais_object_create(&event_class, &channel->object);
    if (!event) return 0;

    pthread_mutex_init(&event->mutex, NULL);
    event->is_delivered = is_delivered;
    if (store(event, fields) == SA_AIS_OK) return event->object.handle;
    ais_object_remove(event);
    return 0;
}

SaEvtEventHandleT evt_create_delivered(struct evt_channel *channel, const struct evt_fields *fields) {
    return create(channel, fields, true);
}

AIS_EXPORT SaAisErrorT saEvtEventAllocate(SaEvtChannelHandleT channelHandle, SaEvtEventHandleT *eventHandle) {
    static const struct evt_fields defaults = {.publish_time = SA_TIME_UNKNOWN, .priority = SA_EVT_LOWEST_PRIORITY};

    if (!eventHandle) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, channelHandle);
    if (!channel) return SA_AIS_ERR_BAD_HANDLE;
    if (evt_session_of(channel)->base.version.majorVersion >= 3 && !(channel->flags & SA_EVT_CHANNEL_PUBLISHER)) {
        return SA_AIS_ERR_ACCESS;
    }

    *eventHandle = create(channel, &defaults, false);
    return *eventHandle ? SA_AIS_OK : SA_AIS_ERR_NO_MEMORY;
}

AIS_EXPORT SaAisErrorT saEvtEventFree(SaEvtEventHandleT eventHandle) {
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);

    return event && ais_object_remove(event) ? SA_AIS_OK : SA_AIS_ERR_BAD_HANDLE;
}

/* Attributes. */

SaAisErrorT evt_check_pattern(const SaEvtEventPatternT *pattern) {
    if (pattern->patternSize > EVT_PATTERN_SIZE_LIMIT) return SA_AIS_ERR_TOO_BIG;
    return pattern->patternSize && !pattern->pattern ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_OK;
}

static SaAisErrorT set_patterns(struct evt_fields *fields, const SaEvtEventPatternArrayT *array) {
    if (array->patternsNumber > EVT_PATTERN_LIMIT) return SA_AIS_ERR_TOO_BIG;
    if (array->patternsNumber && !array->patterns) return SA_AIS_ERR_INVALID_PARAM;

    fields->pattern_count = array->patternsNumber;
    for (size_t i = 0; i < fields->pattern_count; i++) {
        SaAisErrorT error = evt_check_pattern(&array->patterns[i]);
        if (error != SA_AIS_OK) return error;
        fields->patterns[i] = (struct evt_bytes){array->patterns[i].pattern, array->patterns[i].patternSize};
    }
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saEvtEventAttributesSet(SaEvtEventHandleT eventHandle,
                                               const SaEvtEventPatternArrayT *patternArray,
                                               SaEvtEventPriorityT priority, SaTimeT retentionTime,
                                               const SaNameT *publisherName) {
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);
    if (!event) return SA_AIS_ERR_BAD_HANDLE;
    if (priority > SA_EVT_LOWEST_PRIORITY || retentionTime < 0 ||
        (publisherName && !ais_name_is_valid(publisherName))) {
        return SA_AIS_ERR_INVALID_PARAM;
    }
    struct evt_bytes publisher = {0};
    if (publisherName) publisher.start = ais_name_bytes(publisherName, &publisher.size);
    if (publisherName && !publisher.size && !EVT_FOLLOWS_OPENAIS) return SA_AIS_ERR_INVALID_PARAM;
    if (event->is_delivered || !(channel_of(event)->flags & SA_EVT_CHANNEL_PUBLISHER)) return SA_AIS_ERR_ACCESS;

    pthread_mutex_lock(&event->mutex);
    struct evt_fields fields = event->fields;
    fields.priority = priority;
    fields.retention_time = retentionTime;
    if (publisherName) fields.publisher = publisher;
    SaAisErrorT error = patternArray ? set_patterns(&fields, patternArray) : SA_AIS_OK;
    if (error == SA_AIS_OK) error = store(event, &fields);
    pthread_mutex_unlock(&event->mutex);
    return error;
}

static void free_patterns(SaEvtEventPatternT *patterns) {
    for (SaEvtEventPatternT *next = patterns; next->pattern; next++) free(next->pattern);
    free(patterns);
}

/*
 * Allocates buffers for an event's patterns. Each is a separate block, because B.01.01 has no saEvtEventPatternFree and
 * its programs call free() themselves. The array has an extra, empty element that marks its end.
 */
static SaAisErrorT allocate_patterns(const struct evt_fields *fields, SaEvtEventPatternArrayT *array) {
    array->allocatedNumber = 0;
    if (!fields->pattern_count) return SA_AIS_OK;
    SaEvtEventPatternT *patterns = calloc(fields->pattern_count + 1, sizeof *patterns);
    if (!patterns) return SA_AIS_ERR_NO_MEMORY;

    for (size_t i = 0; i < fields->pattern_count; i++) {
        patterns[i].allocatedSize = fields->patterns[i].size;
        patterns[i].pattern = calloc(1, fields->patterns[i].size + 1);
        if (!patterns[i].pattern) {
            free_patterns(patterns);
            return SA_AIS_ERR_NO_MEMORY;
        }
    }
    array->allocatedNumber = fields->pattern_count;
    array->patterns = patterns;
    return SA_AIS_OK;
}

static SaAisErrorT get_patterns(const struct evt_fields *fields, SaEvtEventPatternArrayT *array) {
    SaAisErrorT error = array->patterns ? SA_AIS_OK : allocate_patterns(fields, array);
    if (error != SA_AIS_OK) return error;

    array->patternsNumber = fields->pattern_count;
    for (size_t i = 0; i < fields->pattern_count; i++) {
        if (i >= array->allocatedNumber) return SA_AIS_ERR_NO_SPACE;
        SaEvtEventPatternT *target = &array->patterns[i];
        target->patternSize = fields->patterns[i].size;
        if (target->patternSize > (target->pattern ? target->allocatedSize : 0)) {
            error = SA_AIS_ERR_NO_SPACE;
        } else if (target->patternSize) {
            memcpy(target->pattern, fields->patterns[i].start, target->patternSize);
        }
    }
    return error;
}

AIS_EXPORT SaAisErrorT saEvtEventAttributesGet(SaEvtEventHandleT eventHandle, SaEvtEventPatternArrayT *patternArray,
                                               SaEvtEventPriorityT *priority, SaTimeT *retentionTime,
                                               SaNameT *publisherName, SaTimeT *publishTime, SaEvtEventIdT *eventId) {
    if (!patternArray && !EVT_FOLLOWS_OPENAIS) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);
    if (!event) return SA_AIS_ERR_BAD_HANDLE;

    pthread_mutex_lock(&event->mutex);
    if (priority) *priority = event->fields.priority;
    if (retentionTime) *retentionTime = event->fields.retention_time;
    if (publisherName) {
        event->storage->position = event->fields.publisher_position;
        ais_get_name(event->storage, publisherName);
    }
    if (publishTime) *publishTime = event->fields.publish_time;
    if (eventId) *eventId = event->fields.id;
    SaAisErrorT error = patternArray ? get_patterns(&event->fields, patternArray) : SA_AIS_OK;
    pthread_mutex_unlock(&event->mutex);
    return error;
}

AIS_EXPORT SaAisErrorT saEvtEventPatternFree(SaEvtEventHandleT eventHandle, SaEvtEventPatternT *patterns) {
    if (!patterns) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);
    if (!event) return SA_AIS_ERR_BAD_HANDLE;

    free_patterns(patterns);
    return SA_AIS_OK;
}

/* Data and publishing. */

AIS_EXPORT SaAisErrorT saEvtEventDataGet(SaEvtEventHandleT eventHandle, void *eventData, SaSizeT *eventDataSize) {
    if (!eventDataSize || (!eventData && !EVT_FOLLOWS_OPENAIS)) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);
    if (!event || (eventData && !event->is_delivered)) return SA_AIS_ERR_BAD_HANDLE;

    /* A delivered event never changes, so no lock is needed. */
    struct evt_bytes data = event->is_delivered ? event->fields.data : (struct evt_bytes){0};
    bool fits = eventData && data.size <= *eventDataSize;
    *eventDataSize = data.size;
    if (fits && data.size) memcpy(eventData, data.start, data.size);
    return fits ? SA_AIS_OK : SA_AIS_ERR_NO_SPACE;
}

AIS_EXPORT SaAisErrorT saEvtEventPublish(SaEvtEventHandleT eventHandle, const void *eventData, SaSizeT eventDataSize,
                                         SaEvtEventIdT *eventId) {
    if (!eventId) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct event *event = ais_object_get(&event_class, eventHandle);
    if (!event) return SA_AIS_ERR_BAD_HANDLE;
    if (eventData && eventDataSize > SA_EVT_DATA_MAX_LEN) return SA_AIS_ERR_TOO_BIG;

    struct ais_writer body = {0};
    ais_put64(&body, channel_of(event)->object.handle);
    pthread_mutex_lock(&event->mutex);
    struct evt_fields fields = event->fields;
    fields.data = (struct evt_bytes){eventData, eventData ? eventDataSize : 0};
    put_content(&body, &fields);
    pthread_mutex_unlock(&event->mutex);

    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ais_call(&evt_session_of(channel_of(event))->base, EVT_PUBLISH, &body, AIS_DEFAULT_TIMEOUT,
                                 &reply);
    if (error == SA_AIS_OK) *eventId = ais_get64(reply);
    return error;
}

AIS_EXPORT SaAisErrorT saEvtEventRetentionTimeClear(SaEvtChannelHandleT channelHandle, SaEvtEventIdT eventId) {
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, channelHandle);
    if (!channel) return SA_AIS_ERR_BAD_HANDLE;

    struct ais_writer body = {0};
    ais_put64(&body, channelHandle);
    ais_put64(&body, eventId);
    return ais_call(&evt_session_of(channel)->base, EVT_CLEAR_RETENTION, &body, AIS_DEFAULT_TIMEOUT, NULL);
}
