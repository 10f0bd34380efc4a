/* libSaLck. Sources/AIS/AISServices/Locks/LockOperation.swift describes the requests and callbacks. */
#include "client.h"

#include <saLck.h>
#include <stdatomic.h>
#include <stdlib.h>

enum operation { OPEN = 1, CLOSE, LOCK, RELEASE, PURGE };
enum { WAITER_CALLBACK = 1 };
enum { WAITS_FOR_OWN_LOCKS = 0x10000 };

/* LockLimits.locksPerSession in the daemon. */
#define LOCKS_PER_SESSION 1000
/* The service enforces timeouts. The library waits this much longer, in case the service is not answering. */
#define GRACE_PERIOD (3 * SA_TIME_ONE_SECOND)

struct session {
    struct ais_session base;
    SaLckCallbacksT callbacks;
};

struct resource {
    struct ais_object object; /* the parent is the session */
};

struct lock {
    struct ais_object object; /* the parent is the resource */
    /* One use until the lock ends, and one for each outstanding callback. The object is removed when none is left, so a
     * callback that cannot find its lock knows that the resource has been closed. */
    atomic_uint uses;
    atomic_bool is_unlocking;
    atomic_bool has_ended;  /* it was refused, cancelled or released */
    _Atomic uint64_t token; /* 0 until the lock is granted */
};

static bool dispatch(struct ais_session *base, struct ais_message *message);

static const struct ais_library library = {
    .class = {.size = sizeof(struct session)}, .service = AIS_LOCKS, .dispatch = dispatch};
static const struct ais_class resource_class = {.size = sizeof(struct resource)};
static const struct ais_class lock_class = {.size = sizeof(struct lock)};

/* The number of sessions that have not been finalized. */
static atomic_uint session_count;

static struct session *session_of_resource(struct resource *resource) {
    return (struct session *)resource->object.parent;
}

static struct session *session_of_lock(struct lock *lock) {
    return session_of_resource((struct resource *)lock->object.parent);
}

static bool is_version_3(const struct session *session) { return session->base.version.majorVersion >= 3; }

static SaTimeT with_grace_period(SaTimeT timeout) {
    if (timeout > SA_TIME_END - GRACE_PERIOD) return SA_TIME_END;
    return (timeout < 0 ? 0 : timeout) + GRACE_PERIOD;
}

static struct ais_writer handle_body(const struct ais_object *object) {
    struct ais_writer body = {0};
    ais_put64(&body, object->handle);
    return body;
}

/* Closes a resource or releases a lock as soon as the service answers again, after a call whose outcome is unknown. */
static void post(struct session *session, enum operation operation, const struct ais_object *object) {
    struct ais_writer body = handle_body(object);
    /* If the connection is lost, the daemon releases everything anyway. */
    (void)ais_post(&session->base, operation, &body);
}

/* Sessions. */

AIS_EXPORT SaAisErrorT saLckInitialize(SaLckHandleT *handle, const SaLckCallbacksT *callbacks, SaVersionT *version) {
    if (!handle || !version) return SA_AIS_ERR_INVALID_PARAM;
    SaVersionT requested = *version;
    *version = (SaVersionT){'B', 3, 1};
    if (requested.releaseCode != 'B' || requested.majorVersion > 3) return SA_AIS_ERR_VERSION;

    AIS_SCOPED struct ais_session *base = NULL;
    SaAisErrorT error = ais_initialize(&library, &base);
    if (error != SA_AIS_OK) {
        /* A retry must ask for the same version again. */
        *version = requested;
        return error;
    }
    base->version = requested;
    if (callbacks) ((struct session *)base)->callbacks = *callbacks;
    session_count++;
    *handle = base->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saLckFinalize(SaLckHandleT handle) {
    SaAisErrorT error = ais_finalize(&library, handle);
    if (error == SA_AIS_OK) session_count--;
    return error;
}

AIS_EXPORT SaAisErrorT saLckSelectionObjectGet(SaLckHandleT handle, SaSelectionObjectT *selectionObject) {
    return ais_selection_object(&library, handle, selectionObject);
}

AIS_EXPORT SaAisErrorT saLckDispatch(SaLckHandleT handle, SaDispatchFlagsT flags) {
    return ais_dispatch(&library, handle, flags);
}

AIS_EXPORT SaAisErrorT saLckOptionCheck(SaLckHandleT handle, SaLckOptionsT *options) {
    AIS_SCOPED struct session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!options) return SA_AIS_ERR_INVALID_PARAM;
    *options = SA_LCK_OPT_ORPHAN_LOCKS | SA_LCK_OPT_DEADLOCK_DETECTION;
    return ais_check_connection(&session->base);
}

