/* What the files of libSaAmf share. Sources/AIS/AISServices/Components documents the requests and callbacks. */
#ifndef LOCKSTEP_AMF_H
#define LOCKSTEP_AMF_H

#include "client.h"

#include <saAmf.h>

enum amf_operation {
    AMF_REGISTER = 1,
    AMF_UNREGISTER,
    AMF_START_HEALTH_CHECK,
    AMF_CONFIRM_HEALTH_CHECK,
    AMF_STOP_HEALTH_CHECK,
    AMF_GET_HA_STATE,
    AMF_REPORT_ERROR,
    AMF_CLEAR_ERROR,
    AMF_START_MONITORING,
    AMF_STOP_MONITORING,
    AMF_RESPOND,
    AMF_SET_MEMBER = AIS_TO(AIS_PROTECTION_GROUPS) | 1,
    AMF_TRACK,
    AMF_STOP_TRACKING
};

enum amf_callback { AMF_HEALTH_CHECK = 1, AMF_TERMINATE, AMF_SET_CSI, AMF_REMOVE_CSI, AMF_PROTECTION_GROUP };

struct amf_session {
    struct ais_session base;
    SaAmfCallbacksT callbacks;
};

/* Returns a reference, or NULL. */
struct amf_session *amf_session_get(SaAmfHandleT handle);

/* Returns a request body that starts with a name. Its error is set if the name is NULL or invalid. */
struct ais_writer amf_body(const SaNameT *name);

bool amf_dispatch_group(struct amf_session *session, struct ais_message *message);

/* Stores the component that is active for a CSI. Leaves `component` unchanged if none is known. */
void amf_find_active(struct amf_session *session, const SaNameT *csi, SaNameT *component);

#endif
