/* Reading and writing sections. */
#include "ckpt.h"
#include <stdlib.h>
#include <string.h>

/* An overwrite with more data than this is uploaded in parts of this size. */
#define UPLOAD_PART_SIZE (1u << 20)

static SaAisErrorT fail_at(SaUint32T index, SaAisErrorT error, SaUint32T *erroneous_index) {
    if (erroneous_index != NULL) *erroneous_index = index;
    return error;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointWrite(SaCkptCheckpointHandleT handle, const SaCkptIOVectorElementT *vector,
                                             SaUint32T count, SaUint32T *erroneous_index) {
    if (vector == NULL) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    for (SaUint32T index = 0; index < count; index++) {
        const SaCkptIOVectorElementT *element = &vector[index];
        if (!ckpt_id_is_valid(&element->sectionId) || element->dataSize > checkpoint->max_section_size ||
            (element->dataBuffer == NULL && element->dataSize > 0))
            return fail_at(index, SA_AIS_ERR_INVALID_PARAM, erroneous_index);
        if (element->dataSize > AIS_BODY_LIMIT) return fail_at(index, SA_AIS_ERR_NO_RESOURCES, erroneous_index);
    }

    struct ais_writer body = ckpt_request(checkpoint);
    ais_put32(&body, count);
    for (SaUint32T index = 0; index < count; index++) {
        ckpt_put_id(&body, &vector[index].sectionId);
        ais_put64(&body, vector[index].dataOffset);
        ais_put_bytes(&body, vector[index].dataBuffer, vector[index].dataSize);
    }
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_WRITE, &body, &reply);
    if (error == SA_AIS_OK) return SA_AIS_OK;
    return fail_at(reply == NULL || error == SA_AIS_ERR_TRY_AGAIN ? 0 : ais_get32(reply), error, erroneous_index);
}

static struct ais_writer upload_request(const struct ckpt_checkpoint *checkpoint, SaSizeT offset, const void *data,
                                        size_t size) {
    struct ais_writer body = ckpt_request(checkpoint);
    ais_put64(&body, offset);
    ais_put_bytes(&body, data, size);
    return body;
}

/* The section changes only in the last request, so a crash in between leaves its old data intact. */
static SaAisErrorT overwrite_in_parts(struct ckpt_checkpoint *checkpoint, const SaCkptSectionIdT *id,
                                      const uint8_t *data, SaSizeT size) {
    AIS_LOCK(&checkpoint->upload_mutex);
    struct ais_writer body;
    SaAisErrorT error = SA_AIS_OK;
    for (SaSizeT offset = 0; offset < size && error == SA_AIS_OK; offset += UPLOAD_PART_SIZE) {
        size_t part_size = size - offset < UPLOAD_PART_SIZE ? size - offset : UPLOAD_PART_SIZE;
        body = upload_request(checkpoint, offset, data + offset, part_size);
        error = ckpt_call(checkpoint, CKPT_UPLOAD, &body, NULL);
    }
    if (error == SA_AIS_OK) {
        body = ckpt_request(checkpoint);
        ckpt_put_id(&body, id);
        error = ckpt_call(checkpoint, CKPT_OVERWRITE_WITH_UPLOAD, &body, NULL);
    }
    if (error != SA_AIS_OK) {
        /* Discard the upload. If this fails too, closing the checkpoint discards it. */
        body = upload_request(checkpoint, 0, NULL, 0);
        ais_post(&ckpt_session_of(checkpoint)->base, CKPT_UPLOAD, &body);
    }
    return error;
}

AIS_EXPORT SaAisErrorT saCkptSectionOverwrite(SaCkptCheckpointHandleT handle, const SaCkptSectionIdT *id,
                                              const void *data, SaSizeT size) {
    if (!ckpt_id_is_valid(id) || (data == NULL && size > 0)) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    if (size > checkpoint->max_section_size) return SA_AIS_ERR_INVALID_PARAM;
    if (size > UPLOAD_PART_SIZE) return overwrite_in_parts(checkpoint, id, data, size);
    struct ais_writer body = ckpt_request(checkpoint);
    ckpt_put_id(&body, id);
    ais_put_bytes(&body, data, size);
    return ckpt_call(checkpoint, CKPT_OVERWRITE, &body, NULL);
}

/* Copies the next result into the element's buffer, which is allocated if it is NULL. */
static SaAisErrorT fill_element(SaCkptIOVectorElementT *element, struct ais_message *reply) {
    size_t size;
    const uint8_t *data = ais_get_bytes(reply, &size);
    if (element->dataBuffer != NULL && size > element->dataSize) return SA_AIS_ERR_LIBRARY;
    if (size > 0) {
        if (element->dataBuffer == NULL) element->dataBuffer = malloc(size);
        if (element->dataBuffer == NULL) return SA_AIS_ERR_NO_MEMORY;
        memcpy(element->dataBuffer, data, size);
    }
    element->readSize = size;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saCkptCheckpointRead(SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *vector,
                                            SaUint32T count, SaUint32T *erroneous_index) {
    if (vector == NULL) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    for (SaUint32T index = 0; index < count; index++) {
        if (!ckpt_id_is_valid(&vector[index].sectionId))
            return fail_at(index, SA_AIS_ERR_INVALID_PARAM, erroneous_index);
    }

    struct ais_writer body = ckpt_request(checkpoint);
    ais_put32(&body, count);
    for (SaUint32T index = 0; index < count; index++) {
        ckpt_put_id(&body, &vector[index].sectionId);
        ais_put64(&body, vector[index].dataOffset);
        ais_put8(&body, vector[index].dataBuffer != NULL);
        if (vector[index].dataBuffer != NULL) ais_put64(&body, vector[index].dataSize);
    }
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT error = ckpt_call(checkpoint, CKPT_READ, &body, &reply);
    SaUint32T results = reply == NULL || error == SA_AIS_ERR_TRY_AGAIN ? 0 : ais_get32(reply);
    for (SaUint32T index = 0; index < results && index < count; index++) {
        SaAisErrorT fill_error = fill_element(&vector[index], reply);
        if (fill_error != SA_AIS_OK) return fail_at(index, fill_error, erroneous_index);
    }
    return error == SA_AIS_OK ? SA_AIS_OK : fail_at(results, error, erroneous_index);
}

AIS_EXPORT SaAisErrorT saCkptIOVectorElementDataFree(SaCkptCheckpointHandleT handle, void *data) {
    if (data == NULL) return SA_AIS_ERR_INVALID_PARAM;
    CKPT_CHECKPOINT(checkpoint, handle);
    free(data);
    return SA_AIS_OK;
}
