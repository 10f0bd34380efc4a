/* Opening, closing and configuring queues. */
#include "msg.h"

static const struct ais_class queue_class = {.size = sizeof(struct msg_queue)};

struct msg_queue *msg_queue_get(SaMsgQueueHandleT handle)
{
    return ais_object_get(&queue_class, handle);
}

/* Returns a request body that starts with the queue's handle. */
static struct ais_writer body_for(const struct msg_queue *queue)
{
    struct ais_writer body = {0};
    ais_put64(&body, queue->object.handle);
    return body;
}

/* Invalidates a handle after a request timed out, and makes sure that the queue is closed once the daemon recovers. */
static void abandon(struct msg_queue *queue)
{
    struct ais_writer body = body_for(queue);
    /* If the request cannot be sent, the queue is closed at the end of the session. */
    ais_post(msg_session_of(queue), MSG_CLOSE, &body);
    ais_object_remove(queue);
}

/*
 * Checks the arguments of both open functions, because the asynchronous one must report these errors directly. On
 * success, it stores a reference to a new queue object, and the request.
 */
static SaAisErrorT prepare_open(struct msg_session *session, const SaNameT *name,
                                const SaMsgQueueCreationAttributesT *attributes, SaMsgQueueOpenFlagsT flags,
                                struct msg_queue **queue, struct ais_writer *body)
{
    if (!ais_name_is_valid(name)) return SA_AIS_ERR_INVALID_PARAM;
    if (flags & ~(SA_MSG_QUEUE_CREATE | SA_MSG_QUEUE_RECEIVE_CALLBACK | SA_MSG_QUEUE_EMPTY))
        return SA_AIS_ERR_BAD_FLAGS;
    if (!(flags & SA_MSG_QUEUE_CREATE) != !attributes) return SA_AIS_ERR_INVALID_PARAM;
    if (attributes && (attributes->creationFlags & ~SA_MSG_QUEUE_PERSISTENT)) return SA_AIS_ERR_BAD_FLAGS;
    if ((flags & SA_MSG_QUEUE_RECEIVE_CALLBACK) && !session->callbacks.saMsgMessageReceivedCallback)
        return SA_AIS_ERR_INIT;
    *queue = ais_object_create(&queue_class, &session->base.object);
    if (!*queue) return SA_AIS_ERR_NO_MEMORY;
    *body = body_for(*queue);
    ais_put_name(body, name);
    ais_put32(body, flags);
    if (attributes) {
        ais_put32(body, attributes->creationFlags);
        for (int priority = 0; priority < MSG_PRIORITIES; priority++) ais_put64(body, attributes->size[priority]);
        ais_put64(body, (uint64_t)attributes->retentionTime);
    }
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saMsgQueueOpen(SaMsgHandleT handle, const SaNameT *name,
                                      const SaMsgQueueCreationAttributesT *attributes, SaMsgQueueOpenFlagsT flags,
                                      SaTimeT timeout, SaMsgQueueHandleT *queue_handle)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!queue_handle || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct msg_queue *queue = NULL;
    struct ais_writer body;
    SaAisErrorT result = prepare_open(session, name, attributes, flags, &queue, &body);
    if (result != SA_AIS_OK) return result;
    result = ais_call(&session->base, MSG_OPEN, &body, msg_wait_time(timeout), NULL);
    if (result == SA_AIS_OK)
        *queue_handle = queue->object.handle;
    else if (result == SA_AIS_ERR_TIMEOUT)
        abandon(queue);
    else
        ais_object_remove(queue);
    return result;
}

AIS_EXPORT SaAisErrorT saMsgQueueOpenAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *name,
                                           const SaMsgQueueCreationAttributesT *attributes, SaMsgQueueOpenFlagsT flags)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!session->callbacks.saMsgQueueOpenCallback) return SA_AIS_ERR_INIT;
    AIS_SCOPED struct msg_queue *queue = NULL;
    struct ais_writer body;
    SaAisErrorT result = prepare_open(session, name, attributes, flags, &queue, &body);
    if (result != SA_AIS_OK) return result;
    result = ais_call_async(&session->base, MSG_OPEN, &body, invocation, queue->object.handle);
    if (result != SA_AIS_OK) ais_object_remove(queue);
    return result;
}

