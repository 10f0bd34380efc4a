/* Tests the message service through libSaMsg. The sender is on the other node, if there is one. */
#include "check.h"

#include <poll.h>
#include <pthread.h>
#include <saMsg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TIMEOUT (20 * SA_TIME_ONE_SECOND)

static SaMsgHandleT local, peer;

/* What the callbacks have reported. */
static struct {
    SaInvocationT invocation;
    SaAisErrorT error;
    SaMsgQueueHandleT queue;
    unsigned calls, received, members, entries;
    SaMsgQueueGroupChangesT last_change;
} seen;

static void on_delivered(SaInvocationT invocation, SaAisErrorT error)
{
    seen.calls++;
    seen.invocation = invocation;
    seen.error = error;
}

static void on_opened(SaInvocationT invocation, SaMsgQueueHandleT queue, SaAisErrorT error)
{
    on_delivered(invocation, error);
    seen.queue = queue;
}

static void on_received(SaMsgQueueHandleT queue)
{
    seen.calls++;
    seen.received += queue == seen.queue;
}

static void on_tracked(const SaNameT *group, const SaMsgQueueGroupNotificationBufferT *buffer, SaUint32T members,
                       SaAisErrorT error)
{
    (void)group;
    on_delivered(0, error);
    seen.members = members;
    seen.entries = buffer->numberOfItems;
    if (seen.entries > 0) seen.last_change = buffer->notification[seen.entries - 1].change;
}

static SaMsgHandleT initialize(void)
{
    const SaMsgCallbacksT callbacks = {on_opened, on_tracked, on_delivered, on_received};
    SaVersionT version = {'B', 3, 0};
    SaMsgHandleT handle = 0;
    EXPECT(SA_AIS_OK, saMsgInitialize(&handle, &callbacks, &version));
    CHECK(version.majorVersion == 3 && version.minorVersion == 1);
    return handle;
}

static void dispatch_one(SaMsgHandleT handle)
{
    SaSelectionObjectT object = 0;
    unsigned before = seen.calls;
    EXPECT(SA_AIS_OK, saMsgSelectionObjectGet(handle, &object));
    CHECK(poll(&(struct pollfd){.fd = (int)object, .events = POLLIN}, 1, 20000) == 1);
    EXPECT(SA_AIS_OK, saMsgDispatch(handle, SA_DISPATCH_ONE));
    CHECK(seen.calls == before + 1);
}

/* Returns a name that no other run of this test uses. */
static SaNameT make_name(const char *text)
{
    SaNameT name = {0};
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "%s-%d", text, (int)getpid());
    return name;
}

static SaMsgMessageT make_message(const char *text, SaUint8T priority)
{
    return (SaMsgMessageT){.type = 7, .version = 8, .size = strlen(text), .data = (void *)text, .priority = priority};
}

static SaMsgQueueHandleT create(SaMsgHandleT handle, const SaNameT *name, SaMsgQueueCreationFlagsT flags)
{
    SaMsgQueueCreationAttributesT attributes = {flags, {8, 8, 8, 8}, 0};
    SaMsgQueueHandleT queue = 0;
    EXPECT(SA_AIS_OK, saMsgQueueOpen(handle, name, &attributes, SA_MSG_QUEUE_CREATE, TIMEOUT, &queue));
    return queue;
}

static SaAisErrorT send_text(const SaNameT *destination, const char *text, SaUint8T priority)
{
    SaMsgMessageT message = make_message(text, priority);
    return saMsgMessageSend(peer, destination, &message, TIMEOUT);
}

/* Receives a message without waiting, and returns whether it contains the text. */
static int next_is(SaMsgQueueHandleT queue, const char *text)
{
    char buffer[16];
    SaMsgMessageT message = {.data = buffer, .size = sizeof buffer};
    SaMsgSenderIdT sender = 1;
    return saMsgMessageGet(queue, &message, NULL, &sender, 0) == SA_AIS_OK && sender == 0 && message.type == 7 &&
           message.version == 8 && message.size == strlen(text) && memcmp(buffer, text, message.size) == 0;
}

