/* Protection groups. */
#include "amf.h"

#include <stdlib.h>
#include <string.h>

/* Looking up the active component delays a callback, whose timeout is already running. */
#define LOOKUP_TIMEOUT (100 * SA_TIME_ONE_MILLISECOND)

static SaAmfProtectionGroupNotificationT get_entry(struct ais_message *message)
{
    SaAmfProtectionGroupNotificationT entry = {0};
    ais_get_name(message, &entry.member.compName);
    entry.member.haState = ais_get8(message);
    entry.member.rank = ais_get32(message);
    entry.change = ais_get8(message);
    return entry;
}

/* Reads a list of entries into the buffer's array, or into a new one if it has none. */
static SaAisErrorT get_entries(struct ais_message *message, SaAmfProtectionGroupNotificationBufferT *buffer)
{
    uint32_t count = ais_get32(message);
    bool fits = !buffer->notification || count <= buffer->numberOfItems;
    buffer->numberOfItems = count;
    if (!fits) return SA_AIS_ERR_NO_SPACE;
    if (!buffer->notification) buffer->notification = calloc(count + 1, sizeof *buffer->notification);
    if (!buffer->notification) {
        buffer->numberOfItems = 0;
        return SA_AIS_ERR_NO_MEMORY;
    }
    for (uint32_t index = 0; index < count; index++) buffer->notification[index] = get_entry(message);
    return SA_AIS_OK;
}

static SaAisErrorT track(struct amf_session *session, const SaNameT *csi, SaUint8T flags, bool wants_reply,
                         SaTimeT timeout, struct ais_message **reply)
{
    struct ais_writer body = amf_body(csi);
    ais_put8(&body, flags);
    ais_put8(&body, wants_reply);
    SaAisErrorT result = ais_call(&session->base, AMF_TRACK, &body, timeout, reply);
    if (result == SA_AIS_OK) ais_get32(*reply); /* the number of members, which equals the number of entries here */
    return result;
}

void amf_find_active(struct amf_session *session, const SaNameT *csi, SaNameT *component)
{
    AIS_FREED struct ais_message *reply = NULL;
    if (track(session, csi, SA_TRACK_CURRENT, true, LOOKUP_TIMEOUT, &reply) != SA_AIS_OK) return;
    for (uint32_t count = ais_get32(reply); count > 0; count--) {
        SaAmfProtectionGroupMemberT member = get_entry(reply).member;
        if (member.haState == SA_AMF_HA_ACTIVE) *component = member.compName;
    }
}

bool amf_dispatch_group(struct amf_session *session, struct ais_message *message)
{
    SaNameT csi;
    ais_get_name(message, &csi);
    uint32_t members = ais_get32(message);
    SaAmfProtectionGroupNotificationBufferT buffer = {0};
    SaAisErrorT result = get_entries(message, &buffer);
    AIS_FREED void *entries = buffer.notification;
    session->callbacks.saAmfProtectionGroupTrackCallback(&csi, &buffer, members, result);
    return true;
}

AIS_EXPORT SaAisErrorT saAmfProtectionGroupTrack(SaAmfHandleT handle, const SaNameT *csi, SaUint8T flags,
                                                 SaAmfProtectionGroupNotificationBufferT *buffer)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    bool wants_reply = buffer && flags & SA_TRACK_CURRENT;
    bool needs_callback = flags != SA_TRACK_CURRENT || !buffer;
    if (needs_callback && !session->callbacks.saAmfProtectionGroupTrackCallback) return SA_AIS_ERR_INIT;
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = track(session, csi, flags, wants_reply, AIS_DEFAULT_TIMEOUT, &reply);
    return result == SA_AIS_OK && wants_reply ? get_entries(reply, buffer) : result;
}

static bool is_about(struct ais_message *message, void *csi)
{
    size_t size, wanted_size;
    const uint8_t *name = ais_get_bytes(message, &size), *wanted = ais_name_bytes(csi, &wanted_size);
    return message->code == AMF_PROTECTION_GROUP && size == wanted_size && memcmp(name, wanted, size) == 0;
}

AIS_EXPORT SaAisErrorT saAmfProtectionGroupTrackStop(SaAmfHandleT handle, const SaNameT *csi)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_writer body = amf_body(csi);
    SaAisErrorT result = ais_call(&session->base, AMF_STOP_TRACKING, &body, AIS_DEFAULT_TIMEOUT, NULL);
    if (result == SA_AIS_OK) ais_discard_callbacks(&session->base, is_about, (void *)csi);
    return result;
}

AIS_EXPORT SaAisErrorT saAmfProtectionGroupNotificationFree(SaAmfHandleT handle,
                                                            SaAmfProtectionGroupNotificationT *notification)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!notification) return SA_AIS_ERR_INVALID_PARAM;
    free(notification);
    return SA_AIS_OK;
}
