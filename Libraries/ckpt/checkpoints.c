/* Calls that concern a checkpoint as a whole. */
#include "ckpt.h"

/* The service answers at once, so a caller's timeout is raised to at least this. Programs commonly pass 0. */
#define SHORTEST_TIMEOUT (5 * SA_TIME_ONE_SECOND)

static void destroy_checkpoint(struct ais_object *object) {
    pthread_mutex_destroy(&((struct ckpt_checkpoint *)object)->upload_mutex);
}

const struct ais_class ckpt_checkpoint_class = {.size = sizeof(struct ckpt_checkpoint), .destroy = destroy_checkpoint};

struct ais_writer ckpt_request(const struct ckpt_checkpoint *checkpoint) {
    struct ais_writer body = {0};
    ais_put64(&body, checkpoint->object.handle);
    return body;
}

SaAisErrorT ckpt_call(const struct ckpt_checkpoint *checkpoint, enum ckpt_operation operation, struct ais_writer *body,
                      struct ais_message **reply) {
    SaAisErrorT error = ais_call(&ckpt_session_of(checkpoint)->base, operation, body, AIS_DEFAULT_TIMEOUT, reply);
    return error == SA_AIS_ERR_TOO_BIG ? SA_AIS_ERR_NO_RESOURCES : error;
}

static SaTimeT effective_timeout(SaTimeT timeout) { return timeout < SHORTEST_TIMEOUT ? SHORTEST_TIMEOUT : timeout; }

static SaCkptCheckpointCreationAttributesT get_attributes(struct ais_message *message) {
    SaCkptCheckpointCreationAttributesT attributes = {.creationFlags = ais_get32(message)};
    attributes.checkpointSize = ais_get64(message);
    attributes.retentionDuration = (SaTimeT)ais_get64(message);
    attributes.maxSections = ais_get32(message);
    attributes.maxSectionSize = ais_get64(message);
    attributes.maxSectionIdSize = ais_get64(message);
    return attributes;
}

static SaAisErrorT check_name(const SaNameT *name) {
    if (name == NULL || name->length == 0) return SA_AIS_ERR_INVALID_PARAM;
    return ais_name_is_valid(name) ? SA_AIS_OK : SA_AIS_ERR_TOO_BIG;
}

/* The service makes the same checks, but an asynchronous open must return these errors instead of calling back. */
static SaAisErrorT check_open(const SaNameT *name, const SaCkptCheckpointCreationAttributesT *attributes,
                              SaCkptCheckpointOpenFlagsT flags) {
    SaAisErrorT error = check_name(name);
    if (error != SA_AIS_OK) return error;
    if (flags == 0 || flags & ~(SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE | SA_CKPT_CHECKPOINT_CREATE))
        return SA_AIS_ERR_BAD_FLAGS;
    if (!(flags & SA_CKPT_CHECKPOINT_CREATE)) return attributes == NULL ? SA_AIS_OK : SA_AIS_ERR_INVALID_PARAM;
    if (attributes == NULL || attributes->retentionDuration < 0) return SA_AIS_ERR_INVALID_PARAM;

    SaCkptCheckpointCreationFlagsT mode = attributes->creationFlags & ~SA_CKPT_CHECKPOINT_COLLOCATED;
    if (mode != SA_CKPT_WR_ALL_REPLICAS && mode != SA_CKPT_WR_ACTIVE_REPLICA && mode != SA_CKPT_WR_ACTIVE_REPLICA_WEAK)
        return SA_AIS_ERR_INVALID_PARAM;
    SaSizeT capacity;
    bool overflows = __builtin_mul_overflow(attributes->maxSections, attributes->maxSectionSize, &capacity);
    return overflows || attributes->checkpointSize <= capacity ? SA_AIS_OK : SA_AIS_ERR_INVALID_PARAM;
}

static struct ckpt_checkpoint *create_checkpoint(struct ckpt_session *session, SaCkptCheckpointOpenFlagsT flags) {
    struct ckpt_checkpoint *checkpoint = ais_object_create(&ckpt_checkpoint_class, &session->base.object);
    if (checkpoint == NULL) return NULL;
    checkpoint->flags = flags;
    pthread_mutex_init(&checkpoint->upload_mutex, NULL);
    return checkpoint;
}

static struct ais_writer open_request(const struct ckpt_checkpoint *checkpoint, const SaNameT *name,
                                      const SaCkptCheckpointCreationAttributesT *attributes) {
    struct ais_writer body = ckpt_request(checkpoint);
    ais_put_name(&body, name);
    ais_put32(&body, checkpoint->flags);
    ais_put8(&body, attributes != NULL);
    if (attributes != NULL) {
        ais_put32(&body, attributes->creationFlags);
        ais_put64(&body, attributes->checkpointSize);
        ais_put64(&body, (uint64_t)attributes->retentionDuration);
        ais_put32(&body, attributes->maxSections);
        ais_put64(&body, attributes->maxSectionSize);
        ais_put64(&body, attributes->maxSectionIdSize);
    }
    return body;
}

