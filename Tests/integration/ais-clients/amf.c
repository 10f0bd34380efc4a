/* Tests libSaAmf. The test also plays the resource agents, so it needs no amf.conf. */
#include "check.h"

#include <saAmf.h>

#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* The agents' side. Sources/AIS/AISServices/Components documents the requests. */

enum { INSTANTIATE = 32, WAIT, TERMINATE, FORGET, PROCESS_EXITED, ASSIGN };
enum { REGISTERED = 2, TERMINATING, TERMINATED, FAILED };

static int agent;
static uint8_t frame[1024];
static size_t frame_size = 16;
static SaNameT component, csi;

static void put(uint64_t value, size_t size)
{
    for (size_t index = 0; index < size; index++) frame[frame_size++] = value >> 8 * index;
}

static void put_text(const void *text)
{
    put(strlen(text), 4);
    for (const char *next = text; *next; next++) put(*next, 1);
}

/* Sends the body that has been put. If a reply is wanted, returns the first byte of its body. */
static int send_request(int service, int operation, bool wants_reply)
{
    size_t size = frame_size;
    frame_size = 0;
    put(size - 16, 4), put(wants_reply, 8), put(service, 1), put(0, 1), put(operation, 2);
    CHECK(write(agent, frame, size) == (ssize_t)size);
    if (!wants_reply) return 0;
    CHECK(recv(agent, frame, 16, MSG_WAITALL) == 16);
    EXPECT(SA_AIS_OK, frame[14]);
    size = frame[0] | frame[1] << 8;
    return size > 0 && CHECK(recv(agent, frame, size, MSG_WAITALL) == (ssize_t)size) ? frame[0] : 0;
}

static void connect_agent(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof address.sun_path, "%s/run/ais.sock", getenv("LOCKSTEP_ROOT"));
    agent = socket(AF_UNIX, SOCK_STREAM, 0);
    if (!CHECK(connect(agent, (struct sockaddr *)&address, sizeof address) == 0)) exit(1);
    put(1, 2), put(0, 1);
    send_request(0, 1, true);
}

static void tell(int operation)
{
    put_text(component.value);
    send_request(6, operation, true);
}

static void put_time(uint64_t milliseconds) { put(milliseconds * 1000000, 8); }

static void instantiate(void)
{
    tell(FORGET);
    put_text(component.value), put_text("unit"), put(SA_AMF_COMPONENT_RESTART, 1), put(true, 1);
    for (int timeout = 0; timeout < 4; timeout++) put_time(60000);
    for (int limit = 0; limit < 3; limit++) put(UINT32_MAX, 4), put_time(0);
    put(2, 4);
    put_text("often"), put_time(10), put_time(60000);
    put_text("rarely"), put_time(60000), put_time(60000);
    send_request(6, INSTANTIATE, true);
}

static void assign(int state)
{
    put_text("workload"), put_text("unit"), put(2, 4), put(1, 4), put_text(csi.value), put_text(component.value);
    put(2, 4), put_text("first"), put_text("1"), put_text("second"), put_text(""), put(state, 1);
    send_request(6, ASSIGN, false);
}

static int phase(void)
{
    put_text(component.value), put(REGISTERED, 1), put_time(0);
    return send_request(6, WAIT, true);
}

/* The component's side. Each callback stores its invocation and a letter. */

static SaAmfHandleT amf;
static SaInvocationT invocation;
static char event;
static SaAmfCSIDescriptorT descriptor;
static SaAmfProtectionGroupNotificationT change;

static void note(char letter, SaInvocationT number, const SaNameT *name)
{
    CHECK(memcmp(name, &component, sizeof *name) == 0);
    event = letter;
    invocation = number;
}

