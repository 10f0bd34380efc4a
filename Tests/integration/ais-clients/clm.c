/* Tests libSaClm on a cluster whose membership is stable. Tests/integration/ais-clients/restart.c covers changes. */
#include "check.h"

#include <poll.h>
#include <saClm.h>
#include <stdlib.h>
#include <string.h>

enum { UNKNOWN_NODE = 9999 };

static struct {
    int calls;
    SaInvocationT invocation;
    SaAisErrorT error;
    SaClmNodeIdT node;
    SaUint32T items, members;
} seen;

static void node_found(SaInvocationT invocation, const SaClmClusterNodeT *node, SaAisErrorT error) {
    seen.calls++;
    seen.invocation = invocation;
    seen.node = node->nodeId;
    seen.error = error;
}

static void tracked(const SaClmClusterNotificationBufferT *buffer, SaUint32T members, SaAisErrorT error) {
    seen.calls++;
    seen.items = buffer->numberOfItems;
    seen.node = buffer->notification[0].clusterNode.nodeId;
    seen.members = members;
    seen.error = error;
}

static void tracked_4(const SaClmClusterNotificationBufferT_4 *buffer, SaUint32T members, SaInvocationT invocation,
                      const SaNameT *cause, const SaNtfCorrelationIdsT *ids, SaClmChangeStepT step, SaTimeT time,
                      SaAisErrorT error) {
    seen.calls++;
    CHECK(buffer->numberOfItems == members && buffer->notification[members - 1].clusterNode.member);
    CHECK(!invocation && !cause->length && !ids->notificationId && !time);
    CHECK(step == SA_CLM_CHANGE_COMPLETED && error == SA_AIS_OK);
}

static SaClmHandleT initialize(const SaClmCallbacksT *callbacks) {
    SaClmHandleT handle = 0;
    EXPECT(SA_AIS_OK, saClmInitialize(&handle, callbacks, &(SaVersionT){'B', 1, 1}));
    return handle;
}

static bool dispatch_one(SaClmHandleT handle) {
    SaSelectionObjectT selection = 0;
    EXPECT(SA_AIS_OK, saClmSelectionObjectGet(handle, &selection));
    poll(&(struct pollfd){(int)selection, POLLIN, 0}, 1, 20000);
    seen.calls = 0;
    return saClmDispatch(handle, SA_DISPATCH_ONE) == SA_AIS_OK && seen.calls == 1;
}

static SaClmClusterNodeT local_node(SaClmHandleT handle) {
    SaClmClusterNodeT node = {0};
    EXPECT(SA_AIS_OK, saClmClusterNodeGet(handle, SA_CLM_LOCAL_NODE_ID, 0, &node));
    return node;
}

static void test_versions(void) {
    SaClmHandleT handle;
    SaVersionT version = {'B', 4, 1};
    EXPECT(SA_AIS_ERR_VERSION, saClmInitialize(&handle, NULL, &version));
    CHECK(version.majorVersion == 1);
    EXPECT(SA_AIS_ERR_VERSION, saClmInitialize_4(&handle, NULL, &version));
    CHECK(version.majorVersion == 4);
    EXPECT(SA_AIS_OK, saClmInitialize_4(&handle, &(SaClmCallbacksT_4){NULL, tracked_4}, &version));

    EXPECT(SA_AIS_ERR_VERSION, saClmClusterNodeGet(handle, SA_CLM_LOCAL_NODE_ID, 0, &(SaClmClusterNodeT){0}));
    EXPECT(SA_AIS_ERR_VERSION, saClmClusterTrack(handle, SA_TRACK_CURRENT, &(SaClmClusterNotificationBufferT){0}));
    SaClmClusterNodeT_4 node;
    EXPECT(SA_AIS_OK, saClmClusterNodeGet_4(handle, SA_CLM_LOCAL_NODE_ID, SA_TIME_END, &node));
    SaClmClusterNotificationBufferT_4 buffer = {0};
    if (EXPECT(SA_AIS_OK, saClmClusterTrack_4(handle, SA_TRACK_CURRENT | SA_TRACK_LOCAL, &buffer))) {
        CHECK(buffer.numberOfItems == 1 && buffer.notification->clusterNode.bootTimestamp == node.bootTimestamp);
        EXPECT(SA_AIS_OK, saClmClusterNotificationFree_4(handle, buffer.notification));
    }
    EXPECT(SA_AIS_OK, saClmClusterTrack_4(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES | SA_TRACK_START_STEP, NULL));
    CHECK(dispatch_one(handle));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saClmResponse_4(handle, 1, SA_CLM_CALLBACK_RESPONSE_OK));
    EXPECT(SA_AIS_OK, saClmFinalize(handle));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saClmClusterTrackStop(handle));
}

