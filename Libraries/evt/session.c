/* Sessions of the event service. */
#include "evt.h"

static bool dispatch(struct ais_session *base, struct ais_message *message) {
    struct evt_session *session = (struct evt_session *)base;

    switch (message->kind) {
    case AIS_REPLY:
        return evt_dispatch_open(session, message);
    case AIS_CALLBACK:
        return evt_dispatch_event(session, message);
    case AIS_OVERFLOW:
        evt_report_loss(session);
        break;
    }
    return false;
}

static void destroy(struct ais_object *object) {
    evt_free_subscriptions((struct evt_session *)object);
}

const struct ais_library evt_library = {
    .class = {sizeof(struct evt_session), destroy},
    .service = AIS_EVENTS,
    .dispatch = dispatch,
    .admit = evt_admit,
};

AIS_EXPORT SaAisErrorT saEvtInitialize(SaEvtHandleT *evtHandle, const SaEvtCallbacksT *callbacks, SaVersionT *version) {
    if (!evtHandle || !version) return SA_AIS_ERR_INVALID_PARAM;

    SaVersionT requested = *version;
    bool is_supported = EVT_FOLLOWS_OPENAIS ? requested.majorVersion <= 1
                                            : requested.majorVersion == 1 || requested.majorVersion == 3;
    *version = (SaVersionT){'B', EVT_FOLLOWS_OPENAIS ? 1 : 3, 1};
    if (requested.releaseCode != 'B' || !is_supported) return SA_AIS_ERR_VERSION;

    AIS_SCOPED struct ais_session *session = NULL;
    SaAisErrorT error = ais_initialize(&evt_library, &session);
    if (error != SA_AIS_OK) return error;
    session->version = requested;
    if (callbacks) ((struct evt_session *)session)->callbacks = *callbacks;
    *evtHandle = session->object.handle;
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saEvtSelectionObjectGet(SaEvtHandleT evtHandle, SaSelectionObjectT *selectionObject) {
    return ais_selection_object(&evt_library, evtHandle, selectionObject);
}

AIS_EXPORT SaAisErrorT saEvtDispatch(SaEvtHandleT evtHandle, SaDispatchFlagsT dispatchFlags) {
    return ais_dispatch(&evt_library, evtHandle, dispatchFlags);
}

AIS_EXPORT SaAisErrorT saEvtFinalize(SaEvtHandleT evtHandle) {
    return ais_finalize(&evt_library, evtHandle);
}

AIS_EXPORT SaAisErrorT saEvtLimitGet(SaEvtHandleT evtHandle, SaEvtLimitIdT limitId, SaLimitValueT *limitValue) {
    if (!limitValue) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct ais_session *session = ais_object_get(&evt_library.class, evtHandle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (session->version.majorVersion < 3) return SA_AIS_ERR_VERSION;

    switch (limitId) {
    case SA_EVT_MAX_NUM_CHANNELS_ID:
        limitValue->uint64Value = EVT_CHANNEL_LIMIT;
        return SA_AIS_OK;
    case SA_EVT_MAX_EVT_SIZE_ID:
        limitValue->uint64Value = SA_EVT_DATA_MAX_LEN;
        return SA_AIS_OK;
    case SA_EVT_MAX_PATTERN_SIZE_ID:
        limitValue->uint64Value = EVT_PATTERN_SIZE_LIMIT;
        return SA_AIS_OK;
    case SA_EVT_MAX_NUM_PATTERNS_ID:
        limitValue->uint64Value = EVT_PATTERN_LIMIT;
        return SA_AIS_OK;
    case SA_EVT_MAX_RETENTION_DURATION_ID:
        limitValue->timeValue = SA_TIME_END;
        return SA_AIS_OK;
    }
    return SA_AIS_ERR_INVALID_PARAM;
}
