/*
 * The types and constants that all services of the SA Forum Application Interface Specification (AIS) share.
 *
 * The definitions match OpenSAF's. If LOCKSTEP_OPENAIS_ABI is defined, as it is by the headers in <openais/>, they
 * match those of OpenAIS instead.
 */
#ifndef LOCKSTEP_SA_AIS_H
#define LOCKSTEP_SA_AIS_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The sizes are the same in both variants, but compilers distinguish the types in pointers and format strings. */
#ifdef LOCKSTEP_OPENAIS_ABI
typedef int8_t SaInt8T;
typedef int64_t SaInt64T;
typedef uint64_t SaUint64T;
#else
typedef char SaInt8T;
__extension__ typedef long long SaInt64T;
__extension__ typedef unsigned long long SaUint64T;
#endif
typedef int16_t SaInt16T;
typedef int32_t SaInt32T;
typedef uint8_t SaUint8T;
typedef uint16_t SaUint16T;
typedef uint32_t SaUint32T;
typedef float SaFloatT;
typedef double SaDoubleT;
typedef char *SaStringT;
typedef const char *SaConstStringT;

typedef enum { SA_FALSE = 0, SA_TRUE = 1 } SaBoolT;

typedef SaUint64T SaSizeT;
typedef SaUint64T SaOffsetT;
/* A value that the application chooses, to match a callback with the call that caused it. */
typedef SaUint64T SaInvocationT;
/* A file descriptor that is readable while a callback is pending, or after the connection to the daemon is lost. */
typedef SaUint64T SaSelectionObjectT;

#define SA_HANDLE_INVALID 0ULL

/* A duration in nanoseconds, or an absolute time in nanoseconds since 1970. */
typedef SaInt64T SaTimeT;

#define SA_TIME_BEGIN 0LL
#define SA_TIME_END 0x7FFFFFFFFFFFFFFFLL
#define SA_TIME_MAX SA_TIME_END
#define SA_TIME_UNKNOWN (-SA_TIME_END - 1)
#define SA_TIME_ONE_MICROSECOND 1000LL
#define SA_TIME_ONE_MILLISECOND 1000000LL
#define SA_TIME_ONE_SECOND 1000000000LL
#define SA_TIME_ONE_MINUTE 60000000000LL
#define SA_TIME_ONE_HOUR 3600000000000LL
#define SA_TIME_ONE_DAY 86400000000000LL

#define SA_MAX_UNEXTENDED_NAME_LENGTH 256

/* The name of an object. Programs that define SA_EXTENDED_NAME_SOURCE access it only through the functions below. */
#ifdef SA_EXTENDED_NAME_SOURCE
typedef struct {
    SaUint16T _opaque[1 + SA_MAX_UNEXTENDED_NAME_LENGTH / 2];
} SaNameT;
#else
#define SA_MAX_NAME_LENGTH 256
typedef struct {
    SaUint16T length;
    SaUint8T value[SA_MAX_NAME_LENGTH];
} SaNameT;
#endif

/*
 * Sets a name. A string of up to 255 bytes is copied. A longer one, of up to 2,048 bytes, must stay valid while the
 * name is in use, and is accepted only if the environment variable SA_ENABLE_EXTENDED_NAMES is 1.
 */
void saAisNameLend(SaConstStringT value, SaNameT *name);

/* Returns the string in a name that was set by saAisNameLend or by a service. Do not free it. */
SaConstStringT saAisNameBorrow(const SaNameT *name);

/* The version of a service's interface, such as {'B', 1, 1}. */
typedef struct {
#ifdef LOCKSTEP_OPENAIS_ABI
    char releaseCode;
#else
    SaUint8T releaseCode;
#endif
    SaUint8T majorVersion;
    SaUint8T minorVersion;
} SaVersionT;

typedef struct {
    SaSizeT bufferSize;
    SaUint8T *bufferAddr;
} SaAnyT;

/* The result of the LimitGet functions. The limit's ID determines which member is set. */
typedef union {
    SaInt64T int64Value;
    SaUint64T uint64Value;
    SaTimeT timeValue;
    SaFloatT floatValue;
    SaDoubleT doubleValue;
} SaLimitValueT;

/* Identifies a notification. Lockstep has no notification service, but some functions take such an argument. */
typedef SaUint64T SaNtfIdentifierT;

typedef struct {
    SaNtfIdentifierT rootCorrelationId;
    SaNtfIdentifierT parentCorrelationId;
    SaNtfIdentifierT notificationId;
} SaNtfCorrelationIdsT;

