/*
 * The lock service of the SA Forum AIS, versions B.01.01 to B.03.01: shared and exclusive locks across the cluster.
 * docs/ais/lck.md in Lockstep's documentation describes its guarantees and limits.
 */
#ifndef LOCKSTEP_SA_LCK_H
#define LOCKSTEP_SA_LCK_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaLckHandleT;
typedef SaUint64T SaLckResourceHandleT;
typedef SaUint64T SaLckLockIdT;
/* A value that a request passes to the waiter callbacks of the locks that block it. */
typedef SaUint64T SaLckWaiterSignalT;

typedef SaUint32T SaLckResourceOpenFlagsT;
#define SA_LCK_RESOURCE_CREATE 0x1

typedef SaUint32T SaLckLockFlagsT;
#define SA_LCK_LOCK_NO_QUEUE 0x1 /* do not wait */
#define SA_LCK_LOCK_ORPHAN 0x2   /* if the owner goes away without unlocking, keep the lock until it is purged */

typedef SaUint32T SaLckOptionsT;
#define SA_LCK_OPT_ORPHAN_LOCKS 0x1
#define SA_LCK_OPT_DEADLOCK_DETECTION 0x2

typedef enum {
    SA_LCK_PR_LOCK_MODE = 1, /* shared ("protected read") */
    SA_LCK_EX_LOCK_MODE = 2  /* exclusive */
} SaLckLockModeT;

typedef enum {
    SA_LCK_LOCK_GRANTED = 1,
    SA_LCK_LOCK_DEADLOCK = 2,
    SA_LCK_LOCK_NOT_QUEUED = 3,
    SA_LCK_LOCK_ORPHANED = 4,    /* an orphan blocks a request that has SA_LCK_LOCK_ORPHAN */
    SA_LCK_LOCK_NO_MORE = 5,     /* too many locks; version B.03 returns SA_AIS_ERR_NO_RESOURCES instead */
    SA_LCK_LOCK_DUPLICATE_EX = 6 /* the resource handle already holds or awaits an exclusive lock */
} SaLckLockStatusT;

typedef enum { SA_LCK_MAX_NUM_LOCKS_ID = 1 } SaLckLimitIdT;

typedef void (*SaLckResourceOpenCallbackT)(SaInvocationT invocation, SaLckResourceHandleT resource, SaAisErrorT error);
typedef void (*SaLckLockGrantCallbackT)(SaInvocationT invocation, SaLckLockStatusT status, SaAisErrorT error);
/* Tells the holder of `lock` that it is blocking a request. */
typedef void (*SaLckLockWaiterCallbackT)(SaLckWaiterSignalT waiterSignal, SaLckLockIdT lock, SaLckLockModeT held,
                                         SaLckLockModeT requested);
typedef void (*SaLckResourceUnlockCallbackT)(SaInvocationT invocation, SaAisErrorT error);

#ifdef LOCKSTEP_OPENAIS_ABI
/* OpenAIS spells the name this way. */
typedef SaLckLockGrantCallbackT SaLckLockGrantcallbackT;
#endif

typedef struct {
    SaLckResourceOpenCallbackT saLckResourceOpenCallback;
    SaLckLockGrantCallbackT saLckLockGrantCallback;
    SaLckLockWaiterCallbackT saLckLockWaiterCallback;
    SaLckResourceUnlockCallbackT saLckResourceUnlockCallback;
} SaLckCallbacksT;

SaAisErrorT saLckInitialize(SaLckHandleT *handle, const SaLckCallbacksT *callbacks, SaVersionT *version);
SaAisErrorT saLckSelectionObjectGet(SaLckHandleT handle, SaSelectionObjectT *selectionObject);
SaAisErrorT saLckOptionCheck(SaLckHandleT handle, SaLckOptionsT *options);
SaAisErrorT saLckLimitGet(SaLckHandleT handle, SaLckLimitIdT limit, SaLimitValueT *value);
SaAisErrorT saLckDispatch(SaLckHandleT handle, SaDispatchFlagsT flags);
SaAisErrorT saLckFinalize(SaLckHandleT handle);

SaAisErrorT saLckResourceOpen(SaLckHandleT handle, const SaNameT *name, SaLckResourceOpenFlagsT flags, SaTimeT timeout,
                              SaLckResourceHandleT *resource);
SaAisErrorT saLckResourceOpenAsync(SaLckHandleT handle, SaInvocationT invocation, const SaNameT *name,
                                   SaLckResourceOpenFlagsT flags);
/* Also releases the handle's locks and cancels its requests. */
SaAisErrorT saLckResourceClose(SaLckResourceHandleT resource);

/* SA_AIS_OK does not mean that the lock was granted. Check `status` too. */
SaAisErrorT saLckResourceLock(SaLckResourceHandleT resource, SaLckLockIdT *lock, SaLckLockModeT mode,
                              SaLckLockFlagsT flags, SaLckWaiterSignalT waiterSignal, SaTimeT timeout,
                              SaLckLockStatusT *status);
/* The request has no timeout. To cancel it, unlock `lock`. */
SaAisErrorT saLckResourceLockAsync(SaLckResourceHandleT resource, SaInvocationT invocation, SaLckLockIdT *lock,
                                   SaLckLockModeT mode, SaLckLockFlagsT flags, SaLckWaiterSignalT waiterSignal);
SaAisErrorT saLckResourceUnlock(SaLckLockIdT lock, SaTimeT timeout);
SaAisErrorT saLckResourceUnlockAsync(SaInvocationT invocation, SaLckLockIdT lock);
/* Releases the resource's orphan locks. */
SaAisErrorT saLckLockPurge(SaLckResourceHandleT resource);

/*
 * A Lockstep extension. Stores the fencing token of a granted lock, which is larger than that of every earlier
 * conflicting lock. After saLckResourceLockAsync, it is available once the grant callback has been invoked. Returns
 * SA_AIS_ERR_NOT_EXIST if the lock is not held, and SA_AIS_ERR_BAD_HANDLE if the connection to the daemon has been lost.
 */
SaAisErrorT saLckLockstepFencingTokenGet(SaLckLockIdT lock, SaUint64T *token);

#ifdef __cplusplus
}
#endif

#endif
