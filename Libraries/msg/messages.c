/* Sending, receiving and replying. */
#include "msg.h"

#include <stdlib.h>
#include <string.h>

static bool is_valid(const SaMsgMessageT *message)
{
    return message && (message->data || message->size == 0) &&
           (!message->senderName || ais_name_is_valid(message->senderName));
}

static void put_message(struct ais_writer *body, const SaMsgMessageT *message)
{
    ais_put32(body, message->type);
    ais_put32(body, message->version);
    ais_put8(body, message->priority);
    ais_put_name(body, message->senderName);
    /* The limit keeps a huge size from wrapping around in a 32-bit size_t; the writer then reports TOO_BIG. */
    ais_put_bytes(body, message->data, message->size > AIS_BODY_LIMIT ? AIS_BODY_LIMIT + 1 : message->size);
}

static void put_buffer_size_and_timeout(struct ais_writer *body, const SaMsgMessageT *message, SaTimeT timeout)
{
    ais_put64(body, message->data ? message->size : UINT64_MAX);
    ais_put64(body, (uint64_t)timeout);
}

/* Copies the daemon's reply to MSG_RECEIVE or MSG_SEND_RECEIVE into the application's variables. */
static SaAisErrorT read_message(struct ais_message *reply, SaMsgMessageT *message, SaTimeT *send_time,
                                SaMsgSenderIdT *sender)
{
    if (reply->code == SA_AIS_ERR_NO_SPACE) message->size = ais_get64(reply);
    if (reply->code != SA_AIS_OK) return reply->code;
    SaTimeT time = (SaTimeT)ais_get64(reply);
    if (send_time) *send_time = time;
    *sender = ais_get64(reply);
    message->type = ais_get32(reply);
    message->version = ais_get32(reply);
    message->priority = ais_get8(reply);
    size_t size;
    if (message->senderName)
        ais_get_name(reply, message->senderName);
    else
        ais_get_bytes(reply, &size);
    const uint8_t *data = ais_get_bytes(reply, &size);
    if (message->data && size > message->size) return SA_AIS_ERR_LIBRARY;
    if (size > 0) {
        if (!message->data) message->data = malloc(size);
        if (!message->data) return SA_AIS_ERR_NO_MEMORY;
        memcpy(message->data, data, size);
    }
    message->size = size;
    return SA_AIS_OK;
}

/*
 * Sends a request that contains a message. If the session ends while the request is in progress, the message may have
 * been delivered. That is reported as TIMEOUT, the only error that leaves the outcome open.
 */
static SaAisErrorT transmit(struct msg_session *session, enum msg_operation operation, struct ais_writer *body,
                            SaTimeT timeout, struct ais_message **reply)
{
    bool was_connected = ais_check_connection(&session->base) == SA_AIS_OK;
    SaAisErrorT result = ais_call(&session->base, operation, body, msg_wait_time(timeout), reply);
    return was_connected && result == SA_AIS_ERR_BAD_HANDLE ? SA_AIS_ERR_TIMEOUT : result;
}

AIS_EXPORT SaAisErrorT saMsgMessageSend(SaMsgHandleT handle, const SaNameT *destination, const SaMsgMessageT *message,
                                        SaTimeT timeout)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!ais_name_is_valid(destination) || !is_valid(message) || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put_name(&body, destination);
    put_message(&body, message);
    return transmit(session, MSG_SEND, &body, timeout, NULL);
}

AIS_EXPORT SaAisErrorT saMsgMessageReply(SaMsgHandleT handle, const SaMsgMessageT *reply, const SaMsgSenderIdT *sender,
                                         SaTimeT timeout)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!is_valid(reply) || !sender || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put64(&body, *sender);
    put_message(&body, reply);
    return transmit(session, MSG_REPLY, &body, timeout, NULL);
}

AIS_EXPORT SaAisErrorT saMsgMessageSendReceive(SaMsgHandleT handle, const SaNameT *destination,
                                               const SaMsgMessageT *message, SaMsgMessageT *answer,
                                               SaTimeT *answer_time, SaTimeT timeout)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!ais_name_is_valid(destination) || !is_valid(message) || !answer || timeout < 0)
        return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    put_buffer_size_and_timeout(&body, answer, timeout);
    ais_put_name(&body, destination);
    put_message(&body, message);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = transmit(session, MSG_SEND_RECEIVE, &body, timeout, &reply);
    SaMsgSenderIdT sender;
    return reply && reply->code == result ? read_message(reply, answer, answer_time, &sender) : result;
}

/*
 * The asynchronous functions must return NOT_EXIST for an unknown destination, and only the daemon knows which exist.
 * They therefore wait for the daemon's reply, and then queue the callback themselves.
 */

static SaAisErrorT check_ack_flags(const struct msg_session *session, SaMsgAckFlagsT flags)
{
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (flags & ~SA_MSG_MESSAGE_DELIVERED_ACK) return SA_AIS_ERR_BAD_FLAGS;
    return flags && !session->callbacks.saMsgMessageDeliveredCallback ? SA_AIS_ERR_INIT : SA_AIS_OK;
}

