/*
 * Tests what the clients of all libraries see while their daemon is killed and restarted, and what a CLM client on the
 * other node sees. It prints "ready" when the daemon should be killed, and "down" when it should be started again.
 *
 * With an argument, it only checks that every Initialize function returns that number.
 */
#include "check.h"

#include <poll.h>
#include <saCkpt.h>
#include <saClm.h>
#include <saEvt.h>
#include <saLck.h>
#include <saMsg.h>
#include <stdlib.h>
#include <unistd.h>

enum { CLM, CKPT, EVT, LCK, MSG, COUNT };

static const struct {
    SaAisErrorT (*selection_object)(SaUint64T, SaSelectionObjectT *);
    SaAisErrorT (*dispatch)(SaUint64T, SaDispatchFlagsT);
    SaAisErrorT (*finalize)(SaUint64T);
} libraries[COUNT] = {
    {saClmSelectionObjectGet, saClmDispatch, saClmFinalize},
    {saCkptSelectionObjectGet, saCkptDispatch, saCkptFinalize},
    {saEvtSelectionObjectGet, saEvtDispatch, saEvtFinalize},
    {saLckSelectionObjectGet, saLckDispatch, saLckFinalize},
    {saMsgSelectionObjectGet, saMsgDispatch, saMsgFinalize},
};

static const SaNameT name = {7, "restart"};
static SaUint64T handles[COUNT];
static SaClmClusterNotificationT last_change;

/* Repeats a call for up to 30 seconds while the services are unavailable. */
#define RETRY(call) \
    ({ \
        SaAisErrorT result; \
        for (int tries = 0; (result = (call)) == SA_AIS_ERR_TRY_AGAIN && tries < 1500; tries++) usleep(20000); \
        result; \
    })

static SaAisErrorT initialize(int library) {
    SaVersionT version = {'B', 1, 1};
    switch (library) {
    case CLM: return saClmInitialize(&handles[CLM], NULL, &version);
    case CKPT: return saCkptInitialize(&handles[CKPT], NULL, &version);
    case EVT: return saEvtInitialize(&handles[EVT], NULL, &version);
    case LCK: return saLckInitialize(&handles[LCK], NULL, &version);
    default: return saMsgInitialize(&handles[MSG], NULL, &version);
    }
}

static SaAisErrorT open_checkpoint(const SaCkptCheckpointCreationAttributesT *attributes) {
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_READ | (attributes ? SA_CKPT_CHECKPOINT_CREATE : 0);
    return saCkptCheckpointOpen(handles[CKPT], &name, attributes, flags, SA_TIME_END, &(SaUint64T){0});
}

static SaAisErrorT open_channel(SaEvtChannelOpenFlagsT flags) {
    return saEvtChannelOpen(handles[EVT], &name, SA_EVT_CHANNEL_PUBLISHER | flags, SA_TIME_END, &(SaUint64T){0});
}

static SaAisErrorT create_group(void) {
    return saMsgQueueGroupCreate(handles[MSG], &name, SA_MSG_QUEUE_GROUP_ROUND_ROBIN);
}

static SaLckLockIdT take_lock(void) {
    SaLckResourceHandleT resource = 0;
    SaLckLockIdT lock = 0;
    SaLckLockStatusT status = 0;
    EXPECT(SA_AIS_OK, RETRY(saLckResourceOpen(handles[LCK], &name, SA_LCK_RESOURCE_CREATE, SA_TIME_END, &resource)));
    EXPECT(SA_AIS_OK, RETRY(saLckResourceLock(resource, &lock, SA_LCK_EX_LOCK_MODE, 0, 0, SA_TIME_END, &status)));
    EXPECT(SA_LCK_LOCK_GRANTED, status);
    return lock;
}

static void tracked(const SaClmClusterNotificationBufferT *buffer, SaUint32T members, SaAisErrorT error) {
    if (CHECK(error == SA_AIS_OK && buffer->numberOfItems == 1)) last_change = buffer->notification[0];
    EXPECT(last_change.clusterNode.member ? 2 : 1, members);
}