AIS_EXPORT SaAisErrorT saLckLimitGet(SaLckHandleT handle, SaLckLimitIdT limit, SaLimitValueT *value) {
    AIS_SCOPED struct session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!is_version_3(session)) return SA_AIS_ERR_VERSION;
    if (limit != SA_LCK_MAX_NUM_LOCKS_ID || !value) return SA_AIS_ERR_INVALID_PARAM;
    value->uint64Value = LOCKS_PER_SESSION;
    return ais_check_connection(&session->base);
}

/* Resources. */

/* Checks the arguments, creates the resource object and encodes the request. */
static SaAisErrorT prepare_open(struct session *session, const SaNameT *name, SaLckResourceOpenFlagsT flags,
                                struct resource **resource, struct ais_writer *body) {
    if (!ais_name_is_valid(name)) return SA_AIS_ERR_INVALID_PARAM;
    if (flags & ~SA_LCK_RESOURCE_CREATE) return SA_AIS_ERR_BAD_FLAGS;
    *resource = ais_object_create(&resource_class, &session->base.object);
    if (!*resource) return SA_AIS_ERR_NO_MEMORY;
    ais_put64(body, (*resource)->object.handle);
    ais_put_name(body, name);
    ais_put8(body, flags == SA_LCK_RESOURCE_CREATE);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saLckResourceOpen(SaLckHandleT handle, const SaNameT *name, SaLckResourceOpenFlagsT flags,
                                         SaTimeT timeout, SaLckResourceHandleT *resource_handle) {
    AIS_SCOPED struct session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!resource_handle) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct resource *resource = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_open(session, name, flags, &resource, &body);
    if (error != SA_AIS_OK) return error;

    error = ais_call(&session->base, OPEN, &body, with_grace_period(timeout), NULL);
    if (error == SA_AIS_ERR_TIMEOUT) post(session, CLOSE, &resource->object);
    if (error == SA_AIS_OK) *resource_handle = resource->object.handle;
    else ais_object_remove(resource);
    return error;
}

AIS_EXPORT SaAisErrorT saLckResourceOpenAsync(SaLckHandleT handle, SaInvocationT invocation, const SaNameT *name,
                                              SaLckResourceOpenFlagsT flags) {
    AIS_SCOPED struct session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!session->callbacks.saLckResourceOpenCallback) return SA_AIS_ERR_INIT;
    AIS_SCOPED struct resource *resource = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_open(session, name, flags, &resource, &body);
    if (error != SA_AIS_OK) return error;

    error = ais_call_async(&session->base, OPEN, &body, invocation, resource->object.handle);
    if (error != SA_AIS_OK) ais_object_remove(resource);
    return error;
}

AIS_EXPORT SaAisErrorT saLckResourceClose(SaLckResourceHandleT resource_handle) {
    AIS_SCOPED struct resource *resource = ais_object_get(&resource_class, resource_handle);
    if (!resource) return SA_AIS_ERR_BAD_HANDLE;
    struct session *session = session_of_resource(resource);
    struct ais_writer body = handle_body(&resource->object);
    SaAisErrorT error = ais_call(&session->base, CLOSE, &body, AIS_DEFAULT_TIMEOUT, NULL);
    if (error == SA_AIS_ERR_TIMEOUT) post(session, CLOSE, &resource->object);
    if (error == SA_AIS_OK || error == SA_AIS_ERR_TIMEOUT) ais_object_remove(resource);
    return error;
}

