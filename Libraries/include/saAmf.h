/*
 * The SA Forum Availability Management Framework (AMF), version B.01.01: the cluster tells a component when to be
 * active or standby, checks its health, and recovers it when it fails. Link with -lSaAmf. See docs/ais/amf.md.
 */
#ifndef LOCKSTEP_SA_AMF_H
#define LOCKSTEP_SA_AMF_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SA_AMF_B01

typedef SaUint64T SaAmfHandleT;

/* Passive monitoring and health checks. */

typedef SaUint32T SaAmfPmErrorsT;
#define SA_AMF_PM_ZERO_EXIT 0x1
#define SA_AMF_PM_NON_ZERO_EXIT 0x2
#define SA_AMF_PM_ABNORMAL_END 0x4
#define SA_AMF_PM_ALL_ERRORS 0x7

typedef enum {
    SA_AMF_PM_PROC = 1,
    SA_AMF_PM_PROC_AND_DESCENDENTS = 2,
    SA_AMF_PM_ALL_PROCESSES = 3
} SaAmfPmStopQualifierT;

typedef enum {
    SA_AMF_HEALTHCHECK_AMF_INVOKED = 1,      /* AMF invokes the health check callback */
    SA_AMF_HEALTHCHECK_COMPONENT_INVOKED = 2 /* the component calls saAmfHealthcheckConfirm */
} SaAmfHealthcheckInvocationT;

#define SA_AMF_HEALTHCHECK_KEY_MAX 32
typedef struct {
    SaUint8T key[SA_AMF_HEALTHCHECK_KEY_MAX];
    SaUint16T keyLen;
} SaAmfHealthcheckKeyT;

/* The last two are not supported. The three node recoveries all move every workload off the node. */
typedef enum {
    SA_AMF_NO_RECOMMENDATION = 1,
    SA_AMF_COMPONENT_RESTART = 2,
    SA_AMF_COMPONENT_FAILOVER = 3,
    SA_AMF_NODE_SWITCHOVER = 4,
    SA_AMF_NODE_FAILOVER = 5,
    SA_AMF_NODE_FAILFAST = 6,
    SA_AMF_CLUSTER_RESET = 7,
    SA_AMF_APPLICATION_RESTART = 8
} SaAmfRecommendedRecoveryT;

/* Component service instances (CSIs), which are the work that is assigned to components. */

typedef enum {
    SA_AMF_HA_ACTIVE = 1,
    SA_AMF_HA_STANDBY = 2,
    SA_AMF_HA_QUIESCED = 3, /* stop serving, because another component is about to become active */
    SA_AMF_HA_QUIESCING = 4 /* never assigned */
} SaAmfHAStateT;

typedef SaUint32T SaAmfCSIFlagsT;
#define SA_AMF_CSI_ADD_ONE 0x1    /* the CSI is new to the component */
#define SA_AMF_CSI_TARGET_ONE 0x2 /* the component already has the CSI */
#define SA_AMF_CSI_TARGET_ALL 0x4 /* never used: each CSI has its own callback */

typedef enum {
    SA_AMF_CSI_NEW_ASSIGN = 1,
    SA_AMF_CSI_QUIESCED = 2,
    SA_AMF_CSI_NOT_QUIESCED = 3,
    SA_AMF_CSI_STILL_ACTIVE = 4
} SaAmfCSITransitionDescriptorT;

typedef struct {
    SaAmfCSITransitionDescriptorT transitionDescriptor;
    SaNameT activeCompName;
} SaAmfCSIActiveDescriptorT;

typedef struct {
    SaNameT activeCompName; /* empty if no component is active yet */
    SaUint32T standbyRank;
} SaAmfCSIStandbyDescriptorT;

typedef union {
    SaAmfCSIActiveDescriptorT activeDescriptor;
    SaAmfCSIStandbyDescriptorT standbyDescriptor;
} SaAmfCSIStateDescriptorT;

/* Both strings end with a null byte, and are valid until the callback returns. */
typedef struct {
    SaUint8T *attrName;
    SaUint8T *attrValue;
} SaAmfCSIAttributeT;

typedef struct {
    SaAmfCSIAttributeT *attr;
    SaUint32T number;
} SaAmfCSIAttributeListT;

