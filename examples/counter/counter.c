/*
 * A highly available counter. Usage: counter ADDRESS PORT
 *
 * Each TCP connection to the active process increments the counter and receives the new value. The standby process
 * closes connections without an answer. AMF decides which process is active, and a checkpoint holds the value.
 */
#include <saAmf.h>
#include <saCkpt.h>

#include <arpa/inet.h>
#include <inttypes.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static SaAmfHandleT amf;
static SaCkptCheckpointHandleT checkpoint;
static const SaCkptSectionIdT section = SA_CKPT_DEFAULT_SECTION_ID;

/* The mutex is held during an increment, so that none is in progress once the process has stopped being active. */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static bool is_active;

/* Exiting is the simplest way to handle an error: AMF restarts the process or fails over. */
static void check(SaAisErrorT result, const char *action)
{
    if (result == SA_AIS_OK) return;
    fprintf(stderr, "cannot %s: AIS error %d\n", action, result);
    exit(1);
}

static void open_checkpoint(void)
{
    SaCkptHandleT session;
    check(saCkptInitialize(&session, NULL, &(SaVersionT){'B', 1, 1}), "connect to the checkpoint service");
    SaNameT name = {15, "safCkpt=counter"};
    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ALL_REPLICAS,
        .checkpointSize = 32,
        .retentionDuration = SA_TIME_END, /* keep the value while no counter process is running */
        .maxSections = 1,
        .maxSectionSize = 32,
        .maxSectionIdSize = 1,
    };
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    SaAisErrorT result;
    while ((result = saCkptCheckpointOpen(session, &name, &attributes, flags, SA_TIME_END, &checkpoint)) ==
           SA_AIS_ERR_TRY_AGAIN)
        usleep(100000);
    check(result, "open the checkpoint");
}

/* Returns the new value once every node has it. Returns 0 if the cluster cannot confirm that at the moment. */
static uint64_t increment(void)
{
    char text[32] = "";
    SaCkptIOVectorElementT element = {.sectionId = section, .dataBuffer = text, .dataSize = sizeof text - 1};
    SaAisErrorT result = saCkptCheckpointRead(checkpoint, &element, 1, NULL);
    uint64_t value = strtoull(text, NULL, 10) + 1;
    if (result == SA_AIS_OK)
        result = saCkptSectionOverwrite(checkpoint, &section, text, sprintf(text, "%" PRIu64 "\n", value));
    if (result == SA_AIS_ERR_TRY_AGAIN || result == SA_AIS_ERR_TIMEOUT) return 0;
    check(result, "update the checkpoint");
    return value;
}

/* Serves clients on its own thread, so that health checks are answered while an increment waits for the cluster. */
static void *serve(void *listener)
{
    for (;;) {
        int client = accept(*(int *)listener, NULL, NULL);
        if (client < 0) continue;
        pthread_mutex_lock(&mutex);
        uint64_t value = is_active ? increment() : 0;
        pthread_mutex_unlock(&mutex);
        if (value > 0) dprintf(client, "%" PRIu64 "\n", value);
        close(client);
    }
    return NULL;
}

static void set_active(bool value)
{
    pthread_mutex_lock(&mutex);
    is_active = value;
    pthread_mutex_unlock(&mutex);
}

static void on_assignment(SaInvocationT invocation, const SaNameT *name, SaAmfHAStateT state, SaAmfCSIDescriptorT csi)
{
    set_active(state == SA_AMF_HA_ACTIVE);
    fprintf(stderr, "%s\n", state == SA_AMF_HA_ACTIVE ? "active" : state == SA_AMF_HA_STANDBY ? "standby" : "quiesced");
    saAmfResponse(amf, invocation, SA_AIS_OK);
}

static void on_removal(SaInvocationT invocation, const SaNameT *name, const SaNameT *csi, SaAmfCSIFlagsT flags)
{
    set_active(false);
    saAmfResponse(amf, invocation, SA_AIS_OK);
}

static void on_health_check(SaInvocationT invocation, const SaNameT *name, SaAmfHealthcheckKeyT *key)
{
    saAmfResponse(amf, invocation, SA_AIS_OK);
}

static void on_termination(SaInvocationT invocation, const SaNameT *name)
{
    saAmfResponse(amf, invocation, SA_AIS_OK);
    exit(0);
}

int main(int count, char **arguments)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    if (count != 3 || inet_pton(AF_INET, arguments[1], &address.sin_addr) != 1) {
        fprintf(stderr, "usage: counter ADDRESS PORT\n");
        return 2;
    }
    address.sin_port = htons(atoi(arguments[2]));
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        perror("cannot listen");
        return 1;
    }
    signal(SIGPIPE, SIG_IGN);
    open_checkpoint();
    pthread_t server;
    if (pthread_create(&server, NULL, serve, &listener) != 0) return 1;

    SaAmfCallbacksT callbacks = {
        .saAmfHealthcheckCallback = on_health_check,
        .saAmfComponentTerminateCallback = on_termination,
        .saAmfCSISetCallback = on_assignment,
        .saAmfCSIRemoveCallback = on_removal,
    };
    SaNameT name;
    SaAmfHealthcheckKeyT key = {"alive", 5};
    check(saAmfInitialize(&amf, &callbacks, &(SaVersionT){'B', 1, 1}), "connect to AMF");
    check(saAmfComponentNameGet(amf, &name), "get the component name");
    check(saAmfComponentRegister(amf, &name, NULL), "register");
    check(saAmfHealthcheckStart(amf, &name, &key, SA_AMF_HEALTHCHECK_AMF_INVOKED, SA_AMF_COMPONENT_RESTART),
          "start the health check");
    /* This returns only if the connection to the daemon is lost. The process must not remain active then. */
    check(saAmfDispatch(amf, SA_DISPATCH_BLOCKING), "receive callbacks");
    return 1;
}
