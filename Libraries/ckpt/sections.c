/* Creating, deleting and listing sections. */
#include "ckpt.h"
#include <stdlib.h>
#include <string.h>

AIS_EXPORT SaAisErrorT saCkptSectionCreate(SaCkptCheckpointHandleT handle, SaCkptSectionCreationAttributesT *attributes,
                                           const void *data, LockstepCkptSizeT size) {
    if (attributes == NULL || !ckpt_id_is_valid(attributes->sectionId) || (data == NULL && size > 0))
        return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    if (size > checkpoint->max_section_size) return SA_AIS_ERR_INVALID_PARAM;
    if (size > AIS_BODY_LIMIT) return SA_AIS_ERR_NO_RESOURCES;

    bool is_generated = attributes->sectionId->id == NULL;
    struct ais_writer body = ckpt_request(checkpoint);
    ais_put8(&body, is_generated);
    ckpt_put_id(&body, attributes->sectionId);
    ais_put64(&body, (uint64_t)attributes->expirationTime);
    ais_put_bytes(&body, data, size);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_CREATE_SECTION, &body, &reply);
    if (error != SA_AIS_OK || !is_generated) return error;

    /* The reply's own memory holds the ID, so no allocation can fail after the section has been created. */
    SaCkptSectionIdT id = ckpt_get_id(reply);
    if (id.id == NULL) return SA_AIS_ERR_LIBRARY;
    *attributes->sectionId = (SaCkptSectionIdT){id.idLen, memmove(reply, id.id, id.idLen)};
    reply = NULL;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptSectionIdFree(SaCkptCheckpointHandleT handle, SaUint8T *id) {
    return saCkptIOVectorElementDataFree(handle, id);
}

AIS_EXPORT SaAisErrorT saCkptSectionDelete(SaCkptCheckpointHandleT handle, const SaCkptSectionIdT *id) {
    if (!ckpt_id_is_valid(id)) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ais_writer body = ckpt_request(checkpoint);
    ckpt_put_id(&body, id);
    return ckpt_call(checkpoint, CKPT_DELETE_SECTION, &body, NULL);
}

AIS_EXPORT SaAisErrorT saCkptSectionExpirationTimeSet(SaCkptCheckpointHandleT handle, const SaCkptSectionIdT *id,
                                                      SaTimeT time) {
    if (!ckpt_id_is_valid(id)) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    struct ais_writer body = ckpt_request(checkpoint);
    ckpt_put_id(&body, id);
    ais_put64(&body, (uint64_t)time);
    return ckpt_call(checkpoint, CKPT_SET_EXPIRATION, &body, NULL);
}

/* The service keeps no state for an iteration. Each request names the section to continue after. */
struct iteration {
    struct ais_object object; /* its parent is the checkpoint */
    SaCkptSectionsChosenT chosen;
    SaTimeT time;
    pthread_mutex_t mutex; /* protects the members below */
    /* The replies so far, newest first. The IDs point into them, and programs for OpenAIS keep those until the end. */
    struct ais_message *replies;
    SaCkptSectionIdT last_id;
};

static void destroy_iteration(struct ais_object *object) {
    struct iteration *iteration = (struct iteration *)object;
    for (struct ais_message *reply = iteration->replies, *next; reply != NULL; reply = next) {
        next = reply->next;
        free(reply);
    }
    pthread_mutex_destroy(&iteration->mutex);
}

static const struct ais_class iteration_class = {.size = sizeof(struct iteration), .destroy = destroy_iteration};

AIS_EXPORT SaAisErrorT saCkptSectionIterationInitialize(SaCkptCheckpointHandleT handle, SaCkptSectionsChosenT chosen,
                                                        SaTimeT time, SaCkptSectionIterationHandleT *result) {
    if (result == NULL || chosen < SA_CKPT_SECTIONS_FOREVER || chosen > SA_CKPT_SECTIONS_ANY)
        return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    /* An iteration has the same preconditions as the status: read access and an active replica. */
    SaAisErrorT error = saCkptCheckpointStatusGet(handle, &(SaCkptCheckpointDescriptorT){0});
    if (error != SA_AIS_OK) return error;

    AIS_SCOPED struct iteration *iteration = ais_object_create(&iteration_class, &checkpoint->object);
    if (iteration == NULL) return SA_AIS_ERR_NO_MEMORY;
    iteration->chosen = chosen;
    iteration->time = time;
    pthread_mutex_init(&iteration->mutex, NULL);
    *result = iteration->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptSectionIterationNext(SaCkptSectionIterationHandleT handle,
                                                  SaCkptSectionDescriptorT *descriptor) {
    if (descriptor == NULL) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_OBJECT(iteration, iteration, &iteration_class, handle);
    const struct ckpt_checkpoint *checkpoint = (struct ckpt_checkpoint *)iteration->object.parent;
    AIS_LOCK(&iteration->mutex);

    struct ais_writer body = ckpt_request(checkpoint);
    ais_put32(&body, iteration->chosen);
    ais_put64(&body, (uint64_t)iteration->time);
    ais_put8(&body, iteration->replies != NULL);
    if (iteration->replies != NULL) ckpt_put_id(&body, &iteration->last_id);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_NEXT_SECTION, &body, &reply);
    if (error != SA_AIS_OK) return error;

    descriptor->sectionId = iteration->last_id = ckpt_get_id(reply);
    size_t id_end = reply->position;
    descriptor->expirationTime = (SaTimeT)ais_get64(reply);
    descriptor->sectionSize = ais_get64(reply);
    descriptor->sectionState = SA_CKPT_SECTION_VALID;
    descriptor->lastUpdate = (SaTimeT)ais_get64(reply);
    if (reply->is_truncated) {
        iteration->last_id = (SaCkptSectionIdT)SA_CKPT_DEFAULT_SECTION_ID;
        return SA_AIS_ERR_LIBRARY;
    }
    reply->body[id_end] = '\0'; /* Programs often print an ID as a string. */
    reply->next = iteration->replies;
    iteration->replies = reply;
    reply = NULL;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptSectionIterationFinalize(SaCkptSectionIterationHandleT handle) {
    CKPT_OBJECT(iteration, iteration, &iteration_class, handle);
    return ais_object_remove(iteration) ? SA_AIS_OK : SA_AIS_ERR_BAD_HANDLE;
}
