/*
 * The SA Forum checkpoint service (CKPT), versions B.01.01 and B.02.02, with OpenSAF's B.02.03 extensions: named data
 * that is kept in memory on every node, so that a standby process can take over. Link with -lSaCkpt. See
 * docs/ais/ckpt.md.
 */
#ifndef LOCKSTEP_SA_CKPT_H
#define LOCKSTEP_SA_CKPT_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaCkptHandleT;
typedef SaUint64T SaCkptCheckpointHandleT;
typedef SaUint64T SaCkptSectionIterationHandleT;

/* Exactly one of the three WR flags is required. Lockstep updates all replicas synchronously with each of them. */
typedef SaUint32T SaCkptCheckpointCreationFlagsT;
#define SA_CKPT_WR_ALL_REPLICAS 0x1
#define SA_CKPT_WR_ACTIVE_REPLICA 0x2
#define SA_CKPT_WR_ACTIVE_REPLICA_WEAK 0x4
#define SA_CKPT_CHECKPOINT_COLLOCATED 0x8 /* with an ACTIVE_REPLICA flag, call saCkptActiveReplicaSet before use */

typedef SaUint32T SaCkptCheckpointOpenFlagsT;
#define SA_CKPT_CHECKPOINT_READ 0x1
#define SA_CKPT_CHECKPOINT_WRITE 0x2
#define SA_CKPT_CHECKPOINT_CREATE 0x4

typedef struct {
    SaCkptCheckpointCreationFlagsT creationFlags;
    SaSizeT checkpointSize;    /* at most maxSections times maxSectionSize; not enforced on writes */
    SaTimeT retentionDuration; /* how long the checkpoint is kept after the last close, in nanoseconds */
    SaUint32T maxSections;     /* if it is 1, the checkpoint consists of the default section */
    SaSizeT maxSectionSize;
    SaSizeT maxSectionIdSize;
} SaCkptCheckpointCreationAttributesT;

typedef struct {
    SaUint16T idLen;
    SaUint8T *id;
} SaCkptSectionIdT;

/* Initializers for SaCkptSectionIdT. */
#define SA_CKPT_DEFAULT_SECTION_ID {0, 0}
#define SA_CKPT_GENERATED_SECTION_ID {0, 0}

typedef struct {
    SaCkptSectionIdT *sectionId;
    SaTimeT expirationTime; /* in nanoseconds since 1970, or SA_TIME_END */
} SaCkptSectionCreationAttributesT;

typedef enum { SA_CKPT_SECTION_VALID = 1, SA_CKPT_SECTION_CORRUPTED = 2 } SaCkptSectionStateT;

typedef struct {
    SaCkptSectionIdT sectionId;
    SaTimeT expirationTime;
    SaSizeT sectionSize;
    SaCkptSectionStateT sectionState;
    SaTimeT lastUpdate;
} SaCkptSectionDescriptorT;

typedef enum {
    SA_CKPT_SECTIONS_FOREVER = 1,
    SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME = 2,
    SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME = 3,
    SA_CKPT_SECTIONS_CORRUPTED = 4,
    SA_CKPT_SECTIONS_ANY = 5
} SaCkptSectionsChosenT;

typedef struct {
    SaCkptSectionIdT sectionId;
    void *dataBuffer;
    SaSizeT dataSize;
    SaOffsetT dataOffset; /* the position in the section */
    SaSizeT readSize;     /* set by saCkptCheckpointRead */
} SaCkptIOVectorElementT;

/* Two sizes have 32 bits in OpenAIS and 64 bits in OpenSAF. */
#ifdef LOCKSTEP_OPENAIS_ABI
typedef SaUint32T LockstepCkptSizeT;
#else
typedef SaSizeT LockstepCkptSizeT;
#endif

typedef struct {
    SaCkptCheckpointCreationAttributesT checkpointCreationAttributes;
    SaUint32T numberOfSections;
    LockstepCkptSizeT memoryUsed; /* the bytes of data in all sections */
} SaCkptCheckpointDescriptorT;

/* These two types describe notifications, which Lockstep does not send. */
typedef enum {
    SA_CKPT_SECTION_RESOURCES_EXHAUSTED = 1,
    SA_CKPT_SECTION_RESOURCES_AVAILABLE = 2
} SaCkptCheckpointStatusT;
typedef enum { SA_CKPT_CHECKPOINT_STATUS = 1 } SaCkptStateT;

typedef void (*SaCkptCheckpointOpenCallbackT)(SaInvocationT invocation, SaCkptCheckpointHandleT checkpointHandle,
                                              SaAisErrorT error);
typedef void (*SaCkptCheckpointSynchronizeCallbackT)(SaInvocationT invocation, SaAisErrorT error);
/* Reports the ranges that changed, without their data. The vector is valid until the callback returns. */
typedef void (*SaCkptCheckpointTrackCallbackT)(SaCkptCheckpointHandleT checkpointHandle,
                                               SaCkptIOVectorElementT *ioVector, SaUint32T numberOfElements);

typedef struct {
    SaCkptCheckpointOpenCallbackT saCkptCheckpointOpenCallback;
    SaCkptCheckpointSynchronizeCallbackT saCkptCheckpointSynchronizeCallback;
} SaCkptCallbacksT;

typedef struct {
    SaCkptCheckpointOpenCallbackT saCkptCheckpointOpenCallback;
    SaCkptCheckpointSynchronizeCallbackT saCkptCheckpointSynchronizeCallback;
    SaCkptCheckpointTrackCallbackT saCkptCheckpointTrackCallback;
} SaCkptCallbacksT_2;

/* Sessions. `callbacks` may be NULL. The supported version is written to `version`. */

