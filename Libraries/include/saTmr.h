/*
 * The SA Forum timer service (TMR), version A.01.01: timers that belong to one process. It works without the daemon.
 * Link with -lSaTmr. See docs/ais/tmr.md.
 */
#ifndef LOCKSTEP_SA_TMR_H
#define LOCKSTEP_SA_TMR_H

#include "saAis.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef SaUint64T SaTmrHandleT;
typedef SaUint64T SaTmrTimerIdT;

typedef enum {
    SA_TIME_ABSOLUTE = 1, /* a time on the system clock; the timer follows changes of that clock */
    SA_TIME_DURATION = 2  /* a time from now, on the monotonic clock */
} SaTmrTimeTypeT;

typedef struct {
    SaTmrTimeTypeT type;
    SaTimeT initialExpirationTime;
    SaTimeT timerPeriodDuration; /* 0 if the timer expires only once */
} SaTmrTimerAttributesT;

/*
 * expirationCount is the number of expirations since the timer was started or rescheduled. It grows by more than 1 if
 * expirations were skipped, or if the application did not dispatch in time.
 */
typedef void (*SaTmrTimerExpiredCallbackT)(SaTmrTimerIdT timerId, const void *timerData, SaUint64T expirationCount);

typedef struct {
    SaTmrTimerExpiredCallbackT saTmrTimerExpiredCallback;
} SaTmrCallbacksT;

SaAisErrorT saTmrInitialize(SaTmrHandleT *tmrHandle, const SaTmrCallbacksT *timerCallbacks, SaVersionT *version);
SaAisErrorT saTmrSelectionObjectGet(SaTmrHandleT tmrHandle, SaSelectionObjectT *selectionObject);
SaAisErrorT saTmrDispatch(SaTmrHandleT tmrHandle, SaDispatchFlagsT dispatchFlags);
SaAisErrorT saTmrFinalize(SaTmrHandleT tmrHandle);

/*
 * Starts a timer, and stores the time of the call in callTime. The timer exists until it is canceled or, if it expires
 * only once, until its callback is invoked. After that, its ID gives SA_AIS_ERR_NOT_EXIST.
 */
SaAisErrorT saTmrTimerStart(SaTmrHandleT tmrHandle, const SaTmrTimerAttributesT *timerAttributes, const void *timerData,
                            SaTmrTimerIdT *timerId, SaTimeT *callTime);
/* Restarts a timer with new attributes, and discards its pending callback. */
SaAisErrorT saTmrTimerReschedule(SaTmrHandleT tmrHandle, SaTmrTimerIdT timerId,
                                 const SaTmrTimerAttributesT *timerAttributes, SaTimeT *callTime);
/* Deletes a timer and its pending callback, and returns the data that it was started with. */
SaAisErrorT saTmrTimerCancel(SaTmrHandleT tmrHandle, SaTmrTimerIdT timerId, void **timerDataP);
/* Omits the callback for a periodic timer's next expiration. Other timers give SA_AIS_ERR_NOT_EXIST. */
SaAisErrorT saTmrPeriodicTimerSkip(SaTmrHandleT tmrHandle, SaTmrTimerIdT timerId);
/* Returns the time until the next callback is due, or 0 if it is overdue. */
SaAisErrorT saTmrTimerRemainingTimeGet(SaTmrHandleT tmrHandle, SaTmrTimerIdT timerId, SaTimeT *remainingTime);
SaAisErrorT saTmrTimerAttributesGet(SaTmrHandleT tmrHandle, SaTmrTimerIdT timerId,
                                    SaTmrTimerAttributesT *timerAttributes);

/* Returns the time on the system clock. */
SaAisErrorT saTmrTimeGet(SaTmrHandleT tmrHandle, SaTimeT *currentTime);
/* Returns the resolution of the clock. */
SaAisErrorT saTmrClockTickGet(SaTmrHandleT tmrHandle, SaTimeT *clockTick);

#ifdef __cplusplus
}
#endif

#endif