AIS_EXPORT SaAisErrorT saLckLockPurge(SaLckResourceHandleT resource_handle) {
    AIS_SCOPED struct resource *resource = ais_object_get(&resource_class, resource_handle);
    if (!resource) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_writer body = handle_body(&resource->object);
    return ais_call(&session_of_resource(resource)->base, PURGE, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

/* Locking. */

static void drop_use(struct lock *lock) {
    if (--lock->uses == 0) ais_object_remove(lock);
}

static void end_lock(struct lock *lock) {
    if (!atomic_exchange(&lock->has_ended, true)) drop_use(lock);
}

/* Checks the arguments, creates the lock object and encodes the request. */
static SaAisErrorT prepare_lock(struct resource *resource, SaLckLockModeT mode, SaLckLockFlagsT flags,
                                SaLckWaiterSignalT signal, SaTimeT timeout, struct lock **lock,
                                struct ais_writer *body) {
    if (mode != SA_LCK_PR_LOCK_MODE && mode != SA_LCK_EX_LOCK_MODE) return SA_AIS_ERR_INVALID_PARAM;
    if (flags & ~(SA_LCK_LOCK_NO_QUEUE | SA_LCK_LOCK_ORPHAN)) return SA_AIS_ERR_BAD_FLAGS;
#ifdef LOCKSTEP_OPENAIS_ABI
    /* OpenAIS detects no deadlocks, so its programs upgrade a lock by releasing it from their own waiter callback. */
    if (session_of_resource(resource)->callbacks.saLckLockWaiterCallback) flags |= WAITS_FOR_OWN_LOCKS;
#endif
    *lock = ais_object_create(&lock_class, &resource->object);
    if (!*lock) return SA_AIS_ERR_NO_MEMORY;
    (*lock)->uses = 1;
    ais_put64(body, resource->object.handle);
    ais_put64(body, (*lock)->object.handle);
    ais_put8(body, mode);
    ais_put32(body, flags);
    ais_put64(body, signal);
    ais_put64(body, timeout);
    return SA_AIS_OK;
}

/* Records a successful reply to a lock request. Stores the status unless the reply amounts to an error. */
static SaAisErrorT accept_result(struct lock *lock, struct ais_message *reply, SaLckLockStatusT *status) {
    SaLckLockStatusT result = ais_get8(reply);
    lock->token = ais_get64(reply);
    if (result != SA_LCK_LOCK_GRANTED) end_lock(lock);
    if (result == SA_LCK_LOCK_NO_MORE && is_version_3(session_of_lock(lock))) return SA_AIS_ERR_NO_RESOURCES;
    *status = result;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saLckResourceLock(SaLckResourceHandleT resource_handle, SaLckLockIdT *id, SaLckLockModeT mode,
                                         SaLckLockFlagsT flags, SaLckWaiterSignalT signal, SaTimeT timeout,
                                         SaLckLockStatusT *status) {
    AIS_SCOPED struct resource *resource = ais_object_get(&resource_class, resource_handle);
    if (!resource) return SA_AIS_ERR_BAD_HANDLE;
    if (!id || !status) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct lock *lock = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_lock(resource, mode, flags, signal, timeout, &lock, &body);
    if (error != SA_AIS_OK) return error;

    struct session *session = session_of_resource(resource);
    AIS_FREED struct ais_message *reply = NULL;
    error = ais_call(&session->base, LOCK, &body, with_grace_period(timeout), &reply);
    if (error != SA_AIS_OK) {
        if (error == SA_AIS_ERR_TIMEOUT && !reply) post(session, RELEASE, &lock->object);
        end_lock(lock);
        return error;
    }
    error = accept_result(lock, reply, status);
    if (error == SA_AIS_OK && *status == SA_LCK_LOCK_GRANTED) *id = lock->object.handle;
    return error;
}

AIS_EXPORT SaAisErrorT saLckResourceLockAsync(SaLckResourceHandleT resource_handle, SaInvocationT invocation,
                                              SaLckLockIdT *id, SaLckLockModeT mode, SaLckLockFlagsT flags,
                                              SaLckWaiterSignalT signal) {
    AIS_SCOPED struct resource *resource = ais_object_get(&resource_class, resource_handle);
    if (!resource) return SA_AIS_ERR_BAD_HANDLE;
    if (!id) return SA_AIS_ERR_INVALID_PARAM;
    struct session *session = session_of_resource(resource);
    if (!session->callbacks.saLckLockGrantCallback) return SA_AIS_ERR_INIT;
    AIS_SCOPED struct lock *lock = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_lock(resource, mode, flags, signal, SA_TIME_END, &lock, &body);
    if (error != SA_AIS_OK) return error;

    /* Another thread may invoke the callback before this function returns. */
    *id = lock->object.handle;
    lock->uses++;
    error = ais_call_async(&session->base, LOCK, &body, invocation, lock->object.handle);
    if (error != SA_AIS_OK) ais_object_remove(lock);
    return error;
}

/* The error for a lock ID that is not in use. As in OpenSAF, it is BAD_HANDLE if the library is not initialized. */
static SaAisErrorT unknown_lock(void) { return session_count > 0 ? SA_AIS_ERR_NOT_EXIST : SA_AIS_ERR_BAD_HANDLE; }

AIS_EXPORT SaAisErrorT saLckLockstepFencingTokenGet(SaLckLockIdT id, SaUint64T *token) {
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, id);
    if (!lock) return unknown_lock();
    if (!token) return SA_AIS_ERR_INVALID_PARAM;
    if (lock->has_ended || lock->is_unlocking || lock->token == 0) return SA_AIS_ERR_NOT_EXIST;
    SaAisErrorT error = ais_check_connection(&session_of_lock(lock)->base);
    if (error == SA_AIS_OK) *token = lock->token;
    return error;
}

/* Unlocking. */

static bool begin_unlock(struct lock *lock) { return !lock->has_ended && !atomic_exchange(&lock->is_unlocking, true); }

static void finish_unlock(struct lock *lock, SaAisErrorT result) {
    if (result == SA_AIS_OK || result == SA_AIS_ERR_NOT_EXIST || result == SA_AIS_ERR_TIMEOUT) end_lock(lock);
    else lock->is_unlocking = false;
}

AIS_EXPORT SaAisErrorT saLckResourceUnlock(SaLckLockIdT id, SaTimeT timeout) {
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, id);
    if (!lock) return unknown_lock();
    if (!begin_unlock(lock)) return SA_AIS_ERR_NOT_EXIST;
    struct session *session = session_of_lock(lock);
    struct ais_writer body = handle_body(&lock->object);
    SaAisErrorT error = ais_call(&session->base, RELEASE, &body, with_grace_period(timeout), NULL);
    if (error == SA_AIS_ERR_TIMEOUT) post(session, RELEASE, &lock->object);
    finish_unlock(lock, error);
    return error;
}

AIS_EXPORT SaAisErrorT saLckResourceUnlockAsync(SaInvocationT invocation, SaLckLockIdT id) {
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, id);
    if (!lock) return unknown_lock();
    struct session *session = session_of_lock(lock);
    if (!session->callbacks.saLckResourceUnlockCallback) return SA_AIS_ERR_INIT;
    if (!begin_unlock(lock)) return SA_AIS_ERR_NOT_EXIST;
    struct ais_writer body = handle_body(&lock->object);
    lock->uses++;
    SaAisErrorT error = ais_call_async(&session->base, RELEASE, &body, invocation, id);
    if (error != SA_AIS_OK) {
        finish_unlock(lock, error);
        drop_use(lock);
    }
    return error;
}

