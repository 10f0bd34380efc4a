/*
 * The SA Forum event service (EVT), versions B.01.01 and B.03.01: publish and subscribe over cluster-wide channels.
 *
 * All functions are thread-safe. Those that contact the daemon return SA_AIS_ERR_TRY_AGAIN while the cluster cannot
 * serve them, and SA_AIS_ERR_BAD_HANDLE after the connection is lost. Times are in nanoseconds.
 */
#ifndef LOCKSTEP_SA_EVT_H
#define LOCKSTEP_SA_EVT_H

#include <saAis.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaEvtHandleT;
typedef SaUint64T SaEvtChannelHandleT;
typedef SaUint64T SaEvtEventHandleT;
/* Chosen by the application, and unique within one channel handle. */
typedef SaUint32T SaEvtSubscriptionIdT;

typedef SaUint8T SaEvtChannelOpenFlagsT;
#define SA_EVT_CHANNEL_PUBLISHER 0x1
#define SA_EVT_CHANNEL_SUBSCRIBER 0x2
#define SA_EVT_CHANNEL_CREATE 0x4

typedef SaUint8T SaEvtEventPriorityT;
#define SA_EVT_HIGHEST_PRIORITY 0
#define SA_EVT_LOWEST_PRIORITY 3

/* Published events have IDs above 1,000. */
typedef SaUint64T SaEvtEventIdT;
#define SA_EVT_EVENTID_NONE 0
/* The ID and the only pattern of the event that tells a slow subscriber that it may have missed events. */
#define SA_EVT_EVENTID_LOST 1
#define SA_EVT_LOST_EVENT "SA_EVT_LOST_EVENT_PATTERN"

/* The largest size of an event's data, in bytes. This name is an OpenAIS extension. */
#define SA_EVT_DATA_MAX_LEN (64 * 1024)

typedef struct {
    SaSizeT allocatedSize; /* the size of the buffer; used only by saEvtEventAttributesGet */
    SaSizeT patternSize;
    SaUint8T *pattern;
} SaEvtEventPatternT;

typedef struct {
    SaSizeT allocatedNumber; /* the length of the array; used only by saEvtEventAttributesGet */
    SaSizeT patternsNumber;
    SaEvtEventPatternT *patterns;
} SaEvtEventPatternArrayT;

typedef enum {
    SA_EVT_PREFIX_FILTER = 1,
    SA_EVT_SUFFIX_FILTER = 2,
    SA_EVT_EXACT_FILTER = 3,
    SA_EVT_PASS_ALL_FILTER = 4
} SaEvtEventFilterTypeT;

typedef struct {
    SaEvtEventFilterTypeT filterType;
    SaEvtEventPatternT filter;
} SaEvtEventFilterT;

/* An event matches if each filter matches the pattern at the same position. */
typedef struct {
    SaSizeT filtersNumber;
    SaEvtEventFilterT *filters;
} SaEvtEventFilterArrayT;

typedef enum {
    SA_EVT_MAX_NUM_CHANNELS_ID = 1,
    SA_EVT_MAX_EVT_SIZE_ID = 2,
    SA_EVT_MAX_PATTERN_SIZE_ID = 3,
    SA_EVT_MAX_NUM_PATTERNS_ID = 4,
    SA_EVT_MAX_RETENTION_DURATION_ID = 5
} SaEvtLimitIdT;

typedef void (*SaEvtChannelOpenCallbackT)(SaInvocationT invocation, SaEvtChannelHandleT channelHandle,
                                          SaAisErrorT error);
/* The application owns the event, and must release it with saEvtEventFree. */
typedef void (*SaEvtEventDeliverCallbackT)(SaEvtSubscriptionIdT subscriptionId, SaEvtEventHandleT eventHandle,
                                           SaSizeT eventDataSize);

typedef struct {
    SaEvtChannelOpenCallbackT saEvtChannelOpenCallback;
    SaEvtEventDeliverCallbackT saEvtEventDeliverCallback;
} SaEvtCallbacksT;

/* Sessions. */