/* Flags of the Track functions. */
#define SA_TRACK_CURRENT 0x01       /* report the current state once */
#define SA_TRACK_CHANGES 0x02       /* after each change, report all entries */
#define SA_TRACK_CHANGES_ONLY 0x04  /* after each change, report the entries that changed */
#define SA_TRACK_LOCAL 0x08         /* report only the local node */
#define SA_TRACK_START_STEP 0x10    /* also report a planned change before it is made */
#define SA_TRACK_VALIDATE_STEP 0x20 /* also ask whether a planned change may be made */

typedef enum {
    SA_DISPATCH_ONE = 1,     /* invoke one pending callback, if there is one */
    SA_DISPATCH_ALL = 2,     /* invoke all pending callbacks */
    SA_DISPATCH_BLOCKING = 3 /* invoke callbacks as they arrive, until the handle is finalized */
} SaDispatchFlagsT;

typedef enum {
    SA_AIS_OK = 1,
    SA_AIS_ERR_LIBRARY = 2,
    SA_AIS_ERR_VERSION = 3,
    SA_AIS_ERR_INIT = 4,      /* a callback that the call needs was not passed to Initialize */
    SA_AIS_ERR_TIMEOUT = 5,   /* the call may or may not have taken effect */
    SA_AIS_ERR_TRY_AGAIN = 6, /* the call had no effect */
    SA_AIS_ERR_INVALID_PARAM = 7,
    SA_AIS_ERR_NO_MEMORY = 8,
    SA_AIS_ERR_BAD_HANDLE = 9, /* also after the daemon has restarted: finalize, and initialize again */
    SA_AIS_ERR_BUSY = 10,
    SA_AIS_ERR_ACCESS = 11,
    SA_AIS_ERR_NOT_EXIST = 12,
    SA_AIS_ERR_NAME_TOO_LONG = 13,
    SA_AIS_ERR_EXIST = 14,
    SA_AIS_ERR_NO_SPACE = 15,
    SA_AIS_ERR_INTERRUPT = 16,
    SA_AIS_ERR_NAME_NOT_FOUND = 17,
    SA_AIS_ERR_NO_RESOURCES = 18,
    SA_AIS_ERR_NOT_SUPPORTED = 19,
    SA_AIS_ERR_BAD_OPERATION = 20,
    SA_AIS_ERR_FAILED_OPERATION = 21,
    SA_AIS_ERR_MESSAGE_ERROR = 22,
    SA_AIS_ERR_QUEUE_FULL = 23,
    SA_AIS_ERR_QUEUE_NOT_AVAILABLE = 24,
    SA_AIS_ERR_BAD_FLAGS = 25,
    SA_AIS_ERR_TOO_BIG = 26,
    SA_AIS_ERR_NO_SECTIONS = 27,
    SA_AIS_ERR_NO_OP = 28,
    SA_AIS_ERR_REPAIR_PENDING = 29,
    SA_AIS_ERR_NO_BINDINGS = 30,
    SA_AIS_ERR_UNAVAILABLE = 31,
    SA_AIS_ERR_CAMPAIGN_ERROR_DETECTED = 32,
    SA_AIS_ERR_CAMPAIGN_PROC_FAILED = 33,
    SA_AIS_ERR_CAMPAIGN_CANCELED = 34,
    SA_AIS_ERR_CAMPAIGN_FAILED = 35,
    SA_AIS_ERR_CAMPAIGN_SUSPENDED = 36,
    SA_AIS_ERR_CAMPAIGN_SUSPENDING = 37,
    SA_AIS_ERR_ACCESS_DENIED = 38,
    SA_AIS_ERR_NOT_READY = 39,
    SA_AIS_ERR_DEPLOYMENT = 40,
    SA_AIS_ERR_SECURITY = 100 /* defined by OpenAIS; Lockstep never returns it */
} SaAisErrorT;

typedef enum {
    SA_SVC_HPI = 1,
    SA_SVC_AMF = 2,
    SA_SVC_CLM = 3,
    SA_SVC_CKPT = 4,
    SA_SVC_EVT = 5,
    SA_SVC_MSG = 6,
    SA_SVC_LCK = 7,
    SA_SVC_IMMS = 8,
    SA_SVC_LOG = 9,
    SA_SCV_LOG = 9, /* OpenSAF's spelling */
    SA_SVC_NTF = 10,
    SA_SVC_NAM = 11,
    SA_SVC_TMR = 12,
    SA_SVC_SMF = 13,
    SA_SVC_SEC = 14,
    SA_SVC_PLM = 15
} SaServicesT;

#ifdef __cplusplus
}
#endif

#endif