/* Callbacks. In a reply, context[0] is the invocation and context[1] is the resource handle or lock ID. */

static bool dispatch_open(struct session *session, struct ais_message *reply) {
    AIS_SCOPED struct resource *resource = ais_object_get(&resource_class, reply->context[1]);
    if (!resource) return false;
    if (reply->code != SA_AIS_OK) ais_object_remove(resource);
    SaLckResourceHandleT handle = reply->code == SA_AIS_OK ? resource->object.handle : 0;
    session->callbacks.saLckResourceOpenCallback(reply->context[0], handle, reply->code);
    return true;
}

static bool dispatch_grant(struct session *session, struct ais_message *reply) {
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, reply->context[1]);
    if (!lock) return false;
    SaAisErrorT error = reply->code;
    /* A grant that has been waiting in the queue may no longer be true. */
    if (error == SA_AIS_OK) error = ais_check_connection(&session->base);
    if (lock->has_ended || error == SA_AIS_ERR_INTERRUPT) error = SA_AIS_ERR_NOT_EXIST;
    SaLckLockStatusT status = 0;
    if (error == SA_AIS_OK) error = accept_result(lock, reply, &status);
    else end_lock(lock);
    drop_use(lock);
    /* The service reports BAD_HANDLE if another thread is closing the resource, which cancels its callbacks. */
    if (reply->code == SA_AIS_ERR_BAD_HANDLE && ais_check_connection(&session->base) == SA_AIS_OK) return false;
    session->callbacks.saLckLockGrantCallback(reply->context[0], status, error);
    return true;
}

static bool dispatch_unlock(struct session *session, struct ais_message *reply) {
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, reply->context[1]);
    if (lock) {
        finish_unlock(lock, reply->code);
        drop_use(lock);
    }
    session->callbacks.saLckResourceUnlockCallback(reply->context[0], lock ? reply->code : SA_AIS_ERR_NOT_EXIST);
    return true;
}

static bool dispatch_waiter(struct session *session, struct ais_message *message) {
    SaLckWaiterSignalT signal = ais_get64(message);
    SaLckLockIdT id = ais_get64(message);
    SaLckLockModeT held = ais_get8(message);
    SaLckLockModeT requested = ais_get8(message);
    AIS_SCOPED struct lock *lock = ais_object_get(&lock_class, id);
    if (!lock || lock->has_ended || lock->is_unlocking || !session->callbacks.saLckLockWaiterCallback) return false;
    session->callbacks.saLckLockWaiterCallback(signal, id, held, requested);
    return true;
}

static bool dispatch(struct ais_session *base, struct ais_message *message) {
    struct session *session = (struct session *)base;
    /* The API has no way to report that waiter callbacks were dropped. */
    if (message->kind == AIS_OVERFLOW) return false;
    if (message->kind == AIS_CALLBACK) return message->code == WAITER_CALLBACK && dispatch_waiter(session, message);
    switch (message->operation) {
    case OPEN: return dispatch_open(session, message);
    case LOCK: return dispatch_grant(session, message);
    case RELEASE: return dispatch_unlock(session, message);
    default: return false;
    }
}
