/* libSaClm. Sources/AIS/AISServices/Membership/MembershipOperation.swift documents the requests and the callback. */
#include "client.h"

#include <saClm.h>
#include <stdlib.h>
#include <string.h>

enum { CLM_NODE = 1, CLM_TRACK, CLM_STOP_TRACKING };

/* The daemon answers at once, so a shorter timeout would only make a call fail on a busy machine. */
#define SHORTEST_TIMEOUT (3 * SA_TIME_ONE_SECOND)

/* The major version of the interface, which determines the layout of nodes and callbacks. */
enum interface { B01 = 1, B04 = 4 };

struct clm_session {
    struct ais_session base;
    enum interface interface;
    /* Only the callbacks of `interface` are set. */
    SaClmCallbacksT callbacks;
    SaClmCallbacksT_4 callbacks_4;
};

/* A notification buffer of either interface. */
struct view {
    SaUint64T number;
    SaUint32T count;
    void *items;
};

static SaClmClusterNodeT_4 get_node(struct ais_message *message, SaBoolT is_member) {
    SaClmClusterNodeT_4 node = {.nodeId = ais_get32(message), .member = is_member};
    ais_get_name(message, &node.nodeName);
    size_t size;
    const uint8_t *address = ais_get_bytes(message, &size);
    node.nodeAddress.family = memchr(address, ':', size) ? SA_CLM_AF_INET6 : SA_CLM_AF_INET;
    node.nodeAddress.length = (SaUint16T)(size < SA_CLM_MAX_ADDRESS_LENGTH ? size : SA_CLM_MAX_ADDRESS_LENGTH - 1);
    memcpy(node.nodeAddress.value, address, node.nodeAddress.length);
    node.bootTimestamp = (SaTimeT)ais_get64(message);
    node.initialViewNumber = ais_get64(message);
    return node;
}

static SaClmClusterNodeT to_b01(SaClmClusterNodeT_4 node) {
    return (SaClmClusterNodeT){node.nodeId, node.nodeAddress,   node.nodeName,
                               node.member, node.bootTimestamp, node.initialViewNumber};
}

/* Decodes a view, and stores its number of members. It allocates the items unless the view already has an array. */
static SaAisErrorT get_view(struct ais_message *message, enum interface interface, struct view *view,
                            SaUint32T *member_count) {
    SaUint32T capacity = view->count;
    view->number = ais_get64(message);
    *member_count = ais_get32(message);
    view->count = ais_get32(message);
    if (view->items && view->count > capacity) return SA_AIS_ERR_NO_SPACE;
    size_t item_size = interface == B04 ? sizeof(SaClmClusterNotificationT_4) : sizeof(SaClmClusterNotificationT);
    if (!view->items && !(view->items = calloc(view->count, item_size))) {
        view->count = 0;
        return SA_AIS_ERR_NO_MEMORY;
    }
    for (SaUint32T index = 0; index < view->count; index++) {
        SaClmClusterChangesT change = ais_get8(message);
        SaClmClusterNodeT_4 node = get_node(message, change != SA_CLM_NODE_LEFT);
        if (interface == B04) {
            ((SaClmClusterNotificationT_4 *)view->items)[index] = (SaClmClusterNotificationT_4){node, change};
        } else {
            ((SaClmClusterNotificationT *)view->items)[index] = (SaClmClusterNotificationT){to_b01(node), change};
        }
    }
    return SA_AIS_OK;
}

static void dispatch_node(struct clm_session *session, struct ais_message *reply) {
    SaClmClusterNodeT_4 node = {.nodeId = (SaClmNodeIdT)reply->context[1]};
    if (reply->code == SA_AIS_OK) node = get_node(reply, SA_TRUE);
    if (session->interface == B04) {
        session->callbacks_4.saClmClusterNodeGetCallback(reply->context[0], &node, reply->code);
    } else {
        SaClmClusterNodeT old_node = to_b01(node);
        session->callbacks.saClmClusterNodeGetCallback(reply->context[0], &old_node, reply->code);
    }
}

static void dispatch_view(struct clm_session *session, struct ais_message *message) {
    struct view view = {0};
    SaUint32T member_count;
    SaAisErrorT result = get_view(message, session->interface, &view, &member_count);
    AIS_FREED void *items = view.items;
    if (session->interface == B04) {
        SaClmClusterNotificationBufferT_4 buffer = {view.number, view.count, items};
        session->callbacks_4.saClmClusterTrackCallback(&buffer, member_count, 0, &(SaNameT){0},
                                                       &(SaNtfCorrelationIdsT){0}, SA_CLM_CHANGE_COMPLETED, 0, result);
    } else {
        SaClmClusterNotificationBufferT buffer = {view.number, view.count, items};
        session->callbacks.saClmClusterTrackCallback(&buffer, member_count, result);
    }
}

