// Measures the AIS libraries, and prints the median duration in µs.
//
//   ais lock COUNT          takes and releases an exclusive lock
//   ais write SIZE COUNT    writes to a checkpoint that is replicated to all nodes
#include "timing.h"

#include <saCkpt.h>
#include <saLck.h>
#include <string.h>

#define TIMEOUT (10 * SA_TIME_ONE_SECOND)
#define MUST(...) must((__VA_ARGS__), #__VA_ARGS__)

static const SaNameT name = {5, "bench"};
static SaLckResourceHandleT resource;
static SaCkptCheckpointHandleT checkpoint;
static SaCkptIOVectorElementT element = {.sectionId = SA_CKPT_DEFAULT_SECTION_ID};

static void must(SaAisErrorT error, const char *call) {
    if (error != SA_AIS_OK) fprintf(stderr, "ais: error %d from %s\n", error, call), exit(1);
}

static void lock_and_unlock(void) {
    SaLckLockIdT id;
    SaLckLockStatusT status;
    MUST(saLckResourceLock(resource, &id, SA_LCK_EX_LOCK_MODE, 0, 0, TIMEOUT, &status));
    if (status != SA_LCK_LOCK_GRANTED) fprintf(stderr, "ais: the lock was refused with status %d\n", status), exit(1);
    MUST(saLckResourceUnlock(id, TIMEOUT));
}

static void measure_locks(size_t count) {
    SaLckHandleT handle;
    MUST(saLckInitialize(&handle, NULL, &(SaVersionT){'B', 3, 1}));
    MUST(saLckResourceOpen(handle, &name, SA_LCK_RESOURCE_CREATE, TIMEOUT, &resource));
    print_median(lock_and_unlock, count);
    MUST(saLckFinalize(handle));
}

static void write_section(void) { MUST(saCkptCheckpointWrite(checkpoint, &element, 1, NULL)); }

static void measure_writes(size_t size, size_t count) {
    SaCkptHandleT handle;
    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ALL_REPLICAS, .checkpointSize = size, .maxSections = 1, .maxSectionSize = size,
        .maxSectionIdSize = 1};
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_WRITE;
    element.dataBuffer = calloc(1, size);
    element.dataSize = size;
    MUST(saCkptInitialize(&handle, NULL, &(SaVersionT){'B', 2, 2}));
    MUST(saCkptCheckpointOpen(handle, &name, &attributes, flags, TIMEOUT, &checkpoint));
    print_median(write_section, count);
    MUST(saCkptFinalize(handle));
}

int main(int count, char **words) {
    if (count == 3 && !strcmp(words[1], "lock")) {
        measure_locks(strtoul(words[2], NULL, 10));
    } else if (count == 4 && !strcmp(words[1], "write")) {
        measure_writes(strtoul(words[2], NULL, 10), strtoul(words[3], NULL, 10));
    } else {
        return fprintf(stderr, "usage: ais lock COUNT | write SIZE COUNT\n"), 64;
    }
    return 0;
}