/* Passes the result of a delivery to the callback, if the application wants that. Returns any other result. */
static SaAisErrorT acknowledge(struct msg_session *session, SaInvocationT invocation, SaMsgAckFlagsT flags,
                               SaAisErrorT result)
{
    bool is_delivery_result = result == SA_AIS_OK || result == SA_AIS_ERR_QUEUE_FULL || result == SA_AIS_ERR_TOO_BIG ||
                              result == SA_AIS_ERR_NO_SPACE;
    if (!flags || !is_delivery_result) return result;
    struct ais_writer body = {0};
    ais_put64(&body, invocation);
    ais_put32(&body, result);
    /* Other errors would tell the application that it can safely send the message again. */
    return ais_queue_callback(&session->base, MSG_DELIVERED, &body) == SA_AIS_OK ? SA_AIS_OK : SA_AIS_ERR_TIMEOUT;
}

AIS_EXPORT SaAisErrorT saMsgMessageSendAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *destination,
                                             const SaMsgMessageT *message, SaMsgAckFlagsT flags)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    SaAisErrorT result = check_ack_flags(session, flags);
    if (result != SA_AIS_OK) return result;
    return acknowledge(session, invocation, flags, saMsgMessageSend(handle, destination, message, AIS_DEFAULT_TIMEOUT));
}

AIS_EXPORT SaAisErrorT saMsgMessageReplyAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaMsgMessageT *reply,
                                              const SaMsgSenderIdT *sender, SaMsgAckFlagsT flags)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    SaAisErrorT result = check_ack_flags(session, flags);
    if (result != SA_AIS_OK) return result;
    return acknowledge(session, invocation, flags, saMsgMessageReply(handle, reply, sender, AIS_DEFAULT_TIMEOUT));
}

bool msg_dispatch_delivered(struct msg_session *session, struct ais_message *message)
{
    SaInvocationT invocation = ais_get64(message);
    session->callbacks.saMsgMessageDeliveredCallback(invocation, ais_get32(message));
    return true;
}

/* Claims the lowest free slot of a queue. Returns -1 if all are in use. */
static int claim_slot(struct msg_queue *queue)
{
    uint64_t busy = atomic_load(&queue->busy_slots);
    while (busy != UINT64_MAX) {
        int slot = __builtin_ctzll(~busy);
        if (atomic_compare_exchange_weak(&queue->busy_slots, &busy, busy | UINT64_C(1) << slot)) return slot;
    }
    return -1;
}

/* Returns the part that the bodies of MSG_RECEIVE and MSG_UNDO_RECEIVE share. */
static struct ais_writer receive_body(const struct msg_queue *queue, int slot, uint64_t ticket)
{
    struct ais_writer body = {0};
    ais_put64(&body, queue->object.handle);
    ais_put8(&body, (uint8_t)slot);
    ais_put64(&body, ticket);
    return body;
}

AIS_EXPORT SaAisErrorT saMsgMessageGet(SaMsgQueueHandleT handle, SaMsgMessageT *message, SaTimeT *send_time,
                                       SaMsgSenderIdT *sender, SaTimeT timeout)
{
    AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
    if (!queue) return SA_AIS_ERR_BAD_HANDLE;
    if (!message || !sender || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    int slot = claim_slot(queue);
    if (slot < 0) return SA_AIS_ERR_NO_RESOURCES;
    uint64_t ticket = atomic_fetch_add(&queue->last_ticket, 1) + 1;
    struct ais_writer body = receive_body(queue, slot, ticket);
    put_buffer_size_and_timeout(&body, message, timeout);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(msg_session_of(queue), MSG_RECEIVE, &body, msg_wait_time(timeout), &reply);
    if (reply) result = read_message(reply, message, send_time, sender);
    if (!reply || (reply->code == SA_AIS_OK && result != SA_AIS_OK)) {
        /* The request may have taken a message, or may still take one, that the application will never see. */
        body = receive_body(queue, slot, ticket);
        if (ais_post(msg_session_of(queue), MSG_UNDO_RECEIVE, &body) == SA_AIS_ERR_BAD_HANDLE)
            result = SA_AIS_ERR_BAD_HANDLE;
    }
    atomic_fetch_and(&queue->busy_slots, ~(UINT64_C(1) << slot));
    return result;
}

AIS_EXPORT SaAisErrorT saMsgMessageDataFree(SaMsgHandleT handle, void *data)
{
    return msg_free(handle, data);
}

bool msg_dispatch_received(struct msg_session *session, struct ais_message *message)
{
    SaMsgQueueHandleT handle = ais_get64(message);
    uint32_t count = ais_get32(message);
    /* The application gets one callback for each message, but a dispatch step should invoke only one. */
    if (count > 1) {
        AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
        if (!queue) return false;
        struct ais_writer rest = {0};
        ais_put64(&rest, handle);
        ais_put32(&rest, count - 1);
        if (ais_queue_callback(&session->base, MSG_MESSAGES_RECEIVED, &rest) == SA_AIS_OK) count = 1;
    }
    bool was_invoked = false;
    for (; count > 0; count--) {
        AIS_SCOPED struct msg_queue *queue = msg_queue_get(handle);
        if (!queue) break;
        session->callbacks.saMsgMessageReceivedCallback(handle);
        was_invoked = true;
    }
    return was_invoked;
}
