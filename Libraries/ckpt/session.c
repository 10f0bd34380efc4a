/* Sessions, callbacks and tracking. */
#include "ckpt.h"

/* The service's limit on the elements of a vector. It also applies to the changes in one callback. */
#define VECTOR_LIMIT 1024

#ifdef LOCKSTEP_OPENAIS_ABI
static const SaVersionT supported = {'B', 1, 1};
static const int lowest_major = 0;
#else
static const SaVersionT supported = {'B', 2, 3};
static const int lowest_major = 1;
#endif

static void report_changes(SaCkptCheckpointTrackCallbackT callback, SaCkptCheckpointHandleT handle,
                           struct ais_message *message) {
    uint32_t count = ais_get32(message);
    if (count > VECTOR_LIMIT) count = VECTOR_LIMIT;
    SaCkptIOVectorElementT vector[count + 1];
    for (uint32_t index = 0; index < count; index++) {
        vector[index] = (SaCkptIOVectorElementT){.sectionId = ckpt_get_id(message)};
        vector[index].dataOffset = ais_get64(message);
        vector[index].dataSize = ais_get64(message);
    }
    callback(handle, vector, count);
}

static bool dispatch(struct ais_session *base, struct ais_message *message) {
    struct ckpt_session *session = (struct ckpt_session *)base;
    if (message->kind == AIS_REPLY) return ckpt_dispatch_open(session, message);
    /* Closing a checkpoint cancels its pending callbacks. */
    AIS_SCOPED struct ckpt_checkpoint *checkpoint = ais_object_get(&ckpt_checkpoint_class, ais_get64(message));
    if (checkpoint == NULL) return false;
    if (message->code == CKPT_SYNCHRONIZED) {
        session->synchronized(ais_get64(message), SA_AIS_OK);
        return true;
    }
    if (message->code != CKPT_CHANGED) return false;
    report_changes(session->changed, checkpoint->object.handle, message);
    return true;
}

const struct ais_library ckpt_library = {
    .class = {.size = sizeof(struct ckpt_session)}, .service = AIS_CHECKPOINTS, .dispatch = dispatch};

static bool has_tracking(SaVersionT version) { return version.majorVersion == 2 && version.minorVersion >= 3; }

static SaAisErrorT initialize(SaCkptHandleT *handle, SaCkptCallbacksT_2 callbacks, SaVersionT *version,
                              bool needs_tracking) {
    if (handle == NULL || version == NULL) return SA_AIS_ERR_INVALID_PARAM;
    SaVersionT wanted = *version;
    *version = supported;
    if (wanted.releaseCode != supported.releaseCode || wanted.majorVersion < lowest_major ||
        wanted.majorVersion > supported.majorVersion || (needs_tracking && !has_tracking(wanted)))
        return SA_AIS_ERR_VERSION;

    AIS_SCOPED struct ais_session *base = NULL;
    SaAisErrorT error = ais_initialize(&ckpt_library, &base);
    if (error != SA_AIS_OK) return error;
    struct ckpt_session *session = (struct ckpt_session *)base;
    base->version = wanted;
    session->opened = callbacks.saCkptCheckpointOpenCallback;
    session->synchronized = callbacks.saCkptCheckpointSynchronizeCallback;
    session->changed = callbacks.saCkptCheckpointTrackCallback;
    *handle = base->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptInitialize(SaCkptHandleT *handle, const SaCkptCallbacksT *callbacks, SaVersionT *version) {
    SaCkptCallbacksT_2 all = {0};
    if (callbacks != NULL) {
        all.saCkptCheckpointOpenCallback = callbacks->saCkptCheckpointOpenCallback;
        all.saCkptCheckpointSynchronizeCallback = callbacks->saCkptCheckpointSynchronizeCallback;
    }
    return initialize(handle, all, version, false);
}

AIS_EXPORT SaAisErrorT saCkptInitialize_2(SaCkptHandleT *handle, const SaCkptCallbacksT_2 *callbacks,
                                          SaVersionT *version) {
    return initialize(handle, callbacks != NULL ? *callbacks : (SaCkptCallbacksT_2){0}, version, true);
}

AIS_EXPORT SaAisErrorT saCkptSelectionObjectGet(SaCkptHandleT handle, SaSelectionObjectT *object) {
    return ais_selection_object(&ckpt_library, handle, object);
}

AIS_EXPORT SaAisErrorT saCkptDispatch(SaCkptHandleT handle, SaDispatchFlagsT flags) {
    return ais_dispatch(&ckpt_library, handle, flags);
}

AIS_EXPORT SaAisErrorT saCkptFinalize(SaCkptHandleT handle) { return ais_finalize(&ckpt_library, handle); }

static SaAisErrorT set_tracking(SaCkptHandleT handle, bool is_enabled) {
    CKPT_SESSION(session, handle);
    if (!has_tracking(session->base.version)) return SA_AIS_ERR_VERSION;
    if (session->changed == NULL) return SA_AIS_ERR_INIT;
    struct ais_writer body = {0};
    ais_put8(&body, is_enabled);
    return ais_call(&session->base, CKPT_TRACK, &body, AIS_DEFAULT_TIMEOUT, NULL);
}

AIS_EXPORT SaAisErrorT saCkptTrack(SaCkptHandleT handle) { return set_tracking(handle, true); }

AIS_EXPORT SaAisErrorT saCkptTrackStop(SaCkptHandleT handle) { return set_tracking(handle, false); }

AIS_EXPORT SaAisErrorT saCkptCheckpointTrack(SaCkptCheckpointHandleT handle) {
    (void)handle;
    return SA_AIS_ERR_NOT_SUPPORTED;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointTrackStop(SaCkptCheckpointHandleT handle) {
    (void)handle;
    return SA_AIS_ERR_NOT_SUPPORTED;
}
