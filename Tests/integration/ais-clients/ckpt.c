/* Tests libSaCkpt against a running daemon. With LOCKSTEP_PEER_ROOT set, the second session is on the other node. */
#include "check.h"
#include <poll.h>
#include <saCkpt.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define READ_WRITE (SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE)
#define ALL_FLAGS (READ_WRITE | SA_CKPT_CHECKPOINT_CREATE)
#define ID(text) ((SaCkptSectionIdT){sizeof text - 1, (SaUint8T *)text})

#ifdef LOCKSTEP_OPENAIS_ABI
static const SaVersionT supported = {'B', 1, 1};
#else
static const SaVersionT supported = {'B', 2, 3};
#endif

static const SaCkptCheckpointCreationAttributesT standard = {SA_CKPT_WR_ALL_REPLICAS, 10, 0, 4, 16, 8};
static SaCkptHandleT session, peer;

static struct {
    int count;
    SaInvocationT invocation;
    SaCkptCheckpointHandleT handle;
    SaAisErrorT error;
} last;

static void opened(SaInvocationT invocation, SaCkptCheckpointHandleT handle, SaAisErrorT error) {
    last.count++;
    last.invocation = invocation;
    last.handle = handle;
    last.error = error;
}

static void synchronized(SaInvocationT invocation, SaAisErrorT error) { opened(invocation, 0, error); }

static void dispatch_one(SaCkptHandleT handle) {
    SaSelectionObjectT object = 0;
    EXPECT(SA_AIS_OK, saCkptSelectionObjectGet(handle, &object));
    for (int before = last.count; last.count == before;) {
        if (!CHECK(poll(&(struct pollfd){.fd = (int)object, .events = POLLIN}, 1, 30000) == 1)) return;
        if (!EXPECT(SA_AIS_OK, saCkptDispatch(handle, SA_DISPATCH_ONE))) return;
    }
}

/* Returns a name that no other run uses. It is valid until the next call. */
static const SaNameT *name(const char *text) {
    static SaNameT result;
    result.length = (SaUint16T)snprintf((char *)result.value, sizeof result.value, "test-%d-%s", getpid(), text);
    return &result;
}

static SaCkptCheckpointHandleT open_checkpoint(SaCkptHandleT handle, const char *text,
                                               const SaCkptCheckpointCreationAttributesT *attributes,
                                               SaCkptCheckpointOpenFlagsT flags) {
    SaCkptCheckpointHandleT result = 0;
    EXPECT(SA_AIS_OK, saCkptCheckpointOpen(handle, name(text), attributes, flags, 0, &result));
    return result;
}

static SaAisErrorT try_open(const char *text, const SaCkptCheckpointCreationAttributesT *attributes,
                            SaCkptCheckpointOpenFlagsT flags) {
    SaCkptCheckpointHandleT handle;
    SaAisErrorT error = saCkptCheckpointOpen(session, name(text), attributes, flags, 0, &handle);
    if (error == SA_AIS_OK) EXPECT(SA_AIS_OK, saCkptCheckpointClose(handle));
    return error;
}

static SaAisErrorT create(SaCkptCheckpointHandleT handle, SaCkptSectionIdT id, const char *data) {
    return saCkptSectionCreate(handle, &(SaCkptSectionCreationAttributesT){&id, SA_TIME_END}, data, strlen(data));
}

static bool contains(SaCkptCheckpointHandleT handle, SaCkptSectionIdT id, const void *data, size_t size) {
    SaCkptIOVectorElementT element = {.sectionId = id};
    if (!EXPECT(SA_AIS_OK, saCkptCheckpointRead(handle, &element, 1, NULL))) return false;
    bool is_equal = element.readSize == size && (size == 0 || memcmp(element.dataBuffer, data, size) == 0);
    if (element.dataBuffer != NULL) EXPECT(SA_AIS_OK, saCkptIOVectorElementDataFree(handle, element.dataBuffer));
    return is_equal;
}

static void test_versions(void) {
    const SaVersionT refused[] = {{'A', 1, 1}, {'C', 1, 1}, {'B', 3, 1}};
    for (size_t index = 0; index < sizeof refused / sizeof *refused; index++) {
        SaVersionT version = refused[index];
        EXPECT(SA_AIS_ERR_VERSION, saCkptInitialize(&(SaCkptHandleT){0}, NULL, &version));
        CHECK(memcmp(&version, &supported, sizeof version) == 0);
    }

    /* Version B.01.01 does not require read access for the status. */
    SaCkptHandleT old = 0;
    EXPECT(SA_AIS_OK, saCkptInitialize(&old, NULL, &(SaVersionT){'B', 1, 9}));
    SaCkptCheckpointHandleT handle = open_checkpoint(old, "version", &standard, SA_CKPT_CHECKPOINT_CREATE);
    SaCkptCheckpointDescriptorT status;
    EXPECT(SA_AIS_OK, saCkptCheckpointStatusGet(handle, &status));
    EXPECT(SA_AIS_ERR_INIT, saCkptCheckpointOpenAsync(old, 1, name("version"), NULL, READ_WRITE));
    EXPECT(SA_AIS_OK, saCkptFinalize(old));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saCkptCheckpointStatusGet(handle, &status));
    EXPECT(SA_AIS_ERR_NOT_EXIST, try_open("version", NULL, READ_WRITE));
}