/* Returns the handle if the open succeeded. Otherwise invalidates the handle and returns 0. */
static SaCkptCheckpointHandleT finish_open(struct ckpt_checkpoint *checkpoint, SaAisErrorT error,
                                           struct ais_message *reply) {
    if (error == SA_AIS_OK) {
        checkpoint->max_section_size = get_attributes(reply).maxSectionSize;
        return checkpoint->object.handle;
    }
    if (error == SA_AIS_ERR_TIMEOUT) {
        /* The open may still be applied. If this fails too, the end of the session closes the checkpoint. */
        struct ais_writer body = ckpt_request(checkpoint);
        ais_post(&ckpt_session_of(checkpoint)->base, CKPT_CLOSE, &body);
    }
    ais_object_remove(checkpoint);
    return 0;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointOpen(SaCkptHandleT handle, const SaNameT *name,
                                            const SaCkptCheckpointCreationAttributesT *attributes,
                                            SaCkptCheckpointOpenFlagsT flags, SaTimeT timeout,
                                            SaCkptCheckpointHandleT *result) {
    if (result == NULL || timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = check_open(name, attributes, flags);
    if (error != SA_AIS_OK) return error;
    CKPT_SESSION(session, handle);
    AIS_SCOPED struct ckpt_checkpoint *checkpoint = create_checkpoint(session, flags);
    if (checkpoint == NULL) return SA_AIS_ERR_NO_MEMORY;

    struct ais_writer body = open_request(checkpoint, name, attributes);
    AIS_FREED struct ais_message *reply = NULL;
    error = ais_call(&session->base, CKPT_OPEN, &body, effective_timeout(timeout), &reply);
    SaCkptCheckpointHandleT opened = finish_open(checkpoint, error, reply);
    if (error == SA_AIS_OK) *result = opened;
    return error;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointOpenAsync(SaCkptHandleT handle, SaInvocationT invocation, const SaNameT *name,
                                                 const SaCkptCheckpointCreationAttributesT *attributes,
                                                 SaCkptCheckpointOpenFlagsT flags) {
    SaAisErrorT error = check_open(name, attributes, flags);
    if (error != SA_AIS_OK) return error;
    CKPT_SESSION(session, handle);
    if (session->opened == NULL) return SA_AIS_ERR_INIT;
    AIS_SCOPED struct ckpt_checkpoint *checkpoint = create_checkpoint(session, flags);
    if (checkpoint == NULL) return SA_AIS_ERR_NO_MEMORY;

    struct ais_writer body = open_request(checkpoint, name, attributes);
    error = ais_call_async(&session->base, CKPT_OPEN, &body, invocation, checkpoint->object.handle);
    if (error != SA_AIS_OK) ais_object_remove(checkpoint);
    return error;
}

bool ckpt_dispatch_open(struct ckpt_session *session, struct ais_message *reply) {
    AIS_SCOPED struct ckpt_checkpoint *checkpoint = ais_object_get(&ckpt_checkpoint_class, reply->context[1]);
    if (checkpoint == NULL) return false;
    session->opened(reply->context[0], finish_open(checkpoint, reply->code, reply), reply->code);
    return true;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointClose(SaCkptCheckpointHandleT handle) {
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ais_writer body = ckpt_request(checkpoint);
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_CLOSE, &body, NULL);
    if (error == SA_AIS_OK || error == SA_AIS_ERR_BAD_HANDLE) ais_object_remove(checkpoint);
    return error;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointUnlink(SaCkptHandleT handle, const SaNameT *name) {
    SaAisErrorT error = check_name(name);
    if (error != SA_AIS_OK) return error;
    CKPT_SESSION(session, handle);
    struct ais_writer body = {0};
    ais_put_name(&body, name);
    return ais_call(&session->base, CKPT_UNLINK, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saCkptCheckpointRetentionDurationSet(SaCkptCheckpointHandleT handle, SaTimeT duration) {
    CKPT_CHECKPOINT(checkpoint, handle);
    if (ckpt_lacks_access(checkpoint, SA_CKPT_CHECKPOINT_WRITE)) return SA_AIS_ERR_ACCESS;
    struct ais_writer body = ckpt_request(checkpoint);
    ais_put64(&body, (uint64_t)duration);
    return ckpt_call(checkpoint, CKPT_SET_RETENTION, &body, NULL);
}

AIS_EXPORT SaAisErrorT saCkptActiveReplicaSet(SaCkptCheckpointHandleT handle) {
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ais_writer body = ckpt_request(checkpoint);
    return ckpt_call(checkpoint, CKPT_SET_ACTIVE_REPLICA, &body, NULL);
}

AIS_EXPORT SaAisErrorT saCkptCheckpointStatusGet(SaCkptCheckpointHandleT handle, SaCkptCheckpointDescriptorT *status) {
    if (status == NULL) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    if (ckpt_lacks_access(checkpoint, SA_CKPT_CHECKPOINT_READ)) return SA_AIS_ERR_ACCESS;
    struct ais_writer body = ckpt_request(checkpoint);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_STATUS, &body, &reply);
    if (error != SA_AIS_OK) return error;
    status->checkpointCreationAttributes = get_attributes(reply);
    status->numberOfSections = ais_get32(reply);
    status->memoryUsed = (LockstepCkptSizeT)ais_get64(reply);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointSynchronize(SaCkptCheckpointHandleT handle, SaTimeT timeout) {
    if (timeout < 0) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ais_writer body = ckpt_request(checkpoint);
    return ais_call(&ckpt_session_of(checkpoint)->base, CKPT_SYNCHRONIZE, &body, effective_timeout(timeout), NULL);
}

AIS_EXPORT SaAisErrorT saCkptCheckpointSynchronizeAsync(SaCkptCheckpointHandleT handle, SaInvocationT invocation) {
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ckpt_session *session = ckpt_session_of(checkpoint);
    if (session->synchronized == NULL) return SA_AIS_ERR_INIT;
    /* OpenSAF returns all errors from the call itself, and only the service knows if there is an active replica. */
    SaAisErrorT error = saCkptCheckpointSynchronize(handle, 0);
    if (error != SA_AIS_OK) return error;
    struct ais_writer body = ckpt_request(checkpoint);
    ais_put64(&body, invocation);
    return ais_queue_callback(&session->base, CKPT_SYNCHRONIZED, &body);
}
