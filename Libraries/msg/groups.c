/* Queue groups and tracking. */
#include "msg.h"

#include <stdlib.h>
#include <string.h>

AIS_EXPORT SaAisErrorT saMsgQueueGroupCreate(SaMsgHandleT handle, const SaNameT *group, SaMsgQueueGroupPolicyT policy)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!ais_name_is_valid(group)) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put_name(&body, group);
    ais_put32(&body, policy);
    return ais_call(&session->base, MSG_CREATE_GROUP, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupDelete(SaMsgHandleT handle, const SaNameT *group)
{
    return msg_call_with_name(handle, MSG_DELETE_GROUP, group, NULL);
}

static SaAisErrorT change_member(SaMsgHandleT handle, enum msg_operation operation, const SaNameT *group,
                                 const SaNameT *queue)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!ais_name_is_valid(group) || !ais_name_is_valid(queue)) return SA_AIS_ERR_INVALID_PARAM;
    struct ais_writer body = {0};
    ais_put_name(&body, group);
    ais_put_name(&body, queue);
    return ais_call(&session->base, operation, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupInsert(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue)
{
    return change_member(handle, MSG_INSERT_MEMBER, group, queue);
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupRemove(SaMsgHandleT handle, const SaNameT *group, const SaNameT *queue)
{
    return change_member(handle, MSG_REMOVE_MEMBER, group, queue);
}

/* Reads a member list into `buffer`, and allocates its array unless it has one. */
static SaAisErrorT read_members(struct ais_message *message, SaMsgQueueGroupNotificationBufferT *buffer,
                                SaUint32T *member_count)
{
    buffer->queueGroupPolicy = ais_get32(message);
    *member_count = ais_get32(message);
    uint32_t count = ais_get32(message);
    if (buffer->notification && count > buffer->numberOfItems) return SA_AIS_ERR_LIBRARY;
    if (!buffer->notification && count > 0) {
        buffer->notification = calloc(count, sizeof *buffer->notification);
        if (!buffer->notification) return SA_AIS_ERR_NO_MEMORY;
    }
    buffer->numberOfItems = count;
    for (uint32_t i = 0; i < count; i++) {
        ais_get_name(message, &buffer->notification[i].member.queueName);
        buffer->notification[i].change = ais_get8(message);
    }
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupTrack(SaMsgHandleT handle, const SaNameT *group, SaUint8T flags,
                                            SaMsgQueueGroupNotificationBufferT *buffer)
{
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!(flags & SA_TRACK_CURRENT)) buffer = NULL;
    if (!ais_name_is_valid(group) || (buffer && buffer->notification && buffer->numberOfItems == 0))
        return SA_AIS_ERR_INVALID_PARAM;
    /* B.01.01 requires the callback even if it will not be invoked. */
    bool needs_callback = !buffer || flags != SA_TRACK_CURRENT || msg_is_old_version(&session->base);
    if (needs_callback && !session->callbacks.saMsgQueueGroupTrackCallback) return SA_AIS_ERR_INIT;
    struct ais_writer body = {0};
    ais_put_name(&body, group);
    ais_put8(&body, flags);
    ais_put32(&body, !buffer ? 0 : buffer->notification ? buffer->numberOfItems : UINT32_MAX);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call(&session->base, MSG_TRACK, &body, AIS_DEFAULT_TIMEOUT, &reply);
    if (buffer && result == SA_AIS_ERR_NO_SPACE) buffer->numberOfItems = ais_get32(reply);
    SaUint32T member_count;
    return buffer && result == SA_AIS_OK ? read_members(reply, buffer, &member_count) : result;
}

static bool is_about_group(struct ais_message *message, void *group)
{
    if (message->kind != AIS_CALLBACK || (message->code != MSG_GROUP_CHANGED && message->code != MSG_GROUP_DELETED))
        return false;
    size_t size, group_size;
    const uint8_t *name = ais_get_bytes(message, &size), *group_name = ais_name_bytes(group, &group_size);
    return size == group_size && memcmp(name, group_name, size) == 0;
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupTrackStop(SaMsgHandleT handle, const SaNameT *group)
{
    SaAisErrorT result = msg_call_with_name(handle, MSG_STOP_TRACKING, group, NULL);
    AIS_SCOPED struct msg_session *session = msg_session_get(handle);
    if (session && result == SA_AIS_OK) ais_discard_callbacks(&session->base, is_about_group, (void *)group);
    return result;
}

AIS_EXPORT SaAisErrorT saMsgQueueGroupNotificationFree(SaMsgHandleT handle, SaMsgQueueGroupNotificationT *notification)
{
    return msg_free(handle, notification);
}

bool msg_dispatch_group(struct msg_session *session, struct ais_message *message)
{
    SaNameT group;
    ais_get_name(message, &group);
    SaMsgQueueGroupNotificationBufferT buffer = {0};
    SaUint32T member_count;
    SaAisErrorT result = read_members(message, &buffer, &member_count);
    if (message->code == MSG_GROUP_DELETED) result = SA_AIS_ERR_NOT_EXIST;
    AIS_FREED void *entries = buffer.notification;
    session->callbacks.saMsgQueueGroupTrackCallback(&group, &buffer, member_count, result);
    return true;
}