static void test_sending(void)
{
    SaNameT name = make_name("plain");
    SaMsgQueueHandleT queue = create(local, &name, 0), second;
    EXPECT(SA_AIS_ERR_BUSY, saMsgQueueOpen(peer, &name, NULL, 0, TIMEOUT, &second));
    EXPECT(SA_AIS_OK, send_text(&name, "12345678", 2));
    EXPECT(SA_AIS_ERR_QUEUE_FULL, send_text(&name, "9", 2));
    EXPECT(SA_AIS_ERR_QUEUE_FULL, send_text(&name, "123456789", 1));
    EXPECT(SA_AIS_OK, send_text(&name, "urgent", 0));

    SaMsgQueueStatusT status = {0};
    EXPECT(SA_AIS_OK, saMsgQueueStatusGet(peer, &name, &status));
    CHECK(status.closeTime == 0 && status.saMsgQueueUsage[2].queueSize == 8);
    CHECK(status.saMsgQueueUsage[0].queueUsed == 6 && status.saMsgQueueUsage[0].numberOfMessages == 1);

    char small[2];
    SaMsgMessageT message = {.data = small, .size = sizeof small};
    SaMsgSenderIdT sender;
    EXPECT(SA_AIS_ERR_NO_SPACE, saMsgMessageGet(queue, &message, NULL, &sender, 0));
    CHECK(message.size == 6);
    CHECK(next_is(queue, "urgent"));
    CHECK(next_is(queue, "12345678"));
    message.data = NULL;
    EXPECT(SA_AIS_ERR_TIMEOUT, saMsgMessageGet(queue, &message, NULL, &sender, SA_TIME_ONE_MILLISECOND));

    SaMsgQueueThresholdsT thresholds = {{5, 6, 7, 8}, {1, 2, 3, 4}}, stored = {{0}, {0}};
    EXPECT(SA_AIS_OK, saMsgQueueCapacityThresholdsSet(queue, &thresholds));
    EXPECT(SA_AIS_OK, saMsgQueueCapacityThresholdsGet(queue, &stored));
    CHECK(memcmp(&thresholds, &stored, sizeof stored) == 0);

    EXPECT(SA_AIS_OK, saMsgQueueClose(queue));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saMsgQueueClose(queue));
    EXPECT(SA_AIS_ERR_NOT_EXIST, send_text(&name, "late", 0));
}

static void test_retention(void)
{
    SaNameT name = make_name("retained");
    SaMsgQueueHandleT queue = create(local, &name, 0);
    SaTimeT retention = SA_TIME_ONE_MINUTE;
    EXPECT(SA_AIS_OK, saMsgQueueRetentionTimeSet(queue, &retention));
    EXPECT(SA_AIS_OK, saMsgQueueClose(queue));
    SaMsgQueueStatusT status = {0};
    EXPECT(SA_AIS_OK, saMsgQueueStatusGet(peer, &name, &status));
    CHECK(status.closeTime > 0 && status.retentionTime == retention);
    EXPECT(SA_AIS_OK, saMsgQueueUnlink(peer, &name));
}

static void test_takeover(void)
{
    SaNameT name = make_name("persistent");
    SaMsgHandleT first_owner = initialize();
    create(first_owner, &name, SA_MSG_QUEUE_PERSISTENT);
    EXPECT(SA_AIS_OK, send_text(&name, "one", 0));
    EXPECT(SA_AIS_OK, saMsgFinalize(first_owner));

    SaMsgMessageT message = make_message("two", 0);
    EXPECT(SA_AIS_OK, saMsgMessageSendAsync(local, 1, &name, &message, SA_MSG_MESSAGE_DELIVERED_ACK));
    dispatch_one(local);
    CHECK(seen.invocation == 1 && seen.error == SA_AIS_OK);
    EXPECT(SA_AIS_OK, saMsgMessageSendAsync(local, 2, &name, &message, SA_MSG_MESSAGE_DELIVERED_ACK));
    dispatch_one(local);
    CHECK(seen.invocation == 2 && seen.error == SA_AIS_ERR_QUEUE_FULL);
    EXPECT(SA_AIS_ERR_QUEUE_FULL, saMsgMessageSendAsync(local, 0, &name, &message, 0));

    EXPECT(SA_AIS_OK, saMsgQueueOpenAsync(local, 3, &name, NULL, SA_MSG_QUEUE_RECEIVE_CALLBACK));
    for (int i = 0; i < 3; i++) dispatch_one(local);
    CHECK(seen.invocation == 3 && seen.error == SA_AIS_OK && seen.received == 2);
    EXPECT(SA_AIS_OK, saMsgQueueUnlink(peer, &name));
    CHECK(next_is(seen.queue, "one"));
    CHECK(next_is(seen.queue, "two"));
    EXPECT(SA_AIS_OK, saMsgQueueClose(seen.queue));
}

