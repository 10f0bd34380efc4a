/* What the files of libSaMsg share. Sources/AIS/AISServices/Queues/QueueOperation.swift documents the requests and callbacks. */
#ifndef LOCKSTEP_MSG_H
#define LOCKSTEP_MSG_H

#include "../common/client.h"

#include <saMsg.h>
#include <stdatomic.h>

#define MSG_PRIORITIES (SA_MSG_MESSAGE_LOWEST_PRIORITY + 1)

enum msg_operation {
    MSG_OPEN = 1,
    MSG_CLOSE,
    MSG_STATUS,
    MSG_SET_RETENTION,
    MSG_UNLINK,
    MSG_SEND,
    MSG_RECEIVE,
    MSG_UNDO_RECEIVE,
    MSG_CANCEL,
    MSG_SEND_RECEIVE,
    MSG_REPLY,
    MSG_SET_THRESHOLDS,
    MSG_THRESHOLDS,
    MSG_LIMIT,
    MSG_METADATA_SIZE,
    MSG_CREATE_GROUP,
    MSG_DELETE_GROUP,
    MSG_INSERT_MEMBER,
    MSG_REMOVE_MEMBER,
    MSG_TRACK,
    MSG_STOP_TRACKING
};

enum msg_callback {
    MSG_MESSAGES_RECEIVED = 1,
    MSG_GROUP_CHANGED,
    MSG_GROUP_DELETED,
    MSG_DELIVERED = 0x100 /* queued by the library itself: the invocation (8 bytes) and the result (4 bytes) */
};

struct msg_session {
    struct ais_session base;
    SaMsgCallbacksT callbacks;
};

struct msg_queue {
    struct ais_object object;
    _Atomic uint64_t busy_slots; /* one bit for each saMsgMessageGet call in progress */
    _Atomic uint64_t last_ticket;
};

/* These return a reference, or NULL if the handle is invalid. */
struct msg_session *msg_session_get(SaMsgHandleT handle);
struct msg_queue *msg_queue_get(SaMsgQueueHandleT handle);

static inline struct ais_session *msg_session_of(const struct msg_queue *queue)
{
    return (struct ais_session *)queue->object.parent;
}

/* Returns whether the application has asked for a version that is too old for the functions of B.03.01. */
bool msg_is_old_version(const struct ais_session *session);

/* Returns how long to wait for the daemon in a call with the given timeout. */
SaTimeT msg_wait_time(SaTimeT timeout);

/* Implements a function whose only argument is a name, and whose reply is passed to `reply` as in ais_call. */
SaAisErrorT msg_call_with_name(SaMsgHandleT handle, enum msg_operation operation, const SaNameT *name,
                               struct ais_message **reply);

/* Implements the functions that free what the library has allocated for the application. */
SaAisErrorT msg_free(SaMsgHandleT handle, void *memory);

/* These invoke the application's callbacks, like `dispatch` in struct ais_library. */
bool msg_dispatch_opened(struct msg_session *session, struct ais_message *message);
bool msg_dispatch_received(struct msg_session *session, struct ais_message *message);
bool msg_dispatch_delivered(struct msg_session *session, struct ais_message *message);
bool msg_dispatch_group(struct msg_session *session, struct ais_message *message);

#endif
