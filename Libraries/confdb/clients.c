/* Connections, and the functions that concern the whole database. */
#include "internal.h"

#include <corosync/cfg.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <unistd.h>

static void destroy(struct ais_object *object) {
    struct confdb_client *client = (struct confdb_client *)object;
    if (client->is_connected) cmap_finalize(client->cmap);
    if (client->finalized >= 0) close(client->finalized);
    confdb_free_cursors(client, "");
    confdb_free_trackers(client);
    pthread_mutex_destroy(&client->lock);
}

const struct ais_class confdb_client_class = {sizeof(struct confdb_client), destroy};

AIS_EXPORT cs_error_t confdb_initialize(confdb_handle_t *handle, confdb_callbacks_t *callbacks) {
    if (!handle) return CS_ERR_INVALID_PARAM;
    AIS_SCOPED struct confdb_client *client = ais_object_create(&confdb_client_class, NULL);
    if (!client) return CS_ERR_NO_MEMORY;
    pthread_mutex_init(&client->lock, NULL);
    if (callbacks) client->callbacks = *callbacks;
    client->finalized = eventfd(0, EFD_CLOEXEC);
    cs_error_t error = client->finalized < 0 ? CS_ERR_NO_RESOURCES : cmap_initialize(&client->cmap);
    client->is_connected = error == CS_OK;
    if (client->is_connected) {
        *handle = client->object.handle;
    } else {
        ais_object_remove(client);
    }
    return error;
}

AIS_EXPORT cs_error_t confdb_finalize(confdb_handle_t handle) {
    CONFDB_ENTER(handle);
    eventfd_write(client->finalized, 1);
    return ais_object_remove(client) ? CS_OK : CS_ERR_BAD_HANDLE;
}

AIS_EXPORT cs_error_t confdb_context_get(confdb_handle_t handle, const void **context) {
    CONFDB_ENTER(handle);
    if (!context) return CS_ERR_INVALID_PARAM;
    *context = client->context;
    return CS_OK;
}

AIS_EXPORT cs_error_t confdb_context_set(confdb_handle_t handle, const void *context) {
    CONFDB_ENTER(handle);
    client->context = context;
    return CS_OK;
}

AIS_EXPORT cs_error_t confdb_write(confdb_handle_t handle, char *error_text, size_t size) {
    CONFDB_ENTER(handle);
    if (error_text && size) *error_text = '\0';
    return CS_OK;
}

AIS_EXPORT cs_error_t confdb_reload(confdb_handle_t handle, int flush, char *error_text, size_t size) {
    (void)flush;
    CONFDB_ENTER(handle);
    corosync_cfg_handle_t administration;
    cs_error_t error = corosync_cfg_initialize(&administration, NULL);
    if (error == CS_OK) {
        error = corosync_cfg_reload_config(administration);
        corosync_cfg_finalize(administration);
    }
    const char *text = error == CS_OK ? "" : "could not reload corosync.conf; see the daemon's log for the reason";
    if (error_text) snprintf(error_text, size, "%s", text);
    return error;
}
