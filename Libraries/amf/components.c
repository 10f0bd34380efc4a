/* Registration, health checks, passive monitoring and error reports. */
#include "amf.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* Makes a request fail with `error` unless the condition holds. The first error wins. */
static void require(struct ais_writer *body, bool condition, SaAisErrorT error)
{
    if (!condition && !body->error) body->error = error;
}

static void put_recovery(struct ais_writer *body, SaAmfRecommendedRecoveryT recovery)
{
    require(body, recovery >= SA_AMF_NO_RECOMMENDATION && recovery <= SA_AMF_APPLICATION_RESTART,
            SA_AIS_ERR_INVALID_PARAM);
    require(body, recovery <= SA_AMF_NODE_FAILFAST, SA_AIS_ERR_NOT_SUPPORTED);
    ais_put8(body, recovery);
}

static struct ais_writer health_check_body(const SaNameT *component, const SaAmfHealthcheckKeyT *key)
{
    struct ais_writer body = amf_body(component);
    require(&body, key && key->keyLen <= sizeof key->key, SA_AIS_ERR_INVALID_PARAM);
    if (!body.error) ais_put_bytes(&body, key->key, key->keyLen);
    return body;
}

/* Consumes `body`. */
static SaAisErrorT call(SaAmfHandleT handle, enum amf_operation operation, struct ais_writer *body,
                        struct ais_message **reply)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (session) return ais_call(&session->base, operation, body, AIS_DEFAULT_TIMEOUT, reply);
    free(body->bytes);
    return SA_AIS_ERR_BAD_HANDLE;
}

static SaAmfCallbacksT callbacks_of(SaAmfHandleT handle)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    return session ? session->callbacks : (SaAmfCallbacksT){0};
}

