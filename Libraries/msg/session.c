/* Sessions, callback dispatch and limits. */
#include "msg.h"

#include <stdlib.h>

/* The daemon handles timeouts, so the library's own wait ends only if the daemon cannot answer. */
#define GRACE_TIME (3 * SA_TIME_ONE_SECOND)

static bool dispatch(struct ais_session *base, struct ais_message *message)
{
    struct msg_session *session = (struct msg_session *)base;
    if (message->kind == AIS_REPLY) return msg_dispatch_opened(session, message);
    if (message->kind != AIS_CALLBACK) return false;
    switch (message->code) {
    case MSG_MESSAGES_RECEIVED: return msg_dispatch_received(session, message);
    case MSG_DELIVERED: return msg_dispatch_delivered(session, message);
    case MSG_GROUP_CHANGED:
    case MSG_GROUP_DELETED: return msg_dispatch_group(session, message);
    default: return false;
    }
}

static const struct ais_library library = {
    .class = {.size = sizeof(struct msg_session)},
    .service = AIS_QUEUES,
    .dispatch = dispatch,
};

/* OpenAIS accepts every lower version, and offers all functions in each. OpenSAF knows only B.01 and B.03. */
#ifdef LOCKSTEP_OPENAIS_ABI
static const bool is_openais = true;
#else
static const bool is_openais = false;
#endif

struct msg_session *msg_session_get(SaMsgHandleT handle)
{
    return ais_object_get(&library.class, handle);
}

bool msg_is_old_version(const struct ais_session *session)
{
    return !is_openais && session->version.majorVersion < 3;
}

SaTimeT msg_wait_time(SaTimeT timeout)
{
    return timeout > SA_TIME_END - GRACE_TIME ? SA_TIME_END : timeout + GRACE_TIME;
}

SaAisErrorT msg_call_with_name(SaMsgHandleT handle, enum msg_operation operation, const SaNameT *name,
                               struct ais_message **reply)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!ais_name_is_valid(name)) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put_name(&body, name);
    return ais_call(&session->base, operation, &body, AIS_DEFAULT_TIMEOUT, reply);
}

SaAisErrorT msg_free(SaMsgHandleT handle, void *memory)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!memory) return SA_AIS_ERR_INVALID_PARAM;
    free(memory);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saMsgInitialize(SaMsgHandleT *handle, const SaMsgCallbacksT *callbacks, SaVersionT *version)
{
    if (!handle || !version) return SA_AIS_ERR_INVALID_PARAM;
    SaVersionT requested = *version;
    *version = (SaVersionT){'B', 3, 1};
    unsigned major = requested.majorVersion;
    if (requested.releaseCode != 'B' || !(is_openais ? major <= 3 : major == 1 || major == 3))
        return SA_AIS_ERR_VERSION;
    AIS_SCOPED struct ais_session *session = NULL;
    SaAisErrorT result = ais_initialize(&library, &session);
    if (result != SA_AIS_OK) return result;
    session->version = requested;
    if (callbacks) ((struct msg_session *)session)->callbacks = *callbacks;
    *handle = session->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saMsgSelectionObjectGet(SaMsgHandleT handle, SaSelectionObjectT *object)
{
    return ais_selection_object(&library, handle, object);
}

AIS_EXPORT SaAisErrorT saMsgDispatch(SaMsgHandleT handle, SaDispatchFlagsT flags)
{
    return ais_dispatch(&library, handle, flags);
}

AIS_EXPORT SaAisErrorT saMsgFinalize(SaMsgHandleT handle)
{
    return ais_finalize(&library, handle);
}

AIS_EXPORT SaAisErrorT saMsgMetadataSizeGet(SaMsgHandleT handle, SaUint32T *size)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (msg_is_old_version(&session->base)) return SA_AIS_ERR_VERSION;
    if (!size) return SA_AIS_ERR_INVALID_PARAM;
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, MSG_METADATA_SIZE, NULL, AIS_DEFAULT_TIMEOUT, &reply);
    if (result == SA_AIS_OK) *size = ais_get32(reply);
    return result;
}

AIS_EXPORT SaAisErrorT saMsgLimitGet(SaMsgHandleT handle, SaMsgLimitIdT limit, SaLimitValueT *value)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (msg_is_old_version(&session->base)) return SA_AIS_ERR_VERSION;
    if (!value) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put32(&body, limit);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, MSG_LIMIT, &body, AIS_DEFAULT_TIMEOUT, &reply);
    if (result == SA_AIS_OK) value->uint64Value = ais_get64(reply);
    return result;
}
