/*
 * The SA Forum cluster membership service (CLM), versions B.01.01 and B.04.01: which nodes are members of the cluster.
 * Names that end in _4 belong to B.04.01. Link with -lSaClm. See docs/ais/clm.md.
 */
#ifndef LOCKSTEP_SA_CLM_H
#define LOCKSTEP_SA_CLM_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaClmHandleT;

/* The nodeid in corosync.conf. */
typedef SaUint32T SaClmNodeIdT;
#define SA_CLM_LOCAL_NODE_ID 0xFFFFFFFF

typedef enum { SA_CLM_AF_INET = 1, SA_CLM_AF_INET6 = 2 } SaClmNodeAddressFamilyT;

#define SA_CLM_MAX_ADDRESS_LENGTH 64

/* The address of a node's first link, as text. */
typedef struct {
    SaClmNodeAddressFamilyT family;
    SaUint16T length;
    SaUint8T value[SA_CLM_MAX_ADDRESS_LENGTH];
} SaClmNodeAddressT;

typedef enum {
    SA_CLM_NODE_NO_CHANGE = 1,
    SA_CLM_NODE_JOINED = 2,
    SA_CLM_NODE_LEFT = 3,
    SA_CLM_NODE_RECONFIGURED = 4, /* the name or address has changed */
    SA_CLM_NODE_UNLOCK = 5,       /* never reported by Lockstep */
    SA_CLM_NODE_SHUTDOWN = 6      /* never reported by Lockstep */
} SaClmClusterChangesT;

/* Lockstep reports only completed changes. */
typedef enum {
    SA_CLM_CHANGE_VALIDATE = 1,
    SA_CLM_CHANGE_START = 2,
    SA_CLM_CHANGE_ABORTED = 3,
    SA_CLM_CHANGE_COMPLETED = 4
} SaClmChangeStepT;

typedef enum {
    SA_CLM_CALLBACK_RESPONSE_OK = 1,
    SA_CLM_CALLBACK_RESPONSE_REJECTED = 2,
    SA_CLM_CALLBACK_RESPONSE_ERROR = 3
} SaClmResponseT;

typedef struct {
    SaClmNodeIdT nodeId;
    SaClmNodeAddressT nodeAddress;
    SaNameT nodeName;
    SaBoolT member;
    SaTimeT bootTimestamp;       /* when the local daemon saw the node join */
    SaUint64T initialViewNumber; /* the view in which the local daemon saw the node join */
} SaClmClusterNodeT;

typedef struct {
    SaClmNodeIdT nodeId;
    SaClmNodeAddressT nodeAddress;
    SaNameT nodeName;
    SaNameT executionEnvironment; /* always empty */
    SaBoolT member;
    SaTimeT bootTimestamp;
    SaUint64T initialViewNumber;
} SaClmClusterNodeT_4;

typedef struct {
    SaClmClusterNodeT clusterNode;
    SaClmClusterChangesT clusterChange;
} SaClmClusterNotificationT;

typedef struct {
    SaClmClusterNodeT_4 clusterNode;
    SaClmClusterChangesT clusterChange;
} SaClmClusterNotificationT_4;

typedef struct {
    SaUint64T viewNumber; /* the same on all members; it grows with every change of membership */
    SaUint32T numberOfItems;
    SaClmClusterNotificationT *notification;
} SaClmClusterNotificationBufferT;

typedef struct {
    SaUint64T viewNumber;
    SaUint32T numberOfItems;
    SaClmClusterNotificationT_4 *notification;
} SaClmClusterNotificationBufferT_4;

/* The pointers that a callback receives are valid only until it returns. */
typedef void (*SaClmClusterNodeGetCallbackT)(SaInvocationT invocation, const SaClmClusterNodeT *clusterNode,
                                             SaAisErrorT error);
typedef void (*SaClmClusterNodeGetCallbackT_4)(SaInvocationT invocation, const SaClmClusterNodeT_4 *clusterNode,
                                               SaAisErrorT error);
typedef void (*SaClmClusterTrackCallbackT)(const SaClmClusterNotificationBufferT *notificationBuffer,
                                           SaUint32T numberOfMembers, SaAisErrorT error);
typedef void (*SaClmClusterTrackCallbackT_4)(const SaClmClusterNotificationBufferT_4 *notificationBuffer,
                                             SaUint32T numberOfMembers, SaInvocationT invocation,
                                             const SaNameT *rootCauseEntity, const SaNtfCorrelationIdsT *correlationIds,
                                             SaClmChangeStepT step, SaTimeT timeSupervision, SaAisErrorT error);

typedef struct {
    SaClmClusterNodeGetCallbackT saClmClusterNodeGetCallback;
    SaClmClusterTrackCallbackT saClmClusterTrackCallback;
} SaClmCallbacksT;

typedef struct {
    SaClmClusterNodeGetCallbackT_4 saClmClusterNodeGetCallback;
    SaClmClusterTrackCallbackT_4 saClmClusterTrackCallback;
} SaClmCallbacksT_4;

/* Where a function has two variants, a handle works only with the one that matches its Initialize call. */
SaAisErrorT saClmInitialize(SaClmHandleT *clmHandle, const SaClmCallbacksT *clmCallbacks, SaVersionT *version);
SaAisErrorT saClmInitialize_4(SaClmHandleT *clmHandle, const SaClmCallbacksT_4 *clmCallbacks, SaVersionT *version);
SaAisErrorT saClmSelectionObjectGet(SaClmHandleT clmHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saClmDispatch(SaClmHandleT clmHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saClmFinalize(SaClmHandleT clmHandle);

/*
 * Reports the members, starts tracking changes, or both. With SA_TRACK_CURRENT, the members are stored in the buffer,
 * or passed to the callback if the buffer is NULL. If the buffer's array is NULL, the library allocates one; release it
 * with free() or saClmClusterNotificationFree_4. If the array is too small, the call fails with SA_AIS_ERR_NO_SPACE and
 * sets numberOfItems to the size that is needed.
 */
SaAisErrorT saClmClusterTrack(SaClmHandleT clmHandle, SaUint8T trackFlags,
                              SaClmClusterNotificationBufferT *notificationBuffer);
SaAisErrorT saClmClusterTrack_4(SaClmHandleT clmHandle, SaUint8T trackFlags,
                                SaClmClusterNotificationBufferT_4 *notificationBuffer);
/* Stops tracking changes, and discards the pending track callbacks. */
SaAisErrorT saClmClusterTrackStop(SaClmHandleT clmHandle);
SaAisErrorT saClmClusterNotificationFree_4(SaClmHandleT clmHandle, SaClmClusterNotificationT_4 *notification);

/* These describe a member. A node that is not a member gives SA_AIS_ERR_NOT_EXIST. */
SaAisErrorT saClmClusterNodeGet(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout,
                                SaClmClusterNodeT *clusterNode);
SaAisErrorT saClmClusterNodeGet_4(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout,
                                  SaClmClusterNodeT_4 *clusterNode);
SaAisErrorT saClmClusterNodeGetAsync(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmNodeIdT nodeId);

/* Answers a callback about a planned change. Lockstep sends none, so every invocation is SA_AIS_ERR_INVALID_PARAM. */
SaAisErrorT saClmResponse_4(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmResponseT response);

#ifdef __cplusplus
}
#endif

#endif
