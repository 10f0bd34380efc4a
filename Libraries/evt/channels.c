/* Opening, closing and unlinking event channels. */
#include "evt.h"

/* The daemon answers an open at once, so a short timeout must not fail it. The cluster gets at least this long. */
#define SHORTEST_WAIT (5 * SA_TIME_ONE_SECOND)

const struct ais_class evt_channel_class = {sizeof(struct evt_channel), NULL};

static bool is_channel_name(const SaNameT *name) {
    size_t size = 0;

    if (ais_name_is_valid(name)) ais_name_bytes(name, &size);
    return size > 0;
}

/* Checks the arguments of an open, and returns a reference to a new channel handle together with the request. */
static SaAisErrorT prepare_open(SaEvtHandleT handle, const SaNameT *name, SaEvtChannelOpenFlagsT flags, bool is_async,
                                struct evt_channel **channel, struct ais_writer *body) {
    if (!is_channel_name(name)) return SA_AIS_ERR_INVALID_PARAM;
    if (!flags || flags & ~(SA_EVT_CHANNEL_PUBLISHER | SA_EVT_CHANNEL_SUBSCRIBER | SA_EVT_CHANNEL_CREATE)) {
        return SA_AIS_ERR_BAD_FLAGS;
    }
    AIS_SCOPED struct evt_session *session = ais_object_get(&evt_library.class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (is_async && !session->callbacks.saEvtChannelOpenCallback) return SA_AIS_ERR_INIT;
    *channel = ais_object_create(&evt_channel_class, &session->base.object);
    if (!*channel) return SA_AIS_ERR_NO_MEMORY;

    (*channel)->flags = flags;
    ais_put64(body, (*channel)->object.handle);
    ais_put8(body, flags);
    ais_put_name(body, name);
    return SA_AIS_OK;
}

/* Closing does not wait for the cluster, so that it also succeeds while the services are unavailable. */
static SaAisErrorT post_close(struct evt_channel *channel) {
    struct ais_writer body = {0};

    ais_put64(&body, channel->object.handle);
    return ais_post(&evt_session_of(channel)->base, EVT_CLOSE, &body);
}

AIS_EXPORT SaAisErrorT saEvtChannelOpen(SaEvtHandleT evtHandle, const SaNameT *channelName,
                                        SaEvtChannelOpenFlagsT channelOpenFlags, SaTimeT timeout,
                                        SaEvtChannelHandleT *channelHandle) {
    if (!channelHandle) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct evt_channel *channel = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_open(evtHandle, channelName, channelOpenFlags, false, &channel, &body);
    if (error != SA_AIS_OK) return error;

    SaTimeT wait = timeout > SHORTEST_WAIT ? timeout : SHORTEST_WAIT;
    error = ais_call(&evt_session_of(channel)->base, EVT_OPEN, &body, wait, NULL);
    if (error == SA_AIS_ERR_TIMEOUT) post_close(channel);
    if (error == SA_AIS_OK) {
        *channelHandle = channel->object.handle;
    } else {
        ais_object_remove(channel);
    }
    return error;
}

AIS_EXPORT SaAisErrorT saEvtChannelOpenAsync(SaEvtHandleT evtHandle, SaInvocationT invocation,
                                             const SaNameT *channelName, SaEvtChannelOpenFlagsT channelOpenFlags) {
    AIS_SCOPED struct evt_channel *channel = NULL;
    struct ais_writer body = {0};
    SaAisErrorT error = prepare_open(evtHandle, channelName, channelOpenFlags, true, &channel, &body);
    if (error != SA_AIS_OK) return error;

    error = ais_call_async(&evt_session_of(channel)->base, EVT_OPEN, &body, invocation, channel->object.handle);
    if (error != SA_AIS_OK) ais_object_remove(channel);
    return error;
}

bool evt_dispatch_open(struct evt_session *session, struct ais_message *reply) {
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, reply->context[1]);
    if (!channel) return false;

    bool is_open = reply->code == SA_AIS_OK;
    if (!is_open) ais_object_remove(channel);
    session->callbacks.saEvtChannelOpenCallback(reply->context[0], is_open ? channel->object.handle : 0, reply->code);
    return true;
}

AIS_EXPORT SaAisErrorT saEvtChannelClose(SaEvtChannelHandleT channelHandle) {
    AIS_SCOPED struct evt_channel *channel = ais_object_get(&evt_channel_class, channelHandle);
    if (!channel || !ais_object_remove(channel)) return SA_AIS_ERR_BAD_HANDLE;

    evt_end_subscriptions(channel);
    return post_close(channel);
}

AIS_EXPORT SaAisErrorT saEvtChannelUnlink(SaEvtHandleT evtHandle, const SaNameT *channelName) {
    if (!is_channel_name(channelName)) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct ais_session *session = ais_object_get(&evt_library.class, evtHandle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;

    struct ais_writer body = {0};
    ais_put_name(&body, channelName);
    return ais_call(session, EVT_UNLINK, &body, AIS_DEFAULT_TIMEOUT, NULL);
}