AIS_EXPORT SaAisErrorT saAmfComponentNameGet(SaAmfHandleT handle, SaNameT *component)
{
    AIS_SCOPED struct amf_session *session = amf_session_get(handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    if (!component) return SA_AIS_ERR_INVALID_PARAM;
    const char *name = getenv("SA_AMF_COMPONENT_NAME");
    if (!name || strlen(name) >= sizeof component->value) return SA_AIS_ERR_NOT_EXIST;
    *component = (SaNameT){.length = strlen(name)};
    memcpy(component->value, name, component->length);
    return SA_AIS_OK;
}

AIS_EXPORT SaAisErrorT saAmfComponentRegister(SaAmfHandleT handle, const SaNameT *component, const SaNameT *proxy)
{
    SaAmfCallbacksT callbacks = callbacks_of(handle);
    struct ais_writer body = amf_body(component);
    require(&body, !proxy || proxy->length == 0, SA_AIS_ERR_NOT_SUPPORTED);
    require(&body,
            callbacks.saAmfComponentTerminateCallback && callbacks.saAmfCSISetCallback &&
                callbacks.saAmfCSIRemoveCallback,
            SA_AIS_ERR_INIT);
    return call(handle, AMF_REGISTER, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfComponentUnregister(SaAmfHandleT handle, const SaNameT *component, const SaNameT *proxy)
{
    struct ais_writer body = amf_body(component);
    require(&body, !proxy || proxy->length == 0, SA_AIS_ERR_NOT_SUPPORTED);
    return call(handle, AMF_UNREGISTER, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfHAStateGet(SaAmfHandleT handle, const SaNameT *component, const SaNameT *csi,
                                       SaAmfHAStateT *state)
{
    struct ais_writer body = amf_body(component);
    require(&body, ais_name_is_valid(csi) && state, SA_AIS_ERR_INVALID_PARAM);
    if (!body.error) ais_put_name(&body, csi);
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = call(handle, AMF_GET_HA_STATE, &body, &reply);
    if (result == SA_AIS_OK) *state = ais_get8(reply);
    return result;
}

AIS_EXPORT SaAisErrorT saAmfHealthcheckStart(SaAmfHandleT handle, const SaNameT *component,
                                             const SaAmfHealthcheckKeyT *key, SaAmfHealthcheckInvocationT type,
                                             SaAmfRecommendedRecoveryT recovery)
{
    bool is_invoked_by_amf = type == SA_AMF_HEALTHCHECK_AMF_INVOKED;
    struct ais_writer body = health_check_body(component, key);
    require(&body, is_invoked_by_amf || type == SA_AMF_HEALTHCHECK_COMPONENT_INVOKED, SA_AIS_ERR_INVALID_PARAM);
    require(&body, !is_invoked_by_amf || callbacks_of(handle).saAmfHealthcheckCallback, SA_AIS_ERR_INIT);
    ais_put8(&body, is_invoked_by_amf);
    put_recovery(&body, recovery);
    return call(handle, AMF_START_HEALTH_CHECK, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfHealthcheckConfirm(SaAmfHandleT handle, const SaNameT *component,
                                               const SaAmfHealthcheckKeyT *key, SaAisErrorT result)
{
    struct ais_writer body = health_check_body(component, key);
    ais_put8(&body, result == SA_AIS_OK);
    return call(handle, AMF_CONFIRM_HEALTH_CHECK, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfHealthcheckStop(SaAmfHandleT handle, const SaNameT *component,
                                            const SaAmfHealthcheckKeyT *key)
{
    struct ais_writer body = health_check_body(component, key);
    return call(handle, AMF_STOP_HEALTH_CHECK, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfPmStart(SaAmfHandleT handle, const SaNameT *component, SaUint64T process, SaInt32T depth,
                                    SaAmfPmErrorsT errors, SaAmfRecommendedRecoveryT recovery)
{
    struct ais_writer body = amf_body(component);
    require(&body, depth >= -1 && errors != 0 && errors <= SA_AMF_PM_ALL_ERRORS, SA_AIS_ERR_INVALID_PARAM);
    require(&body, process > 0 && process <= INT32_MAX && (kill(process, 0) == 0 || errno == EPERM),
            SA_AIS_ERR_NOT_EXIST);
    ais_put32(&body, process);
    put_recovery(&body, recovery);
    return call(handle, AMF_START_MONITORING, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfPmStop(SaAmfHandleT handle, const SaNameT *component, SaAmfPmStopQualifierT qualifier,
                                   SaInt64T process, SaAmfPmErrorsT errors)
{
    bool stops_all = qualifier == SA_AMF_PM_ALL_PROCESSES;
    struct ais_writer body = amf_body(component);
    require(&body, qualifier >= SA_AMF_PM_PROC && qualifier <= SA_AMF_PM_ALL_PROCESSES, SA_AIS_ERR_INVALID_PARAM);
    require(&body, errors <= SA_AMF_PM_ALL_ERRORS, SA_AIS_ERR_INVALID_PARAM);
    require(&body, stops_all || (process > 0 && process <= INT32_MAX), SA_AIS_ERR_NOT_EXIST);
    ais_put32(&body, stops_all ? 0 : process);
    return call(handle, AMF_STOP_MONITORING, &body, NULL);
}

/* The detection time and the notification ID are for the notification service, which Lockstep does not have. */
AIS_EXPORT SaAisErrorT saAmfComponentErrorReport(SaAmfHandleT handle, const SaNameT *component, SaTimeT detection_time,
                                                 SaAmfRecommendedRecoveryT recovery, SaNtfIdentifierT notification)
{
    (void)detection_time, (void)notification;
    struct ais_writer body = amf_body(component);
    put_recovery(&body, recovery);
    return call(handle, AMF_REPORT_ERROR, &body, NULL);
}

AIS_EXPORT SaAisErrorT saAmfComponentErrorClear(SaAmfHandleT handle, const SaNameT *component,
                                                SaNtfIdentifierT notification)
{
    (void)notification;
    struct ais_writer body = amf_body(component);
    return call(handle, AMF_CLEAR_ERROR, &body, NULL);
}