#ifdef LOCKSTEP_OPENAIS_ABI
static void on_set(SaInvocationT number, const SaNameT *name, SaAmfHAStateT state, SaAmfCSIDescriptorT *given)
{
    descriptor = *given;
#else
static void on_set(SaInvocationT number, const SaNameT *name, SaAmfHAStateT state, SaAmfCSIDescriptorT given)
{
    descriptor = given;
#endif
    note("?ASQ"[state], number, name);
    CHECK(memcmp(&descriptor.csiName, &csi, sizeof csi) == 0);
    if (state == SA_AMF_HA_QUIESCED || !EXPECT(2, descriptor.csiAttr.number)) return;
    SaAmfCSIAttributeT *attributes = descriptor.csiAttr.attr;
    CHECK(strcmp((char *)attributes[0].attrValue, "1") == 0);
    CHECK(strcmp((char *)attributes[1].attrName, "second") == 0 && attributes[1].attrValue[0] == 0);
}

static void on_remove(SaInvocationT number, const SaNameT *name, const SaNameT *removed, SaAmfCSIFlagsT flags)
{
    CHECK(memcmp(removed, &csi, sizeof csi) == 0 && flags == SA_AMF_CSI_TARGET_ONE);
    note('R', number, name);
}

static void on_health_check(SaInvocationT number, const SaNameT *name, SaAmfHealthcheckKeyT *key)
{
    CHECK(key->keyLen == 5 && memcmp(key->key, "often", 5) == 0);
    note('H', number, name);
}

static void on_terminate(SaInvocationT number, const SaNameT *name) { note('T', number, name); }

static void on_group(const SaNameT *name, SaAmfProtectionGroupNotificationBufferT *buffer, SaUint32T members,
                     SaAisErrorT error)
{
    CHECK(name->length == csi.length && error == SA_AIS_OK);
    if (EXPECT(1, buffer->numberOfItems)) change = buffer->notification[0];
    event = '0' + members;
}

static const SaAmfCallbacksT callbacks = {on_health_check, on_terminate, on_set, on_remove, on_group, NULL, NULL};

/* Waits for one callback, and returns its letter. */
static char next(SaAmfHandleT handle)
{
    SaSelectionObjectT object;
    EXPECT(SA_AIS_OK, saAmfSelectionObjectGet(handle, &object));
    event = 0;
    while (!event && poll(&(struct pollfd){object, POLLIN, 0}, 1, 20000) == 1)
        if (!EXPECT(SA_AIS_OK, saAmfDispatch(handle, SA_DISPATCH_ONE))) break;
    return event;
}

static char answer_next(void)
{
    char letter = next(amf);
    EXPECT(SA_AIS_OK, saAmfResponse(amf, invocation, SA_AIS_OK));
    return letter;
}

static SaAmfHandleT initialize(const SaAmfCallbacksT *given)
{
    SaAmfHandleT handle = 0;
    EXPECT(SA_AIS_OK, saAmfInitialize(&handle, given, &(SaVersionT){'B', 1, 9}));
    return handle;
}

static void restart(void)
{
    instantiate();
    EXPECT(SA_AIS_OK, saAmfComponentRegister(amf, &component, NULL));
}

static void test_registration(void)
{
    SaAmfHandleT bare;
    SaVersionT version = {'B', 4, 1};
    EXPECT(SA_AIS_ERR_VERSION, saAmfInitialize(&bare, NULL, &version));
    CHECK(version.majorVersion == 1 && version.minorVersion == 1);
    bare = initialize(NULL);
    EXPECT(SA_AIS_ERR_INIT, saAmfComponentRegister(bare, &component, NULL));
    EXPECT(SA_AIS_ERR_INIT, saAmfProtectionGroupTrack(bare, &csi, SA_TRACK_CHANGES, NULL));
    EXPECT(SA_AIS_OK, saAmfFinalize(bare));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saAmfComponentRegister(bare, &component, NULL));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saAmfComponentRegister(amf, NULL, NULL));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saAmfComponentRegister(amf, &component, NULL));
    EXPECT(SA_AIS_ERR_NOT_SUPPORTED, saAmfComponentRegister(amf, &component, &csi));
    restart();
    EXPECT(SA_AIS_ERR_EXIST, saAmfComponentRegister(amf, &component, NULL));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saAmfResponse(amf, 0, SA_AIS_OK));
    EXPECT(SA_AIS_OK, saAmfComponentUnregister(amf, &component, NULL));
    EXPECT(FAILED, phase());
}