typedef struct {
    SaAmfCSIFlagsT csiFlags;
    SaNameT csiName;
    SaAmfCSIStateDescriptorT csiStateDescriptor;
    SaAmfCSIAttributeListT csiAttr;
} SaAmfCSIDescriptorT;

/* Protection groups. A CSI's protection group consists of the components that it is assigned to. */

typedef struct {
    SaNameT compName;
    SaAmfHAStateT haState;
    SaUint32T rank;
} SaAmfProtectionGroupMemberT;

typedef enum {
    SA_AMF_PROTECTION_GROUP_NO_CHANGE = 1,
    SA_AMF_PROTECTION_GROUP_ADDED = 2,
    SA_AMF_PROTECTION_GROUP_REMOVED = 3,
    SA_AMF_PROTECTION_GROUP_STATE_CHANGE = 4
} SaAmfProtectionGroupChangesT;

typedef struct {
    SaAmfProtectionGroupMemberT member;
    SaAmfProtectionGroupChangesT change;
} SaAmfProtectionGroupNotificationT;

typedef struct {
    SaUint32T numberOfItems;
    SaAmfProtectionGroupNotificationT *notification;
} SaAmfProtectionGroupNotificationBufferT;

/* Callbacks. Answer each one that has an invocation with saAmfResponse. */

typedef void (*SaAmfHealthcheckCallbackT)(SaInvocationT invocation, const SaNameT *compName,
                                          SaAmfHealthcheckKeyT *healthcheckKey);
typedef void (*SaAmfComponentTerminateCallbackT)(SaInvocationT invocation, const SaNameT *compName);
#ifdef LOCKSTEP_OPENAIS_ABI
typedef void (*SaAmfCSISetCallbackT)(SaInvocationT invocation, const SaNameT *compName, SaAmfHAStateT haState,
                                     SaAmfCSIDescriptorT *csiDescriptor);
#else
typedef void (*SaAmfCSISetCallbackT)(SaInvocationT invocation, const SaNameT *compName, SaAmfHAStateT haState,
                                     SaAmfCSIDescriptorT csiDescriptor);
#endif
typedef void (*SaAmfCSIRemoveCallbackT)(SaInvocationT invocation, const SaNameT *compName, const SaNameT *csiName,
                                        SaAmfCSIFlagsT csiFlags);
typedef void (*SaAmfProtectionGroupTrackCallbackT)(const SaNameT *csiName,
                                                   SaAmfProtectionGroupNotificationBufferT *notificationBuffer,
                                                   SaUint32T numberOfMembers, SaAisErrorT error);
/* Proxied components are not supported, so these are never invoked. */
typedef void (*SaAmfProxiedComponentInstantiateCallbackT)(SaInvocationT invocation, const SaNameT *proxiedCompName);
typedef SaAmfProxiedComponentInstantiateCallbackT SaAmfProxiedComponentCleanupCallbackT;
typedef SaAmfProxiedComponentInstantiateCallbackT SaAmfExternalComponentInstantiateCallbackT;
typedef SaAmfProxiedComponentInstantiateCallbackT SaAmfExternalComponentCleanupCallbackT;

typedef struct {
    SaAmfHealthcheckCallbackT saAmfHealthcheckCallback;
    SaAmfComponentTerminateCallbackT saAmfComponentTerminateCallback;
    SaAmfCSISetCallbackT saAmfCSISetCallback;
    SaAmfCSIRemoveCallbackT saAmfCSIRemoveCallback;
    SaAmfProtectionGroupTrackCallbackT saAmfProtectionGroupTrackCallback;
#ifdef LOCKSTEP_OPENAIS_ABI
    SaAmfExternalComponentInstantiateCallbackT saAmfExternalComponentInstantiateCallback;
    SaAmfExternalComponentCleanupCallbackT saAmfExternalComponentCleanupCallback;
#else
    SaAmfProxiedComponentInstantiateCallbackT saAmfProxiedComponentInstantiateCallback;
    SaAmfProxiedComponentCleanupCallbackT saAmfProxiedComponentCleanupCallback;
#endif
} SaAmfCallbacksT;

/* Sessions. `callbacks` may be NULL. The supported version is written to `version`. */