static void test_lifetime(void) {
    SaCkptCheckpointCreationAttributesT attributes = standard;
    attributes.checkpointSize = 65;
    EXPECT(SA_AIS_ERR_INVALID_PARAM, try_open("life", &attributes, ALL_FLAGS));
    EXPECT(SA_AIS_ERR_BAD_FLAGS, try_open("life", NULL, 8));

    SaCkptCheckpointHandleT first = open_checkpoint(session, "life", &standard, ALL_FLAGS);
    attributes.checkpointSize = 64;
    EXPECT(SA_AIS_ERR_EXIST, try_open("life", &attributes, ALL_FLAGS));
    attributes = standard;
    attributes.retentionDuration = 1;
    EXPECT(SA_AIS_OK, try_open("life", &attributes, ALL_FLAGS));
    EXPECT(SA_AIS_OK, create(first, ID("a"), "kept"));
    EXPECT(SA_AIS_OK, saCkptCheckpointRetentionDurationSet(first, 3600 * SA_TIME_ONE_SECOND));
    EXPECT(SA_AIS_OK, saCkptCheckpointClose(first));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saCkptCheckpointClose(first));

    SaCkptCheckpointHandleT second = open_checkpoint(peer, "life", NULL, READ_WRITE);
    EXPECT(SA_AIS_OK, saCkptCheckpointUnlink(session, name("life")));
    EXPECT(SA_AIS_ERR_NOT_EXIST, try_open("life", NULL, READ_WRITE));
    CHECK(contains(second, ID("a"), "kept", 4));
    EXPECT(SA_AIS_ERR_BAD_OPERATION, saCkptCheckpointRetentionDurationSet(second, 0));
}

static void test_data(void) {
    SaCkptCheckpointHandleT writer = open_checkpoint(session, "data", &standard, ALL_FLAGS);
    SaCkptCheckpointHandleT reader = open_checkpoint(peer, "data", NULL, SA_CKPT_CHECKPOINT_READ);
    EXPECT(SA_AIS_ERR_ACCESS, create(reader, ID("a"), ""));
    EXPECT(SA_AIS_OK, create(writer, ID("a"), "12"));
    EXPECT(SA_AIS_ERR_EXIST, create(writer, ID("a"), ""));

    /* The first element leaves a gap and exceeds checkpointSize. It stays written although the second one fails. */
    SaCkptIOVectorElementT vector[] = {{ID("a"), "xy", 2, 10, 0}, {ID("b"), "z", 1, 0, 0}};
    SaUint32T index = 9;
    EXPECT(SA_AIS_ERR_NOT_EXIST, saCkptCheckpointWrite(writer, vector, 2, &index));
    EXPECT(1, index);
    CHECK(contains(reader, ID("a"), "12\0\0\0\0\0\0\0\0xy", 12));
    vector[0].dataOffset = 15;
    EXPECT(SA_AIS_ERR_NO_RESOURCES, saCkptCheckpointWrite(writer, vector, 1, &index));
    EXPECT(0, index);

    char buffer[17] = {0};
    SaCkptIOVectorElementT element = {ID("a"), buffer, 4, 10, 99};
    EXPECT(SA_AIS_OK, saCkptCheckpointRead(reader, &element, 1, NULL));
    CHECK(element.readSize == 2 && strcmp(buffer, "xy") == 0);
    element.dataOffset = 12;
    EXPECT(SA_AIS_OK, saCkptCheckpointRead(reader, &element, 1, NULL));
    EXPECT(0, element.readSize);
    element.dataOffset = 13;
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saCkptCheckpointRead(reader, &element, 1, NULL));
    SaCkptIOVectorElementT too_large[] = {{ID("a"), buffer, 16, 0, 0}, {ID("a"), buffer, 17, 0, 0}};
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saCkptCheckpointRead(reader, too_large, 2, &index));
    EXPECT(1, index);

    EXPECT(SA_AIS_OK, saCkptSectionOverwrite(writer, &ID("a"), "new", 3));
    CHECK(contains(reader, ID("a"), "new", 3));
    SaCkptCheckpointDescriptorT status = {0};
    EXPECT(SA_AIS_OK, saCkptCheckpointStatusGet(reader, &status));
    CHECK(status.numberOfSections == 1 && status.memoryUsed == 3);
    EXPECT(16, status.checkpointCreationAttributes.maxSectionSize);
}