SaAisErrorT saCkptInitialize(SaCkptHandleT *ckptHandle, const SaCkptCallbacksT *callbacks, SaVersionT *version);
/* Requires version B.02.03. */
SaAisErrorT saCkptInitialize_2(SaCkptHandleT *ckptHandle, const SaCkptCallbacksT_2 *callbacks, SaVersionT *version);
SaAisErrorT saCkptSelectionObjectGet(SaCkptHandleT ckptHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saCkptDispatch(SaCkptHandleT ckptHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saCkptFinalize(SaCkptHandleT ckptHandle);

/* Checkpoints. */

/* `attributes` is required with SA_CKPT_CHECKPOINT_CREATE, and must be NULL without it. */
SaAisErrorT saCkptCheckpointOpen(SaCkptHandleT ckptHandle, const SaNameT *name,
                                 const SaCkptCheckpointCreationAttributesT *attributes,
                                 SaCkptCheckpointOpenFlagsT flags, SaTimeT timeout,
                                 SaCkptCheckpointHandleT *checkpointHandle);
SaAisErrorT saCkptCheckpointOpenAsync(SaCkptHandleT ckptHandle, SaInvocationT invocation, const SaNameT *name,
                                      const SaCkptCheckpointCreationAttributesT *attributes,
                                      SaCkptCheckpointOpenFlagsT flags);
SaAisErrorT saCkptCheckpointClose(SaCkptCheckpointHandleT checkpointHandle);
/* Removes the name at once. Open handles keep working until they are closed. */
SaAisErrorT saCkptCheckpointUnlink(SaCkptHandleT ckptHandle, const SaNameT *name);
SaAisErrorT saCkptCheckpointRetentionDurationSet(SaCkptCheckpointHandleT checkpointHandle, SaTimeT retentionDuration);
SaAisErrorT saCkptActiveReplicaSet(SaCkptCheckpointHandleT checkpointHandle);
SaAisErrorT saCkptCheckpointStatusGet(SaCkptCheckpointHandleT checkpointHandle, SaCkptCheckpointDescriptorT *status);
SaAisErrorT saCkptCheckpointSynchronize(SaCkptCheckpointHandleT checkpointHandle, SaTimeT timeout);
SaAisErrorT saCkptCheckpointSynchronizeAsync(SaCkptCheckpointHandleT checkpointHandle, SaInvocationT invocation);

/* Sections. */

/* If the ID is SA_CKPT_GENERATED_SECTION_ID, it is replaced by a new ID. Release that with saCkptSectionIdFree. */
SaAisErrorT saCkptSectionCreate(SaCkptCheckpointHandleT checkpointHandle, SaCkptSectionCreationAttributesT *attributes,
                                const void *initialData, LockstepCkptSizeT initialDataSize);
SaAisErrorT saCkptSectionIdFree(SaCkptCheckpointHandleT checkpointHandle, SaUint8T *id);
SaAisErrorT saCkptSectionDelete(SaCkptCheckpointHandleT checkpointHandle, const SaCkptSectionIdT *sectionId);
SaAisErrorT saCkptSectionExpirationTimeSet(SaCkptCheckpointHandleT checkpointHandle, const SaCkptSectionIdT *sectionId,
                                           SaTimeT expirationTime);
SaAisErrorT saCkptSectionIterationInitialize(SaCkptCheckpointHandleT checkpointHandle,
                                             SaCkptSectionsChosenT sectionsChosen, SaTimeT expirationTime,
                                             SaCkptSectionIterationHandleT *iterationHandle);
/* Returns sections in the order of their IDs, then SA_AIS_ERR_NO_SECTIONS. The IDs belong to the iteration. */
SaAisErrorT saCkptSectionIterationNext(SaCkptSectionIterationHandleT iterationHandle,
                                       SaCkptSectionDescriptorT *descriptor);
SaAisErrorT saCkptSectionIterationFinalize(SaCkptSectionIterationHandleT iterationHandle);

/* Data. `erroneousVectorIndex` may be NULL. */

/* If an element fails, the elements before it may have been written. */
SaAisErrorT saCkptCheckpointWrite(SaCkptCheckpointHandleT checkpointHandle, const SaCkptIOVectorElementT *ioVector,
                                  SaUint32T numberOfElements, SaUint32T *erroneousVectorIndex);
SaAisErrorT saCkptSectionOverwrite(SaCkptCheckpointHandleT checkpointHandle, const SaCkptSectionIdT *sectionId,
                                   const void *dataBuffer, SaSizeT dataSize);
/*
 * If an element's buffer is NULL, the rest of the section is read into a new buffer, unless that would be empty.
 * Release the buffer with saCkptIOVectorElementDataFree.
 */
SaAisErrorT saCkptCheckpointRead(SaCkptCheckpointHandleT checkpointHandle, SaCkptIOVectorElementT *ioVector,
                                 SaUint32T numberOfElements, SaUint32T *erroneousVectorIndex);
SaAisErrorT saCkptIOVectorElementDataFree(SaCkptCheckpointHandleT checkpointHandle, void *data);

/* Tracking (B.02.03). */

/* Invokes the track callback whenever a section changes in a checkpoint that the session has open. */
SaAisErrorT saCkptTrack(SaCkptHandleT ckptHandle);
SaAisErrorT saCkptTrackStop(SaCkptHandleT ckptHandle);
/* As in OpenSAF, these two return SA_AIS_ERR_NOT_SUPPORTED. */
SaAisErrorT saCkptCheckpointTrack(SaCkptCheckpointHandleT checkpointHandle);
SaAisErrorT saCkptCheckpointTrackStop(SaCkptCheckpointHandleT checkpointHandle);

#ifdef __cplusplus
}
#endif

#endif