SaAisErrorT saAmfInitialize(SaAmfHandleT *amfHandle, const SaAmfCallbacksT *callbacks, SaVersionT *version);
SaAisErrorT saAmfSelectionObjectGet(SaAmfHandleT amfHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saAmfDispatch(SaAmfHandleT amfHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saAmfFinalize(SaAmfHandleT amfHandle);

/* Components. `proxyCompName` must be NULL. */

/* Returns the name that the cluster started this process under. */
SaAisErrorT saAmfComponentNameGet(SaAmfHandleT amfHandle, SaNameT *compName);
/* Requires the terminate, CSI set and CSI remove callbacks. */
SaAisErrorT saAmfComponentRegister(SaAmfHandleT amfHandle, const SaNameT *compName, const SaNameT *proxyCompName);
/* This counts as a failure, unless the component has been told to terminate. So do finalizing and exiting. */
SaAisErrorT saAmfComponentUnregister(SaAmfHandleT amfHandle, const SaNameT *compName, const SaNameT *proxyCompName);
/* Any `error` other than SA_AIS_OK is a failure of the component. */
SaAisErrorT saAmfResponse(SaAmfHandleT amfHandle, SaInvocationT invocation, SaAisErrorT error);
SaAisErrorT saAmfHAStateGet(SaAmfHandleT amfHandle, const SaNameT *compName, const SaNameT *csiName,
                            SaAmfHAStateT *haState);
/* Fails with SA_AIS_ERR_INVALID_PARAM, because no invocation assigns the quiescing state. */
SaAisErrorT saAmfCSIQuiescingComplete(SaAmfHandleT amfHandle, SaInvocationT invocation, SaAisErrorT error);

/* Failure detection. The component must be on the local node. */

/* Any exit of the process is a failure, whatever `pmErrors` selects. Descendants are not monitored. */
SaAisErrorT saAmfPmStart(SaAmfHandleT amfHandle, const SaNameT *compName, SaUint64T processId,
                         SaInt32T descendentsTreeDepth, SaAmfPmErrorsT pmErrors,
                         SaAmfRecommendedRecoveryT recommendedRecovery);
SaAisErrorT saAmfPmStop(SaAmfHandleT amfHandle, const SaNameT *compName, SaAmfPmStopQualifierT stopQualifier,
                        SaInt64T processId, SaAmfPmErrorsT pmErrors);
/* The key must be configured in amf.conf. */
SaAisErrorT saAmfHealthcheckStart(SaAmfHandleT amfHandle, const SaNameT *compName,
                                  const SaAmfHealthcheckKeyT *healthcheckKey,
                                  SaAmfHealthcheckInvocationT invocationType,
                                  SaAmfRecommendedRecoveryT recommendedRecovery);
SaAisErrorT saAmfHealthcheckConfirm(SaAmfHandleT amfHandle, const SaNameT *compName,
                                    const SaAmfHealthcheckKeyT *healthcheckKey, SaAisErrorT healthcheckResult);
SaAisErrorT saAmfHealthcheckStop(SaAmfHandleT amfHandle, const SaNameT *compName,
                                 const SaAmfHealthcheckKeyT *healthcheckKey);
SaAisErrorT saAmfComponentErrorReport(SaAmfHandleT amfHandle, const SaNameT *erroneousComponent,
                                      SaTimeT errorDetectionTime, SaAmfRecommendedRecoveryT recommendedRecovery,
                                      SaNtfIdentifierT ntfIdentifier);
/* Recovery starts at once, so this fails with SA_AIS_ERR_BAD_OPERATION for a component that has failed. */
SaAisErrorT saAmfComponentErrorClear(SaAmfHandleT amfHandle, const SaNameT *compName, SaNtfIdentifierT ntfIdentifier);

/* Protection groups. */

/*
 * With SA_TRACK_CURRENT, the members are stored in `notificationBuffer`, or passed to the callback if it is NULL. If
 * its `notification` is NULL, an array is allocated; release that with saAmfProtectionGroupNotificationFree or free.
 */
SaAisErrorT saAmfProtectionGroupTrack(SaAmfHandleT amfHandle, const SaNameT *csiName, SaUint8T trackFlags,
                                      SaAmfProtectionGroupNotificationBufferT *notificationBuffer);
SaAisErrorT saAmfProtectionGroupTrackStop(SaAmfHandleT amfHandle, const SaNameT *csiName);
SaAisErrorT saAmfProtectionGroupNotificationFree(SaAmfHandleT amfHandle,
                                                 SaAmfProtectionGroupNotificationT *notification);

#ifdef __cplusplus
}
#endif

#endif