/* The tracker is on the other node, if there is one. */
static void test_assignments(SaAmfHandleT tracker)
{
    restart();
    SaAmfHAStateT state;
    EXPECT(SA_AIS_ERR_NOT_EXIST, saAmfHAStateGet(amf, &component, &csi, &state));
    EXPECT(SA_AIS_ERR_BAD_FLAGS, saAmfProtectionGroupTrack(tracker, &csi, 6, NULL));
    EXPECT(SA_AIS_OK, saAmfProtectionGroupTrack(tracker, &csi, SA_TRACK_CHANGES_ONLY, NULL));
    assign(SA_AMF_HA_STANDBY);
    EXPECT('S', answer_next());
    EXPECT(SA_AMF_CSI_ADD_ONE, descriptor.csiFlags);
    EXPECT(2, descriptor.csiStateDescriptor.standbyDescriptor.standbyRank);
    EXPECT('1', next(tracker));
    CHECK(change.change == SA_AMF_PROTECTION_GROUP_ADDED && change.member.haState == SA_AMF_HA_STANDBY);
    assign(SA_AMF_HA_ACTIVE);
    EXPECT('A', answer_next());
    EXPECT(SA_AMF_CSI_TARGET_ONE, descriptor.csiFlags);
    EXPECT('1', next(tracker));
    EXPECT(SA_AIS_OK, saAmfHAStateGet(amf, &component, &csi, &state));
    EXPECT(SA_AMF_HA_ACTIVE, state);

    SaAmfProtectionGroupNotificationBufferT buffer = {0, &change};
    EXPECT(SA_AIS_ERR_NO_SPACE, saAmfProtectionGroupTrack(tracker, &csi, SA_TRACK_CURRENT, &buffer));
    buffer.notification = NULL;
    if (EXPECT(SA_AIS_OK, saAmfProtectionGroupTrack(tracker, &csi, SA_TRACK_CURRENT, &buffer)))
        CHECK(buffer.numberOfItems == 1 && buffer.notification->member.haState == SA_AMF_HA_ACTIVE);
    EXPECT(SA_AIS_OK, saAmfProtectionGroupNotificationFree(tracker, buffer.notification));

    assign(0);
    EXPECT('Q', answer_next());
    EXPECT('R', answer_next());
    EXPECT('1', next(tracker));
    EXPECT('0', next(tracker));
    EXPECT(SA_AMF_PROTECTION_GROUP_REMOVED, change.change);
    EXPECT(SA_AIS_OK, saAmfProtectionGroupTrackStop(tracker, &csi));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saAmfProtectionGroupTrackStop(tracker, &csi));
    tell(TERMINATE);
    EXPECT('T', answer_next());
    EXPECT(TERMINATED, phase());
}

static void test_failures(void)
{
    SaAmfHealthcheckKeyT often = {"often", 5}, rarely = {"rarely", 6}, unknown = {"other", 5};
    SaAmfRecommendedRecoveryT recovery = SA_AMF_COMPONENT_RESTART;
    restart();
    EXPECT(SA_AIS_ERR_NOT_EXIST, saAmfHealthcheckStart(amf, &component, &unknown, 1, recovery));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saAmfHealthcheckStart(amf, &component, &often, 3, recovery));
    EXPECT(SA_AIS_OK, saAmfHealthcheckStart(amf, &component, &often, SA_AMF_HEALTHCHECK_AMF_INVOKED, recovery));
    EXPECT('H', answer_next());
    EXPECT('H', next(amf));
    EXPECT(SA_AIS_OK, saAmfResponse(amf, invocation, SA_AIS_ERR_FAILED_OPERATION));
    EXPECT(FAILED, phase());

    restart();
    EXPECT(SA_AIS_OK, saAmfHealthcheckStart(amf, &component, &rarely, SA_AMF_HEALTHCHECK_COMPONENT_INVOKED, recovery));
    EXPECT(SA_AIS_OK, saAmfHealthcheckConfirm(amf, &component, &rarely, SA_AIS_OK));
    EXPECT(SA_AIS_OK, saAmfHealthcheckStop(amf, &component, &rarely));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saAmfHealthcheckConfirm(amf, &component, &rarely, SA_AIS_OK));
    EXPECT(SA_AIS_OK, saAmfPmStart(amf, &component, getpid(), 0, SA_AMF_PM_ALL_ERRORS, recovery));
    EXPECT(SA_AIS_OK, saAmfPmStop(amf, &component, SA_AMF_PM_PROC, getpid(), SA_AMF_PM_ALL_ERRORS));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saAmfPmStop(amf, &component, SA_AMF_PM_PROC, getpid(), SA_AMF_PM_ALL_ERRORS));
    EXPECT(SA_AIS_ERR_NOT_SUPPORTED, saAmfComponentErrorReport(amf, &component, 0, SA_AMF_CLUSTER_RESET, 0));
    EXPECT(SA_AIS_OK, saAmfComponentErrorClear(amf, &component, 0));
    EXPECT(REGISTERED, phase());
    EXPECT(SA_AIS_OK, saAmfComponentErrorReport(amf, &component, 0, recovery, 0));
    EXPECT(FAILED, phase());
}

int main(void)
{
    setenv("SA_AMF_COMPONENT_NAME", "safComp=test,safSu=unit", 1);
    csi = (SaNameT){11, "safCsi=test"};
    connect_agent();
    amf = initialize(&callbacks);
    EXPECT(SA_AIS_OK, saAmfComponentNameGet(amf, &component));
    if (getenv("LOCKSTEP_PEER_ROOT")) setenv("LOCKSTEP_ROOT", getenv("LOCKSTEP_PEER_ROOT"), 1);
    SaAmfHandleT tracker = initialize(&callbacks);
    test_registration();
    test_assignments(tracker);
    test_failures();
    tell(FORGET);
    EXPECT(SA_AIS_OK, saAmfFinalize(tracker));
    EXPECT(SA_AIS_OK, saAmfFinalize(amf));
    return check_summary();
}