/* `callbacks` may be NULL. The supported version is written to `version`, also after SA_AIS_ERR_VERSION. */
SaAisErrorT saEvtInitialize(SaEvtHandleT *evtHandle, const SaEvtCallbacksT *callbacks, SaVersionT *version);
SaAisErrorT saEvtSelectionObjectGet(SaEvtHandleT evtHandle, SaSelectionObjectT *selectionObject);
/* Waiting events are dispatched by priority, and within one priority in the order of their arrival. */
SaAisErrorT saEvtDispatch(SaEvtHandleT evtHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saEvtFinalize(SaEvtHandleT evtHandle);
/* Requires version B.03.01. */
SaAisErrorT saEvtLimitGet(SaEvtHandleT evtHandle, SaEvtLimitIdT limitId, SaLimitValueT *limitValue);

/* Channels. A channel exists until it has been unlinked and all its handles are closed. */

SaAisErrorT saEvtChannelOpen(SaEvtHandleT evtHandle, const SaNameT *channelName,
                             SaEvtChannelOpenFlagsT channelOpenFlags, SaTimeT timeout,
                             SaEvtChannelHandleT *channelHandle);
SaAisErrorT saEvtChannelOpenAsync(SaEvtHandleT evtHandle, SaInvocationT invocation, const SaNameT *channelName,
                                  SaEvtChannelOpenFlagsT channelOpenFlags);
/* Also frees the events that were allocated or delivered through the handle. */
SaAisErrorT saEvtChannelClose(SaEvtChannelHandleT channelHandle);
SaAisErrorT saEvtChannelUnlink(SaEvtHandleT evtHandle, const SaNameT *channelName);

/* Events. */

/* A new event has no patterns, the lowest priority, no retention time and no publisher name. */
SaAisErrorT saEvtEventAllocate(SaEvtChannelHandleT channelHandle, SaEvtEventHandleT *eventHandle);
SaAisErrorT saEvtEventFree(SaEvtEventHandleT eventHandle);
/* If `patternArray` or `publisherName` is NULL, that attribute is unchanged. A delivered event cannot be changed. */
SaAisErrorT saEvtEventAttributesSet(SaEvtEventHandleT eventHandle, const SaEvtEventPatternArrayT *patternArray,
                                    SaEvtEventPriorityT priority, SaTimeT retentionTime, const SaNameT *publisherName);
/*
 * If `patternArray->patterns` is NULL, the library allocates the patterns; release them with saEvtEventPatternFree.
 * Otherwise SA_AIS_ERR_NO_SPACE means that a buffer is too small, and the required number and sizes have been stored.
 * The arguments after `patternArray` may be NULL.
 */
SaAisErrorT saEvtEventAttributesGet(SaEvtEventHandleT eventHandle, SaEvtEventPatternArrayT *patternArray,
                                    SaEvtEventPriorityT *priority, SaTimeT *retentionTime, SaNameT *publisherName,
                                    SaTimeT *publishTime, SaEvtEventIdT *eventId);
SaAisErrorT saEvtEventPatternFree(SaEvtEventHandleT eventHandle, SaEvtEventPatternT *patterns);
/* Copies the data of a delivered event. `*eventDataSize` is the size of the buffer, and receives that of the data. */
SaAisErrorT saEvtEventDataGet(SaEvtEventHandleT eventHandle, void *eventData, SaSizeT *eventDataSize);
SaAisErrorT saEvtEventPublish(SaEvtEventHandleT eventHandle, const void *eventData, SaSizeT eventDataSize,
                              SaEvtEventIdT *eventId);
/* Deletes a retained event before its retention time ends. */
SaAisErrorT saEvtEventRetentionTimeClear(SaEvtChannelHandleT channelHandle, SaEvtEventIdT eventId);

/* Subscriptions. An event that matches several subscriptions of a handle is delivered once, for the oldest. */

SaAisErrorT saEvtEventSubscribe(SaEvtChannelHandleT channelHandle, const SaEvtEventFilterArrayT *filters,
                                SaEvtSubscriptionIdT subscriptionId);
/* Also discards the waiting events that match no other subscription. */
SaAisErrorT saEvtEventUnsubscribe(SaEvtChannelHandleT channelHandle, SaEvtSubscriptionIdT subscriptionId);

#ifdef __cplusplus
}
#endif

#endif
