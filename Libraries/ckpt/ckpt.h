/* Declarations that the files of libSaCkpt share. */
#ifndef LOCKSTEP_CKPT_H
#define LOCKSTEP_CKPT_H

#include "client.h"
#include "locking.h"
#include <saCkpt.h>

/* Sources/AIS/AISServices/Checkpoints/CheckpointOperation.swift documents the bodies. */
enum ckpt_operation {
    CKPT_OPEN = 1,
    CKPT_CLOSE,
    CKPT_UNLINK,
    CKPT_SET_RETENTION,
    CKPT_SET_ACTIVE_REPLICA,
    CKPT_STATUS,
    CKPT_CREATE_SECTION,
    CKPT_DELETE_SECTION,
    CKPT_SET_EXPIRATION,
    CKPT_NEXT_SECTION,
    CKPT_WRITE,
    CKPT_OVERWRITE,
    CKPT_READ,
    CKPT_SYNCHRONIZE,
    CKPT_TRACK,
    CKPT_UPLOAD,
    CKPT_OVERWRITE_WITH_UPLOAD
};

enum ckpt_callback {
    CKPT_CHANGED = 1,
    /* Queued by the library itself. The body is the checkpoint handle and the invocation. */
    CKPT_SYNCHRONIZED = 0x8000
};

struct ckpt_session {
    struct ais_session base;
    SaCkptCheckpointOpenCallbackT opened;
    SaCkptCheckpointSynchronizeCallbackT synchronized;
    SaCkptCheckpointTrackCallbackT changed;
};

struct ckpt_checkpoint {
    struct ais_object object; /* its parent is the session */
    SaCkptCheckpointOpenFlagsT flags;
    SaSizeT max_section_size;
    pthread_mutex_t upload_mutex; /* the service keeps one upload for each handle */
};

extern const struct ais_library ckpt_library;
extern const struct ais_class ckpt_checkpoint_class;

/* These declare a variable with a reference to the object, or return BAD_HANDLE from the calling function. */
#define CKPT_OBJECT(type, variable, class, handle)                    \
    AIS_SCOPED struct type *variable = ais_object_get(class, handle); \
    if (variable == NULL) return SA_AIS_ERR_BAD_HANDLE
#define CKPT_SESSION(variable, handle) CKPT_OBJECT(ckpt_session, variable, &ckpt_library.class, handle)
#define CKPT_CHECKPOINT(variable, handle) CKPT_OBJECT(ckpt_checkpoint, variable, &ckpt_checkpoint_class, handle)

static inline struct ckpt_session *ckpt_session_of(const struct ckpt_checkpoint *checkpoint) {
    return (struct ckpt_session *)checkpoint->object.parent;
}

/* Returns whether a handle lacks an open flag for a call that requires the flag only from version B.02 on. */
static inline bool ckpt_lacks_access(const struct ckpt_checkpoint *checkpoint, SaCkptCheckpointOpenFlagsT flag) {
    return ckpt_session_of(checkpoint)->base.version.majorVersion >= 2 && !(checkpoint->flags & flag);
}

/* Returns a request body that starts with the checkpoint's handle. */
struct ais_writer ckpt_request(const struct ckpt_checkpoint *checkpoint);
/* Like ais_call, with the default timeout. A request that is too large fails with NO_RESOURCES. */
SaAisErrorT ckpt_call(const struct ckpt_checkpoint *checkpoint, enum ckpt_operation operation, struct ais_writer *body,
                      struct ais_message **reply);
/* Handles the reply to saCkptCheckpointOpenAsync. Returns whether it invoked the callback. */
bool ckpt_dispatch_open(struct ckpt_session *session, struct ais_message *reply);

static inline bool ckpt_id_is_valid(const SaCkptSectionIdT *id) {
    return id != NULL && (id->id != NULL || id->idLen == 0);
}

static inline void ckpt_put_id(struct ais_writer *body, const SaCkptSectionIdT *id) {
    ais_put_bytes(body, id->id, id->idLen);
}

/* Reads a section ID. It points into the message. */
static inline SaCkptSectionIdT ckpt_get_id(struct ais_message *message) {
    size_t size;
    const uint8_t *bytes = ais_get_bytes(message, &size);
    return (SaCkptSectionIdT){(SaUint16T)size, size > 0 ? (SaUint8T *)bytes : NULL};
}

#endif