static void test_missing_callbacks(void) {
    SaClmHandleT handle = initialize(NULL);
    SaClmClusterNotificationBufferT buffer = {0};
    EXPECT(SA_AIS_ERR_INIT, saClmClusterNodeGetAsync(handle, 1, SA_CLM_LOCAL_NODE_ID));
    EXPECT(SA_AIS_ERR_INIT, saClmClusterTrack(handle, SA_TRACK_CURRENT, NULL));
    EXPECT(SA_AIS_ERR_INIT, saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES, &buffer));
    EXPECT(SA_AIS_OK, saClmFinalize(handle));
}

static void test_nodes(SaClmHandleT handle) {
    SaClmClusterNodeT node = local_node(handle);
    CHECK(node.member && node.nodeName.length > 0 && node.bootTimestamp > 0);
    CHECK(node.nodeAddress.family == SA_CLM_AF_INET);
    CHECK(node.nodeAddress.length == strlen((char *)node.nodeAddress.value));
    EXPECT(SA_AIS_OK, saClmClusterNodeGetAsync(handle, 5, SA_CLM_LOCAL_NODE_ID));
    CHECK(dispatch_one(handle) && seen.invocation == 5 && seen.error == SA_AIS_OK && seen.node == node.nodeId);
    EXPECT(SA_AIS_OK, saClmClusterNodeGetAsync(handle, 6, UNKNOWN_NODE));
    CHECK(dispatch_one(handle) && seen.invocation == 6 && seen.error == SA_AIS_ERR_NOT_EXIST);
    EXPECT(SA_AIS_ERR_NOT_EXIST, saClmClusterNodeGet(handle, UNKNOWN_NODE, SA_TIME_END, &node));
}

static void test_tracking(SaClmHandleT handle, SaUint32T members) {
    SaUint8T bad_flags[] = {0, SA_TRACK_LOCAL, SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY, SA_TRACK_CURRENT | 0x80};
    for (int index = 0; index < 4; index++) {
        EXPECT(SA_AIS_ERR_BAD_FLAGS, saClmClusterTrack(handle, bad_flags[index], NULL));
    }
    EXPECT(SA_AIS_OK, saClmClusterTrack(handle, SA_TRACK_CURRENT, NULL));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saClmClusterTrackStop(handle));
    CHECK(dispatch_one(handle) && seen.items == members && seen.members == members);
    EXPECT(SA_AIS_OK, saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_LOCAL, NULL));
    CHECK(dispatch_one(handle) && seen.items == 1 && seen.members == members && seen.node == local_node(handle).nodeId);

    /* Stopping discards the track callback, but not the other one. */
    EXPECT(SA_AIS_OK, saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES_ONLY, NULL));
    EXPECT(SA_AIS_OK, saClmClusterNodeGetAsync(handle, 7, SA_CLM_LOCAL_NODE_ID));
    EXPECT(SA_AIS_OK, saClmClusterTrackStop(handle));
    CHECK(dispatch_one(handle) && seen.invocation == 7);
}

static void test_pair(SaClmHandleT handle, SaClmHandleT peer) {
    SaClmClusterNotificationT items[2];
    SaClmClusterNotificationBufferT here = {0, 1, items}, there = {0};
    EXPECT(SA_AIS_ERR_NO_SPACE, saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES, &here));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saClmClusterTrackStop(handle));
    if (!EXPECT(2, here.numberOfItems)) return;
    EXPECT(SA_AIS_OK, saClmClusterTrack(handle, SA_TRACK_CURRENT, &here));
    EXPECT(SA_AIS_OK, saClmClusterTrack(peer, SA_TRACK_CURRENT, &there));
    CHECK(there.numberOfItems == 2 && there.viewNumber == here.viewNumber);
    free(there.notification);

    SaClmClusterNodeT other = local_node(peer);
    SaClmClusterNotificationT *item = &items[other.nodeId > local_node(handle).nodeId];
    CHECK(other.nodeId != local_node(handle).nodeId && item->clusterNode.nodeId == other.nodeId);
    CHECK(item->clusterChange == SA_CLM_NODE_NO_CHANGE && item->clusterNode.initialViewNumber <= here.viewNumber);
    CHECK(memcmp(&item->clusterNode.nodeName, &other.nodeName, sizeof other.nodeName) == 0);
    CHECK(other.nodeAddress.length > 0);
    CHECK(!strcmp((char *)item->clusterNode.nodeAddress.value, (char *)other.nodeAddress.value));
}

int main(void) {
    const char *peer_root = getenv("LOCKSTEP_PEER_ROOT");
    test_versions();
    test_missing_callbacks();
    SaClmHandleT handle = initialize(&(SaClmCallbacksT){node_found, tracked});
    test_nodes(handle);
    test_tracking(handle, peer_root ? 2 : 1);
    if (peer_root) {
        setenv("LOCKSTEP_ROOT", peer_root, 1);
        SaClmHandleT peer = initialize(NULL);
        test_pair(handle, peer);
        EXPECT(SA_AIS_OK, saClmFinalize(peer));
    }
    EXPECT(SA_AIS_OK, saClmFinalize(handle));
    return check_summary();
}