bool msg_dispatch_opened(struct msg_session *session, struct ais_message *message)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(message->context[1]);
    if (!queue) return false;
    SaAisErrorT result = message->code;
    if (result != SA_AIS_OK) ais_object_remove(queue);
    SaMsgQueueHandleT handle = result == SA_AIS_OK ? queue->object.handle : 0;
    session->callbacks.saMsgQueueOpenCallback(message->context[0], handle, result);
    return true;
}

AIS_EXPORT SaAisErrorT saMsgQueueClose(SaMsgQueueHandleT handle)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_writer body = body_for(queue);
    SaAisErrorT result = ais_call(msg_session_of(queue), MSG_CLOSE, &body, AIS_DEFAULT_TIMEOUT, NULL);
    if (result == SA_AIS_ERR_TIMEOUT)
        abandon(queue);
    else if (result == SA_AIS_OK || result == SA_AIS_ERR_BAD_HANDLE)
        ais_object_remove(queue);
    return result;
}

AIS_EXPORT SaAisErrorT saMsgQueueStatusGet(SaMsgHandleT handle, const SaNameT *name, SaMsgQueueStatusT *status)
{
    if (!status) return SA_AIS_ERR_INVALID_PARAM;
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = msg_call_with_name(handle, MSG_STATUS, name, &reply);
    if (result != SA_AIS_OK) return result;
    SaMsgQueueUsageT *usage = status->saMsgQueueUsage;
    status->creationFlags = ais_get32(reply);
    for (int priority = 0; priority < MSG_PRIORITIES; priority++) usage[priority].queueSize = ais_get64(reply);
    status->retentionTime = (SaTimeT)ais_get64(reply);
    status->closeTime = (SaTimeT)ais_get64(reply);
    for (int priority = 0; priority < MSG_PRIORITIES; priority++) {
        usage[priority].queueUsed = ais_get64(reply);
        usage[priority].numberOfMessages = ais_get32(reply);
    }
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saMsgQueueRetentionTimeSet(SaMsgQueueHandleT handle, SaTimeT *retention)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    if (!retention) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = body_for(queue);
    ais_put64(&body, (uint64_t)*retention);
    return ais_call(msg_session_of(queue), MSG_SET_RETENTION, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saMsgQueueUnlink(SaMsgHandleT handle, const SaNameT *name)
{
    return msg_call_with_name(handle, MSG_UNLINK, name, NULL);
}

AIS_EXPORT SaAisErrorT saMsgMessageCancel(SaMsgQueueHandleT handle)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_writer body = body_for(queue);
    return ais_call(msg_session_of(queue), MSG_CANCEL, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saMsgQueueCapacityThresholdsSet(SaMsgQueueHandleT handle,
                                                       const SaMsgQueueThresholdsT *thresholds)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    if (msg_is_old_version(msg_session_of(queue))) return SA_AIS_ERR_VERSION;
    if (!thresholds) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = body_for(queue);
    for (int i = 0; i < MSG_PRIORITIES; i++) ais_put64(&body, thresholds->capacityReached[i]);
    for (int i = 0; i < MSG_PRIORITIES; i++) ais_put64(&body, thresholds->capacityAvailable[i]);
    return ais_call(msg_session_of(queue), MSG_SET_THRESHOLDS, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saMsgQueueCapacityThresholdsGet(SaMsgQueueHandleT handle, SaMsgQueueThresholdsT *thresholds)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    if (msg_is_old_version(msg_session_of(queue))) return SA_AIS_ERR_VERSION;
    if (!thresholds) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = body_for(queue);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(msg_session_of(queue), MSG_THRESHOLDS, &body, AIS_DEFAULT_TIMEOUT, &reply);
    if (result != SA_AIS_OK) return result;
    for (int i = 0; i < MSG_PRIORITIES; i++) thresholds->capacityReached[i] = ais_get64(reply);
    for (int i = 0; i < MSG_PRIORITIES; i++) thresholds->capacityAvailable[i] = ais_get64(reply);
    return SA_AIS_OK;
}