static bool dispatch(struct ais_session *session, struct ais_message *message) {
    if (message->kind == AIS_REPLY) dispatch_node((struct clm_session *)session, message);
    if (message->kind == AIS_CALLBACK) dispatch_view((struct clm_session *)session, message);
    return message->kind != AIS_OVERFLOW;
}

static const struct ais_library library = {
    .class = {.size = sizeof(struct clm_session)},
    .service = AIS_MEMBERSHIP,
    .dispatch = dispatch,
};

static bool supports(enum interface interface, SaVersionT version) {
    if (version.releaseCode != 'B' || version.majorVersion > interface) return false;
#ifdef LOCKSTEP_OPENAIS_ABI
    if (interface == B01) return true; /* OpenAIS also accepts major version 0 */
#endif
    return version.majorVersion >= (interface == B04 ? 2 : 1);
}

static SaAisErrorT initialize(SaClmHandleT *handle, enum interface interface, const SaClmCallbacksT *callbacks,
                              const SaClmCallbacksT_4 *callbacks_4, SaVersionT *version) {
    if (!handle || !version) return SA_AIS_ERR_INVALID_PARAM;
    bool is_supported = supports(interface, *version);
    *version = (SaVersionT){'B', interface, 1};
    if (!is_supported) return SA_AIS_ERR_VERSION;
    AIS_SCOPED struct ais_session *base = NULL;
    SaAisErrorT result = ais_initialize(&library, &base);
    if (result != SA_AIS_OK) return result;
    struct clm_session *session = (struct clm_session *)base;
    session->interface = interface;
    if (callbacks) session->callbacks = *callbacks;
    if (callbacks_4) session->callbacks_4 = *callbacks_4;
    *handle = base->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saClmInitialize(SaClmHandleT *handle, const SaClmCallbacksT *callbacks, SaVersionT *version) {
    return initialize(handle, B01, callbacks, NULL, version);
}

AIS_EXPORT SaAisErrorT saClmInitialize_4(SaClmHandleT *handle, const SaClmCallbacksT_4 *callbacks,
                                         SaVersionT *version) {
    return initialize(handle, B04, NULL, callbacks, version);
}

AIS_EXPORT SaAisErrorT saClmSelectionObjectGet(SaClmHandleT handle, SaSelectionObjectT *object) {
    return ais_selection_object(&library, handle, object);
}

AIS_EXPORT SaAisErrorT saClmDispatch(SaClmHandleT handle, SaDispatchFlagsT flags) {
    return ais_dispatch(&library, handle, flags);
}

AIS_EXPORT SaAisErrorT saClmFinalize(SaClmHandleT handle) { return ais_finalize(&library, handle); }

/* `view` is NULL if the application passed no buffer. */
static SaAisErrorT track(SaClmHandleT handle, enum interface interface, SaUint8T flags, struct view *view) {
    AIS_SCOPED struct clm_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    /* Without a buffer, the layout does not matter, and OpenSAF accepts either function. */
    if (view && interface != session->interface) return SA_AIS_ERR_VERSION;
    unsigned changes = flags & (SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY);
    bool wants_current = flags & SA_TRACK_CURRENT;
    if (changes == (SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY) || !(changes || wants_current)) {
        return SA_AIS_ERR_BAD_FLAGS;
    }
    bool fills_view = wants_current && view;
    if (fills_view && view->items && view->count == 0) return SA_AIS_ERR_INVALID_PARAM;
    bool has_callback = session->callbacks.saClmClusterTrackCallback || session->callbacks_4.saClmClusterTrackCallback;
    if ((changes || !view) && !has_callback) return SA_AIS_ERR_INIT;

    struct ais_writer body = {0};
    ais_put8(&body, flags);
    ais_put32(&body, !fills_view ? 0 : view->items ? view->count : UINT32_MAX);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, CLM_TRACK, &body, AIS_DEFAULT_TIMEOUT, &reply);
    if (!fills_view || (result != SA_AIS_OK && result != SA_AIS_ERR_NO_SPACE)) return result;
    return get_view(reply, interface, view, &(SaUint32T){0});
}

