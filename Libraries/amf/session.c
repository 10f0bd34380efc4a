/* Sessions, callbacks and the responses to them. */
#include "amf.h"

#include <stdlib.h>
#include <string.h>

/* Copies a byte string to `*next` as a C string, and advances `*next`. */
static SaUint8T *take_string(struct ais_message *message, SaUint8T **next)
{
    size_t size;
    const uint8_t *bytes = ais_get_bytes(message, &size);
    SaUint8T *string = *next;
    if (size > 0) memcpy(string, bytes, size);
    string[size] = 0;
    *next += size + 1;
    return string;
}

static void set_csi(struct amf_session *session, SaInvocationT invocation, const SaNameT *component,
                    struct ais_message *message)
{
    SaAmfCSIDescriptorT csi;
    memset(&csi, 0, sizeof csi);
    ais_get_name(message, &csi.csiName);
    SaAmfHAStateT state = ais_get8(message);
    bool is_new = ais_get8(message) == 0;
    uint32_t rank = ais_get32(message);
    csi.csiFlags = is_new ? SA_AMF_CSI_ADD_ONE : SA_AMF_CSI_TARGET_ONE;
    if (state == SA_AMF_HA_ACTIVE) {
        /* It is always safe to assume that the previous active component did not finish its work. */
        csi.csiStateDescriptor.activeDescriptor.transitionDescriptor =
            is_new ? SA_AMF_CSI_NEW_ASSIGN : SA_AMF_CSI_NOT_QUIESCED;
    } else if (state == SA_AMF_HA_STANDBY) {
        csi.csiStateDescriptor.standbyDescriptor.standbyRank = rank;
        amf_find_active(session, &csi.csiName, &csi.csiStateDescriptor.standbyDescriptor.activeCompName);
    }
    /* The strings need less space than they do in the message, where each has a length prefix. */
    uint32_t count = ais_get32(message);
    AIS_FREED SaAmfCSIAttributeT *attributes = malloc(count * sizeof *attributes + message->size);
    if (!attributes) {
        saAmfResponse(session->base.object.handle, invocation, SA_AIS_ERR_NO_MEMORY);
        return;
    }
    SaUint8T *next = (SaUint8T *)(attributes + count);
    for (uint32_t index = 0; index < count; index++) {
        attributes[index].attrName = take_string(message, &next);
        attributes[index].attrValue = take_string(message, &next);
    }
    csi.csiAttr = (SaAmfCSIAttributeListT){count > 0 ? attributes : NULL, count};
#ifdef LOCKSTEP_OPENAIS_ABI
    session->callbacks.saAmfCSISetCallback(invocation, component, state, &csi);
#else
    session->callbacks.saAmfCSISetCallback(invocation, component, state, csi);
#endif
}

/* The calls that cause a callback have already checked that the application supplied it. */
static bool dispatch(struct ais_session *base, struct ais_message *message)
{
    struct amf_session *session = (struct amf_session *)base;
    if (message->kind != AIS_CALLBACK) return false;
    if (message->code == AMF_PROTECTION_GROUP) return amf_dispatch_group(session, message);
    SaInvocationT invocation = ais_get64(message);
    SaNameT component, name;
    ais_get_name(message, &component);
    switch (message->code) {
    case AMF_HEALTH_CHECK: {
        ais_get_name(message, &name);
        SaAmfHealthcheckKeyT key = {.keyLen = name.length};
        memcpy(key.key, name.value, sizeof key.key);
        session->callbacks.saAmfHealthcheckCallback(invocation, &component, &key);
        return true;
    }
    case AMF_TERMINATE: session->callbacks.saAmfComponentTerminateCallback(invocation, &component); return true;
    case AMF_SET_CSI: set_csi(session, invocation, &component, message); return true;
    case AMF_REMOVE_CSI:
        ais_get_name(message, &name);
        session->callbacks.saAmfCSIRemoveCallback(invocation, &component, &name, SA_AMF_CSI_TARGET_ONE);
        return true;
    default: return false;
    }
}

static const struct ais_library library = {
    .class = {.size = sizeof(struct amf_session)},
    .service = AIS_COMPONENTS,
    .dispatch = dispatch,
};

struct amf_session *amf_session_get(SaAmfHandleT handle)
{
    return ais_object_get(&library.class, handle);
}

struct ais_writer amf_body(const SaNameT *name)
{
    struct ais_writer body = {.error = ais_name_is_valid(name) ? 0 : SA_AIS_ERR_INVALID_PARAM};
    if (!body.error) ais_put_name(&body, name);
    return body;
}

AIS_EXPORT SaAisErrorT saAmfInitialize(SaAmfHandleT *handle, const SaAmfCallbacksT *callbacks, SaVersionT *version)
{
    if (!handle || !version) return SA_AIS_ERR_INVALID_PARAM;
    SaVersionT requested = *version;
    *version = (SaVersionT){'B', 1, 1};
    if (requested.releaseCode != 'B' || requested.majorVersion > 1) return SA_AIS_ERR_VERSION;
    AIS_SCOPED struct ais_session *session = NULL;
    SaAisErrorT result = ais_initialize(&library, &session);
    if (result != SA_AIS_OK) return result;
    if (callbacks) ((struct amf_session *)session)->callbacks = *callbacks;
    *handle = session->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saAmfSelectionObjectGet(SaAmfHandleT handle, SaSelectionObjectT *object)
{
    return ais_selection_object(&library, handle, object);
}

AIS_EXPORT SaAisErrorT saAmfDispatch(SaAmfHandleT handle, SaDispatchFlagsT flags)
{
    return ais_dispatch(&library, handle, flags);
}

AIS_EXPORT SaAisErrorT saAmfFinalize(SaAmfHandleT handle)
{
    return ais_finalize(&library, handle);
}

AIS_EXPORT SaAisErrorT saAmfResponse(SaAmfHandleT handle, SaInvocationT invocation, SaAisErrorT error)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_writer body = {0};
    ais_put64(&body, invocation);
    ais_put8(&body, error == SA_AIS_OK);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, AMF_RESPOND, &body, AIS_DEFAULT_TIMEOUT, &reply);
    if (result != SA_AIS_OK || reply->size == 0) return result;
    /* An assignment has changed. The protection group is updated separately, because that can wait for quorum. */
    struct ais_writer member = {0};
    for (size_t index = 0; index < reply->size; index++) ais_put8(&member, reply->body[index]);
    return ais_post(&session->base, AMF_SET_MEMBER, &member);
}

AIS_EXPORT SaAisErrorT saAmfCSIQuiescingComplete(SaAmfHandleT handle, SaInvocationT invocation, SaAisErrorT error)
{
    (void)invocation, (void)error;
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    return session ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_ERR_BAD_HANDLE;
}