static void test_default_section(void) {
    size_t size = (1 << 20) + 1000; /* large enough to be uploaded in parts */
    SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, size, 0, 1, size, 8};
    SaCkptCheckpointHandleT handle = open_checkpoint(session, "default", &attributes, ALL_FLAGS);
    SaCkptSectionIdT id = SA_CKPT_DEFAULT_SECTION_ID;
    CHECK(contains(handle, id, "", 0));
    EXPECT(SA_AIS_ERR_EXIST, create(handle, id, ""));
    EXPECT(SA_AIS_ERR_INVALID_PARAM, saCkptSectionDelete(handle, &id));

    unsigned char *data = malloc(size);
    if (!CHECK(data != NULL)) return;
    for (size_t index = 0; index < size; index++) data[index] = index % 251;
    EXPECT(SA_AIS_OK, saCkptSectionOverwrite(handle, &id, data, size));
    CHECK(contains(open_checkpoint(peer, "default", NULL, READ_WRITE), id, data, size));
    free(data);

    SaCkptSectionIterationHandleT iteration = 0;
    SaCkptSectionDescriptorT section = {0};
    EXPECT(SA_AIS_OK, saCkptSectionIterationInitialize(handle, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    EXPECT(SA_AIS_OK, saCkptSectionIterationNext(iteration, &section));
    CHECK(section.sectionId.idLen == 0 && section.sectionSize == size);
    EXPECT(SA_AIS_ERR_NO_SECTIONS, saCkptSectionIterationNext(iteration, &section));
    EXPECT(SA_AIS_OK, saCkptCheckpointClose(handle));
    EXPECT(SA_AIS_ERR_BAD_HANDLE, saCkptSectionIterationFinalize(iteration));
}

static void test_sections(void) {
    SaCkptCheckpointHandleT handle = open_checkpoint(session, "sections", &standard, ALL_FLAGS);
    SaCkptSectionIdT generated = SA_CKPT_GENERATED_SECTION_ID;
    EXPECT(SA_AIS_OK,
           saCkptSectionCreate(handle, &(SaCkptSectionCreationAttributesT){&generated, SA_TIME_END}, "g", 1));
    CHECK(generated.idLen == 4 && contains(handle, generated, "g", 1));
    EXPECT(SA_AIS_OK, create(handle, ID("b"), ""));
    EXPECT(SA_AIS_OK, create(handle, ID("c"), ""));
    EXPECT(SA_AIS_OK, create(handle, ID("a"), ""));
    EXPECT(SA_AIS_ERR_NO_SPACE, create(handle, ID("d"), ""));
    EXPECT(SA_AIS_OK, saCkptSectionDelete(handle, &generated));
    EXPECT(SA_AIS_OK, saCkptSectionIdFree(handle, generated.id));

    SaCkptSectionIterationHandleT iteration = 0;
    SaCkptSectionDescriptorT sections[4];
    EXPECT(SA_AIS_OK, saCkptSectionIterationInitialize(handle, SA_CKPT_SECTIONS_FOREVER, 0, &iteration));
    int count = 0;
    while (count < 4 && saCkptSectionIterationNext(iteration, &sections[count]) == SA_AIS_OK) count++;
    EXPECT(3, count);
    for (int index = 0; index < count; index++) EXPECT('a' + index, sections[index].sectionId.id[0]);
    EXPECT(SA_AIS_OK, saCkptSectionIterationFinalize(iteration));

    EXPECT(SA_AIS_ERR_INVALID_PARAM, saCkptSectionExpirationTimeSet(handle, &ID("a"), 1));
    SaTimeT later = (time(NULL) + 3600) * SA_TIME_ONE_SECOND;
    EXPECT(SA_AIS_OK, saCkptSectionExpirationTimeSet(handle, &ID("b"), later));
    EXPECT(SA_AIS_OK,
           saCkptSectionIterationInitialize(handle, SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME, later, &iteration));
    if (EXPECT(SA_AIS_OK, saCkptSectionIterationNext(iteration, sections))) EXPECT(later, sections->expirationTime);
    EXPECT(SA_AIS_ERR_NO_SECTIONS, saCkptSectionIterationNext(iteration, sections));
    EXPECT(SA_AIS_OK, saCkptSectionCreate(handle, &(SaCkptSectionCreationAttributesT){&ID("old"), 1}, NULL, 0));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saCkptSectionDelete(handle, &ID("old")));
}