AIS_EXPORT SaAisErrorT saClmClusterTrack(SaClmHandleT handle, SaUint8T flags, SaClmClusterNotificationBufferT *buffer) {
    if (!buffer) return track(handle, B01, flags, NULL);
    struct view view = {buffer->viewNumber, buffer->numberOfItems, buffer->notification};
    SaAisErrorT result = track(handle, B01, flags, &view);
    *buffer = (SaClmClusterNotificationBufferT){view.number, view.count, view.items};
    return result;
}

AIS_EXPORT SaAisErrorT saClmClusterTrack_4(SaClmHandleT handle, SaUint8T flags,
                                           SaClmClusterNotificationBufferT_4 *buffer) {
    if (!buffer) return track(handle, B04, flags, NULL);
    struct view view = {buffer->viewNumber, buffer->numberOfItems, buffer->notification};
    SaAisErrorT result = track(handle, B04, flags, &view);
    *buffer = (SaClmClusterNotificationBufferT_4){view.number, view.count, view.items};
    return result;
}

static bool is_track_callback(struct ais_message *message, void *unused __attribute__((unused))) {
    return message->kind == AIS_CALLBACK;
}

AIS_EXPORT SaAisErrorT saClmClusterTrackStop(SaClmHandleT handle) {
    AIS_SCOPED struct ais_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    SaAisErrorT result = ais_call(session, CLM_STOP_TRACKING, NULL, AIS_DEFAULT_TIMEOUT, NULL);
    if (result == SA_AIS_OK) ais_discard_callbacks(session, is_track_callback, NULL);
    return result;
}

AIS_EXPORT SaAisErrorT saClmClusterNotificationFree_4(SaClmHandleT handle, SaClmClusterNotificationT_4 *notification) {
    if (!notification) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct clm_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (session->interface != B04) return SA_AIS_ERR_VERSION;
    free(notification);
    return SA_AIS_OK;
}

static struct ais_writer node_request(const struct clm_session *session, SaClmNodeIdT id) {
    struct ais_writer body = {0};
    ais_put32(&body, id == SA_CLM_LOCAL_NODE_ID ? session->base.local_node : id);
    return body;
}

static SaAisErrorT look_up(SaClmHandleT handle, enum interface interface, SaClmNodeIdT id, SaTimeT timeout,
                           SaClmClusterNodeT_4 *node) {
    if (!node || id == 0 || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct clm_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (interface != session->interface) return SA_AIS_ERR_VERSION;
    if (timeout < SHORTEST_TIMEOUT) timeout = SHORTEST_TIMEOUT;
    struct ais_writer body = node_request(session, id);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, CLM_NODE, &body, timeout, &reply);
    if (result == SA_AIS_OK) *node = get_node(reply, SA_TRUE);
    return result;
}

AIS_EXPORT SaAisErrorT saClmClusterNodeGet(SaClmHandleT handle, SaClmNodeIdT id, SaTimeT timeout,
                                           SaClmClusterNodeT *node) {
    SaClmClusterNodeT_4 found;
    SaAisErrorT result = look_up(handle, B01, id, timeout, node ? &found : NULL);
    if (result == SA_AIS_OK) *node = to_b01(found);
    return result;
}

AIS_EXPORT SaAisErrorT saClmClusterNodeGet_4(SaClmHandleT handle, SaClmNodeIdT id, SaTimeT timeout,
                                             SaClmClusterNodeT_4 *node) {
    return look_up(handle, B04, id, timeout, node);
}

AIS_EXPORT SaAisErrorT saClmClusterNodeGetAsync(SaClmHandleT handle, SaInvocationT invocation, SaClmNodeIdT id) {
#ifndef LOCKSTEP_OPENAIS_ABI
    if (invocation == 0) return SA_AIS_ERR_INVALID_PARAM;
#endif
    if (id == 0) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct clm_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!session->callbacks.saClmClusterNodeGetCallback && !session->callbacks_4.saClmClusterNodeGetCallback) {
        return SA_AIS_ERR_INIT;
    }
    struct ais_writer body = node_request(session, id);
    return ais_call_async(&session->base, CLM_NODE, &body, invocation, id);
}

AIS_EXPORT SaAisErrorT saClmResponse_4(SaClmHandleT handle, SaInvocationT invocation __attribute__((unused)),
                                       SaClmResponseT response __attribute__((unused))) {
    AIS_SCOPED struct clm_session *session = ais_object_get(&library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    return session->interface == B04 ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_ERR_VERSION;
}
