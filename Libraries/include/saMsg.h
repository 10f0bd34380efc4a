/*
 * The SA Forum message service (MSG), versions B.01.01 and B.03.01: queues that any process in the cluster can send to,
 * and that one process at a time receives from. Link with -lSaMsg. See docs/ais/msg.md.
 */
#ifndef LOCKSTEP_SA_MSG_H
#define LOCKSTEP_SA_MSG_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaMsgHandleT;
typedef SaUint64T SaMsgQueueHandleT;
/* Identifies a sender that is waiting in saMsgMessageSendReceive. It is 0 if the sender expects no reply. */
typedef SaUint64T SaMsgSenderIdT;

typedef SaUint32T SaMsgAckFlagsT;
#define SA_MSG_MESSAGE_DELIVERED_ACK 0x1 /* invoke saMsgMessageDeliveredCallback */

typedef SaUint32T SaMsgQueueCreationFlagsT;
#define SA_MSG_QUEUE_PERSISTENT 0x1 /* keep the queue until it is unlinked */

typedef SaUint32T SaMsgQueueOpenFlagsT;
#define SA_MSG_QUEUE_CREATE 0x1
#define SA_MSG_QUEUE_RECEIVE_CALLBACK 0x2 /* invoke saMsgMessageReceivedCallback for each queued message */
#define SA_MSG_QUEUE_EMPTY 0x4            /* delete the messages that are in the queue */

#define SA_MSG_MESSAGE_HIGHEST_PRIORITY 0
#define SA_MSG_MESSAGE_LOWEST_PRIORITY 3

typedef struct {
    SaMsgQueueCreationFlagsT creationFlags;
    SaSizeT size[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1]; /* bytes of message data for each priority */
    SaTimeT retentionTime;                            /* how long a closed queue exists, unless it is persistent */
} SaMsgQueueCreationAttributesT;

typedef struct {
    SaSizeT queueSize;
    SaSizeT queueUsed;
    SaUint32T numberOfMessages;
} SaMsgQueueUsageT;