static bool becomes_readable(SaSelectionObjectT selection) {
    return poll(&(struct pollfd){(int)selection, POLLIN, 0}, 1, 30000) > 0;
}

static SaClmHandleT track_on_peer(void) {
    char *root = getenv("LOCKSTEP_ROOT");
    SaClmHandleT handle = 0;
    setenv("LOCKSTEP_ROOT", getenv("LOCKSTEP_PEER_ROOT"), 1);
    EXPECT(SA_AIS_OK, saClmInitialize(&handle, &(SaClmCallbacksT){NULL, tracked}, &(SaVersionT){'B', 1, 1}));
    EXPECT(SA_AIS_OK, saClmClusterTrack(handle, SA_TRACK_CHANGES_ONLY, NULL));
    setenv("LOCKSTEP_ROOT", root, 1);
    return handle;
}

static void expect_change(SaClmHandleT tracker, SaClmNodeIdT node, SaClmClusterChangesT change) {
    SaSelectionObjectT selection = 0;
    CHECK(saClmSelectionObjectGet(tracker, &selection) == SA_AIS_OK && becomes_readable(selection));
    EXPECT(SA_AIS_OK, saClmDispatch(tracker, SA_DISPATCH_ONE));
    CHECK(last_change.clusterNode.nodeId == node && last_change.clusterChange == change);
}

int main(int argc, char **argv) {
    setlinebuf(stdout);
    for (int index = 0; index < COUNT; index++) EXPECT(argc > 1 ? atoi(argv[1]) : SA_AIS_OK, initialize(index));
    if (argc > 1) return check_summary();

    SaSelectionObjectT selections[COUNT] = {0};
    for (int index = 0; index < COUNT; index++) {
        EXPECT(SA_AIS_OK, libraries[index].selection_object(handles[index], &selections[index]));
    }
    SaClmClusterNodeT node = {0};
    EXPECT(SA_AIS_OK, saClmClusterNodeGet(handles[CLM], SA_CLM_LOCAL_NODE_ID, SA_TIME_END, &node));
    SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, 8, SA_TIME_ONE_HOUR, 1, 8, 8};
    EXPECT(SA_AIS_OK, RETRY(open_checkpoint(&attributes)));
    EXPECT(SA_AIS_OK, open_channel(SA_EVT_CHANNEL_CREATE));
    EXPECT(SA_AIS_OK, create_group());
    SaLckLockIdT lock = take_lock();
    SaClmHandleT tracker = track_on_peer();
    puts("ready");

    for (int index = 0; index < COUNT; index++) {
        CHECK(becomes_readable(selections[index]));
        EXPECT(SA_AIS_ERR_BAD_HANDLE, libraries[index].dispatch(handles[index], SA_DISPATCH_BLOCKING));
    }
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saClmClusterNodeGet(handles[CLM], node.nodeId, SA_TIME_END, &node));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, open_checkpoint(NULL));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, open_channel(0));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, create_group());
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saLckResourceUnlock(lock, SA_TIME_END));
    expect_change(tracker, node.nodeId, SA_CLM_NODE_LEFT);
    for (int index = 0; index < COUNT; index++) {
        EXPECT(SA_AIS_OK, libraries[index].finalize(handles[index]));
        EXPECT(SA_AIS_ERR_TRY_AGAIN, initialize(index));
    }
    puts("down");

    /* The other node has kept everything, except the lock. */
    expect_change(tracker, node.nodeId, SA_CLM_NODE_JOINED);
    for (int index = 0; index < COUNT; index++) EXPECT(SA_AIS_OK, RETRY(initialize(index)));
    EXPECT(SA_AIS_OK, RETRY(open_checkpoint(NULL)));
    EXPECT(SA_AIS_OK, RETRY(open_channel(0)));
    EXPECT(SA_AIS_ERR_EXIST, RETRY(create_group()));
    take_lock();
    return check_summary();
}