static void test_replicas_and_callbacks(void) {
    SaCkptCheckpointHandleT handle = open_checkpoint(session, "all", &standard, ALL_FLAGS);
    EXPECT(SA_AIS_ERR_BAD_OPERATION, saCkptCheckpointSynchronize(handle, 0));
    EXPECT(SA_AIS_ERR_BAD_OPERATION, saCkptActiveReplicaSet(handle));

    EXPECT(SA_AIS_OK, saCkptCheckpointOpenAsync(session, 1, name("active"), NULL, READ_WRITE));
    dispatch_one(session);
    CHECK(last.invocation == 1 && last.error == SA_AIS_ERR_NOT_EXIST);
    SaCkptCheckpointCreationAttributesT attributes = standard;
    attributes.creationFlags = SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED;
    EXPECT(SA_AIS_OK, saCkptCheckpointOpenAsync(session, 2, name("active"), &attributes, ALL_FLAGS));
    dispatch_one(session);
    CHECK(last.invocation == 2 && last.error == SA_AIS_OK);

    handle = last.handle;
    EXPECT(SA_AIS_ERR_NOT_EXIST, create(handle, ID("a"), "1"));
    EXPECT(SA_AIS_OK, saCkptActiveReplicaSet(handle));
    EXPECT(SA_AIS_OK, create(handle, ID("a"), "1"));
    EXPECT(SA_AIS_OK, saCkptCheckpointSynchronizeAsync(handle, 3));
    dispatch_one(session);
    CHECK(last.invocation == 3 && last.error == SA_AIS_OK);
    EXPECT(SA_AIS_OK, saCkptCheckpointSynchronizeAsync(handle, 4));
    EXPECT(SA_AIS_OK, saCkptCheckpointClose(handle));
    EXPECT(SA_AIS_OK, saCkptDispatch(session, SA_DISPATCH_ALL));
    EXPECT(3, last.invocation);
}

#ifndef LOCKSTEP_OPENAIS_ABI
static void changed(SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *vector, SaUint32T count) {
    opened(0, handle, SA_AIS_OK);
    CHECK(count == 1 && vector->sectionId.idLen == 1 && vector->sectionId.id[0] == 'a');
    CHECK(vector->dataBuffer == NULL && vector->dataOffset == 3 && vector->dataSize == 2);
}

static void test_tracking(void) {
    SaCkptHandleT tracker = 0;
    SaCkptCallbacksT_2 callbacks = {.saCkptCheckpointTrackCallback = changed};
    EXPECT(SA_AIS_ERR_VERSION, saCkptInitialize_2(&tracker, &callbacks, &(SaVersionT){'B', 2, 2}));
    EXPECT(SA_AIS_OK, saCkptInitialize_2(&tracker, &callbacks, &(SaVersionT){'B', 2, 3}));
    SaCkptCheckpointHandleT writer = open_checkpoint(session, "track", &standard, ALL_FLAGS);
    SaCkptCheckpointHandleT reader = open_checkpoint(tracker, "track", NULL, SA_CKPT_CHECKPOINT_READ);
    EXPECT(SA_AIS_OK, create(writer, ID("a"), ""));
    EXPECT(SA_AIS_ERR_INIT, saCkptTrack(session));
    EXPECT(SA_AIS_OK, saCkptTrack(tracker));
    EXPECT(SA_AIS_OK, saCkptCheckpointWrite(writer, &(SaCkptIOVectorElementT){ID("a"), "xy", 2, 3, 0}, 1, NULL));
    dispatch_one(tracker);
    EXPECT(reader, last.handle);
    EXPECT(SA_AIS_OK, saCkptTrackStop(tracker));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saCkptTrackStop(tracker));
    EXPECT(SA_AIS_OK, saCkptFinalize(tracker));
}
#endif

int main(void) {
    SaVersionT version = supported;
    EXPECT(SA_AIS_OK, saCkptInitialize(&session, &(SaCkptCallbacksT){opened, synchronized}, &version));
    const char *peer_root = getenv("LOCKSTEP_PEER_ROOT");
    if (peer_root != NULL && *peer_root != '\0') setenv("LOCKSTEP_ROOT", peer_root, 1);
    if (!EXPECT(SA_AIS_OK, saCkptInitialize(&peer, NULL, &version))) return check_summary();

    test_versions();
    test_lifetime();
    test_data();
    test_default_section();
    test_sections();
    test_replicas_and_callbacks();
#ifndef LOCKSTEP_OPENAIS_ABI
    test_tracking();
#endif
    EXPECT(SA_AIS_OK, saCkptFinalize(peer));
    EXPECT(SA_AIS_OK, saCkptFinalize(session));
    return check_summary();
}