typedef struct {
    SaMsgQueueCreationFlagsT creationFlags;
    SaTimeT retentionTime;
    SaTimeT closeTime; /* 0 while the queue is open */
    SaMsgQueueUsageT saMsgQueueUsage[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
} SaMsgQueueStatusT;

typedef enum {
    SA_MSG_QUEUE_GROUP_ROUND_ROBIN = 1,
    SA_MSG_QUEUE_GROUP_LOCAL_ROUND_ROBIN = 2,
    SA_MSG_QUEUE_GROUP_LOCAL_BEST_QUEUE = 3,
    SA_MSG_QUEUE_GROUP_BROADCAST = 4
} SaMsgQueueGroupPolicyT;

typedef enum {
    SA_MSG_QUEUE_GROUP_NO_CHANGE = 1,
    SA_MSG_QUEUE_GROUP_ADDED = 2,
    SA_MSG_QUEUE_GROUP_REMOVED = 3,
    SA_MSG_QUEUE_GROUP_STATE_CHANGED = 4
} SaMsgQueueGroupChangesT;

typedef struct {
    SaNameT queueName;
} SaMsgQueueGroupMemberT;

typedef struct {
    SaMsgQueueGroupMemberT member;
    SaMsgQueueGroupChangesT change;
} SaMsgQueueGroupNotificationT;

typedef struct {
    SaUint32T numberOfItems;
    SaMsgQueueGroupNotificationT *notification;
    SaMsgQueueGroupPolicyT queueGroupPolicy;
} SaMsgQueueGroupNotificationBufferT;

/*
 * To receive a message, either set `data` and `size` to your own buffer, or set `data` to NULL and release the data
 * with saMsgMessageDataFree. `senderName` may be NULL.
 */
typedef struct {
    SaUint32T type;
    SaUint32T version;
    SaSizeT size;
    SaNameT *senderName;
    void *data;
    SaUint8T priority;
} SaMsgMessageT;

typedef enum {
    SA_MSG_QUEUE_CAPACITY_REACHED = 1,
    SA_MSG_QUEUE_CAPACITY_AVAILABLE = 2,
    SA_MSG_QUEUE_GROUP_CAPACITY_REACHED = 3,
    SA_MSG_QUEUE_GROUP_CAPACITY_AVAILABLE = 4
} SaMsgMessageCapacityStatusT;

typedef struct {
    SaSizeT capacityReached[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
    SaSizeT capacityAvailable[SA_MSG_MESSAGE_LOWEST_PRIORITY + 1];
} SaMsgQueueThresholdsT;

typedef enum { SA_MSG_DEST_CAPACITY_STATUS = 1 } SaMsgStateT;

typedef enum {
    SA_MSG_MAX_PRIORITY_AREA_SIZE_ID = 1,
    SA_MSG_MAX_QUEUE_SIZE_ID = 2,
    SA_MSG_MAX_NUM_QUEUES_ID = 3,
    SA_MSG_MAX_NUM_QUEUE_GROUPS_ID = 4,
    SA_MSG_MAX_NUM_QUEUES_PER_GROUP_ID = 5,
    SA_MSG_MAX_MESSAGE_SIZE_ID = 6,
    SA_MSG_MAX_REPLY_SIZE_ID = 7
} SaMsgLimitIdT;

typedef void (*SaMsgQueueOpenCallbackT)(SaInvocationT invocation, SaMsgQueueHandleT queue, SaAisErrorT error);
/* The error is SA_AIS_ERR_NOT_EXIST if the group has been deleted. */
typedef void (*SaMsgQueueGroupTrackCallbackT)(const SaNameT *group, const SaMsgQueueGroupNotificationBufferT *buffer,
                                              SaUint32T memberCount, SaAisErrorT error);
typedef void (*SaMsgMessageDeliveredCallbackT)(SaInvocationT invocation, SaAisErrorT error);
typedef void (*SaMsgMessageReceivedCallbackT)(SaMsgQueueHandleT queue);

typedef struct {
    SaMsgQueueOpenCallbackT saMsgQueueOpenCallback;
    SaMsgQueueGroupTrackCallbackT saMsgQueueGroupTrackCallback;
    SaMsgMessageDeliveredCallbackT saMsgMessageDeliveredCallback;
    SaMsgMessageReceivedCallbackT saMsgMessageReceivedCallback;
} SaMsgCallbacksT;

/* Sessions. */

SaAisErrorT saMsgInitialize(SaMsgHandleT *handle, const SaMsgCallbacksT *callbacks, SaVersionT *version);
SaAisErrorT saMsgSelectionObjectGet(SaMsgHandleT handle, SaSelectionObjectT *object);
SaAisErrorT saMsgDispatch(SaMsgHandleT handle, SaDispatchFlagsT flags);
SaAisErrorT saMsgFinalize(SaMsgHandleT handle);

/* Queues. Pass creation attributes if and only if the flags contain SA_MSG_QUEUE_CREATE. */

SaAisErrorT saMsgQueueOpen(SaMsgHandleT handle, const SaNameT *name, const SaMsgQueueCreationAttributesT *attributes,
                           SaMsgQueueOpenFlagsT flags, SaTimeT timeout, SaMsgQueueHandleT *queue);
SaAisErrorT saMsgQueueOpenAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *name,
                                const SaMsgQueueCreationAttributesT *attributes, SaMsgQueueOpenFlagsT flags);
SaAisErrorT saMsgQueueClose(SaMsgQueueHandleT queue);
SaAisErrorT saMsgQueueStatusGet(SaMsgHandleT handle, const SaNameT *name, SaMsgQueueStatusT *status);
SaAisErrorT saMsgQueueRetentionTimeSet(SaMsgQueueHandleT queue, SaTimeT *retentionTime);
SaAisErrorT saMsgQueueUnlink(SaMsgHandleT handle, const SaNameT *name);

/* Queue groups. */

SaAisErrorT saMsgQueueGroupCreate(SaMsgHandleT handle, const SaNameT *group, SaMsgQueueGroupPolicyT policy);
SaAisErrorT saMsgQueueGroupDelete(SaMsgHandleT handle, const SaNameT *group);
SaAisErrorT saMsgQueueGroupInsert(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue);
SaAisErrorT saMsgQueueGroupRemove(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue);
SaAisErrorT saMsgQueueGroupTrack(SaMsgHandleT handle, const SaNameT *group, SaUint8T flags,
                                 SaMsgQueueGroupNotificationBufferT *buffer);
SaAisErrorT saMsgQueueGroupTrackStop(SaMsgHandleT handle, const SaNameT *group);
SaAisErrorT saMsgQueueGroupNotificationFree(SaMsgHandleT handle, SaMsgQueueGroupNotificationT *notification);

/* Messages. A destination is a queue or a group. After SA_AIS_ERR_TIMEOUT, a message may or may not have been sent. */

SaAisErrorT saMsgMessageSend(SaMsgHandleT handle, const SaNameT *destination, const SaMsgMessageT *message,
                             SaTimeT timeout);
SaAisErrorT saMsgMessageSendAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaNameT *destination,
                                  const SaMsgMessageT *message, SaMsgAckFlagsT flags);
SaAisErrorT saMsgMessageGet(SaMsgQueueHandleT queue, SaMsgMessageT *message, SaTimeT *sendTime, SaMsgSenderIdT *sender,
                            SaTimeT timeout);
SaAisErrorT saMsgMessageDataFree(SaMsgHandleT handle, void *data);
/* Makes all saMsgMessageGet calls that are waiting on the queue return SA_AIS_ERR_INTERRUPT. */
SaAisErrorT saMsgMessageCancel(SaMsgQueueHandleT queue);
SaAisErrorT saMsgMessageSendReceive(SaMsgHandleT handle, const SaNameT *destination, const SaMsgMessageT *message,
                                    SaMsgMessageT *reply, SaTimeT *replyTime, SaTimeT timeout);
SaAisErrorT saMsgMessageReply(SaMsgHandleT handle, const SaMsgMessageT *reply, const SaMsgSenderIdT *sender,
                              SaTimeT timeout);
SaAisErrorT saMsgMessageReplyAsync(SaMsgHandleT handle, SaInvocationT invocation, const SaMsgMessageT *reply,
                                   const SaMsgSenderIdT *sender, SaMsgAckFlagsT flags);

/* Capacity and limits, since B.03.01. */

SaAisErrorT saMsgQueueCapacityThresholdsSet(SaMsgQueueHandleT queue, const SaMsgQueueThresholdsT *thresholds);
SaAisErrorT saMsgQueueCapacityThresholdsGet(SaMsgQueueHandleT queue, SaMsgQueueThresholdsT *thresholds);
SaAisErrorT saMsgMetadataSizeGet(SaMsgHandleT handle, SaUint32T *size);
SaAisErrorT saMsgLimitGet(SaMsgHandleT handle, SaMsgLimitIdT limit, SaLimitValueT *value);

#ifdef __cplusplus
}
#endif

#endif