static void test_groups(void)
{
    SaNameT group = make_name("group"), names[] = {make_name("here"), make_name("there")};
    SaMsgQueueHandleT here = create(local, &names[0], 0), there = create(peer, &names[1], 0);
    EXPECT(SA_AIS_OK, saMsgQueueGroupCreate(local, &group, SA_MSG_QUEUE_GROUP_ROUND_ROBIN));
    EXPECT(SA_AIS_ERR_QUEUE_NOT_AVAILABLE, send_text(&group, "early", 0));
    EXPECT(SA_AIS_OK, saMsgQueueGroupTrack(local, &group, SA_TRACK_CHANGES, NULL));
    for (unsigned i = 0; i < 2; i++) {
        EXPECT(SA_AIS_OK, saMsgQueueGroupInsert(peer, &group, &names[i]));
        dispatch_one(local);
        CHECK(seen.members == i + 1 && seen.entries == i + 1 && seen.last_change == SA_MSG_QUEUE_GROUP_ADDED);
    }
    SaMsgQueueGroupNotificationBufferT buffer = {0};
    EXPECT(SA_AIS_OK, saMsgQueueGroupTrack(peer, &group, SA_TRACK_CURRENT, &buffer));
    CHECK(buffer.numberOfItems == 2 && !memcmp(&buffer.notification[1].member.queueName, &names[1], sizeof(SaNameT)));
    buffer.numberOfItems = 1;
    EXPECT(SA_AIS_ERR_NO_SPACE, saMsgQueueGroupTrack(peer, &group, SA_TRACK_CURRENT, &buffer));
    CHECK(buffer.numberOfItems == 2);
    EXPECT(SA_AIS_OK, saMsgQueueGroupNotificationFree(peer, buffer.notification));

    EXPECT(SA_AIS_OK, send_text(&group, "one", 0));
    EXPECT(SA_AIS_OK, send_text(&group, "two", 0));
    CHECK(next_is(here, "one") && next_is(there, "two"));
    EXPECT(SA_AIS_OK, saMsgQueueGroupDelete(peer, &group));
    dispatch_one(local);
    CHECK(seen.error == SA_AIS_ERR_NOT_EXIST);

    EXPECT(SA_AIS_OK, saMsgQueueGroupCreate(local, &group, SA_MSG_QUEUE_GROUP_BROADCAST));
    EXPECT(SA_AIS_OK, saMsgQueueGroupTrack(local, &group, SA_TRACK_CHANGES_ONLY, NULL));
    for (int i = 0; i < 2; i++) EXPECT(SA_AIS_OK, saMsgQueueGroupInsert(peer, &group, &names[i]));
    EXPECT(SA_AIS_OK, send_text(&group, "all", 0));
    CHECK(next_is(here, "all") && next_is(there, "all"));
    unsigned calls = seen.calls;
    EXPECT(SA_AIS_OK, saMsgQueueGroupTrackStop(local, &group));
    EXPECT(SA_AIS_OK, saMsgDispatch(local, SA_DISPATCH_ALL));
    CHECK(seen.calls == calls);
    EXPECT(SA_AIS_OK, saMsgQueueGroupDelete(local, &group));
}

/* Returns each message to its sender until an error occurs, and returns that error. */
static void *echo(void *queue)
{
    SaAisErrorT result = SA_AIS_OK;
    while (result == SA_AIS_OK) {
        SaNameT sender_name;
        SaMsgMessageT message = {.senderName = &sender_name};
        SaMsgSenderIdT sender;
        result = saMsgMessageGet(*(SaMsgQueueHandleT *)queue, &message, NULL, &sender, TIMEOUT);
        if (result == SA_AIS_OK) result = saMsgMessageReply(local, &message, &sender, TIMEOUT);
        if (message.data) saMsgMessageDataFree(local, message.data);
    }
    return (void *)(size_t)result;
}

static void test_replies(void)
{
    SaNameT name = make_name("echo"), sender_name = {0};
    SaMsgQueueHandleT queue = create(local, &name, 0);
    EXPECT(SA_AIS_ERR_NOT_EXIST, saMsgMessageCancel(queue));
    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, echo, &queue) == 0);
    SaMsgMessageT message = make_message("ping", 1), reply = {.senderName = &sender_name};
    message.senderName = &name;
    SaTimeT time = 0;
    EXPECT(SA_AIS_OK, saMsgMessageSendReceive(peer, &name, &message, &reply, &time, TIMEOUT));
    CHECK(reply.size == 4 && memcmp(reply.data, "ping", 4) == 0 && reply.priority == 1 && time > 0);
    CHECK(memcmp(&sender_name, &name, sizeof name) == 0);
    EXPECT(SA_AIS_OK, saMsgMessageDataFree(peer, reply.data));
    /* The thread may not be waiting yet. */
    for (int i = 0; i < 2000 && saMsgMessageCancel(queue) == SA_AIS_ERR_NOT_EXIST; i++) poll(NULL, 0, 10);
    void *result = NULL;
    CHECK(pthread_join(thread, &result) == 0 && (size_t)result == SA_AIS_ERR_INTERRUPT);
}

int main(void)
{
    local = initialize();
    const char *peer_root = getenv("LOCKSTEP_PEER_ROOT");
    if (peer_root) setenv("LOCKSTEP_ROOT", peer_root, 1);
    peer = initialize();
    test_sending();
    test_retention();
    test_takeover();
    test_groups();
    test_replies();
    EXPECT(SA_AIS_OK, saMsgFinalize(peer));
    EXPECT(SA_AIS_OK, saMsgFinalize(local));
    return check_summary();
}
