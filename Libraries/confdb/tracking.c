/* Turns changes in the configuration map into confdb callbacks. */
#include "internal.h"

#include <poll.h>

#define RELOAD_KEY "config.reload_in_progress"

struct confdb_tracker {
    LIST_ENTRY(confdb_tracker) link;
    cmap_track_handle_t handle;
    size_t path_length; /* of the tracked object */
    bool is_recursive;
};

/* Returns whether a tracker covers the contents of the object whose path has the given length. */
static bool covers(struct confdb_client *client, cmap_track_handle_t handle, size_t length) {
    AIS_LOCK(&client->lock);
    struct confdb_tracker *tracker;
    LIST_FOREACH(tracker, &client->trackers, link) {
        if (tracker->handle == handle) return tracker->is_recursive || length == tracker->path_length;
    }
    return false;
}

static void key_changed(cmap_handle_t cmap, cmap_track_handle_t tracker, int32_t event, const char *key,
                        struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *argument) {
    (void)cmap, (void)old_value;
    struct confdb_client *client = argument;
    size_t length = confdb_parent_length(key, SIZE_MAX), parent_length = confdb_parent_length(key, length);
    bool is_object = !strcmp(key + length, CONFDB_MARK);
    if (!covers(client, tracker, is_object ? parent_length : length)) return;

    const confdb_callbacks_t *callbacks = &client->callbacks;
    confdb_handle_t handle = client->object.handle;
    hdb_handle_t object = confdb_handle_of(key, length), parent = confdb_handle_of(key, parent_length);
    size_t name_length;
    const char *start = confdb_object_name(key, length, &name_length), *name = strndupa(start, name_length);
    if (!is_object && callbacks->confdb_key_change_notify_fn) {
        confdb_change_type_t change = OBJECT_KEY_DELETED;
        struct confdb_value value = {0};
        if (event != CMAP_TRACK_DELETE) {
            change = event == CMAP_TRACK_ADD ? OBJECT_KEY_CREATED : OBJECT_KEY_REPLACED;
            confdb_present(key, new_value, &value);
        }
        callbacks->confdb_key_change_notify_fn(handle, change, parent, object, name, name_length, key + length,
                                               strlen(key + length), value.bytes, value.size);
    } else if (is_object && event == CMAP_TRACK_ADD && callbacks->confdb_object_create_change_notify_fn) {
        callbacks->confdb_object_create_change_notify_fn(handle, parent, object, name, name_length);
    } else if (is_object && event == CMAP_TRACK_DELETE && callbacks->confdb_object_delete_change_notify_fn) {
        callbacks->confdb_object_delete_change_notify_fn(handle, parent, name, name_length);
    }
}

static void reload_changed(cmap_handle_t cmap, cmap_track_handle_t tracker, int32_t event, const char *key,
                           struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *argument) {
    (void)cmap, (void)tracker, (void)key, (void)old_value;
    struct confdb_client *client = argument;
    if (event == CMAP_TRACK_DELETE || !client->callbacks.confdb_reload_notify_fn) return;
    bool has_started = new_value.len == 1 && *(const uint8_t *)new_value.data;
    confdb_reload_type_t type = has_started ? CONFDB_RELOAD_NOTIFY_START : CONFDB_RELOAD_NOTIFY_END;
    client->callbacks.confdb_reload_notify_fn(client->object.handle, type);
}

static cs_error_t track(struct confdb_client *client, const char *key, int32_t flags, cmap_notify_fn_t notify,
                        bool is_recursive) {
    struct confdb_tracker *tracker = malloc(sizeof *tracker);
    if (!tracker) return CS_ERR_NO_MEMORY;
    *tracker = (struct confdb_tracker){.path_length = strlen(key), .is_recursive = is_recursive};
    flags |= CMAP_TRACK_ADD | CMAP_TRACK_MODIFY | CMAP_TRACK_DELETE;
    cs_error_t error = cmap_track_add(client->cmap, *key ? key : NULL, flags, notify, client, &tracker->handle);
    if (error == CS_OK) {
        LIST_INSERT_HEAD(&client->trackers, tracker, link);
    } else {
        free(tracker);
    }
    return error;
}

AIS_EXPORT cs_error_t confdb_track_changes(confdb_handle_t handle, hdb_handle_t object, unsigned int depth) {
    CONFDB_ENTER(handle);
    if (depth > CONFDB_TRACK_DEPTH_RECURSIVE) return CS_ERR_INVALID_PARAM;
    const char *path = confdb_path_of(object);
    cs_error_t error = confdb_check_exists(client, path);
    if (error == CS_OK && LIST_EMPTY(&client->trackers)) error = track(client, RELOAD_KEY, 0, reload_changed, false);
    if (error != CS_OK) return error;
    return track(client, path, CMAP_TRACK_PREFIX, key_changed, depth == CONFDB_TRACK_DEPTH_RECURSIVE);
}

void confdb_free_trackers(struct confdb_client *client) {
    for (struct confdb_tracker *tracker; (tracker = LIST_FIRST(&client->trackers)); free(tracker)) {
        LIST_REMOVE(tracker, link);
    }
}

AIS_EXPORT cs_error_t confdb_stop_track_changes(confdb_handle_t handle) {
    CONFDB_ENTER(handle);
    for (struct confdb_tracker *tracker; (tracker = LIST_FIRST(&client->trackers)); free(tracker)) {
        cs_error_t error = cmap_track_delete(client->cmap, tracker->handle);
        if (error != CS_OK) return error;
        LIST_REMOVE(tracker, link);
    }
    return CS_OK;
}

AIS_EXPORT cs_error_t confdb_fd_get(confdb_handle_t handle, int *fd) {
    CONFDB_ENTER(handle);
    return fd ? cmap_fd_get(client->cmap, fd) : CS_ERR_INVALID_PARAM;
}

/* This waits by itself, because finalizing a cmap handle does not wake a thread that is blocked in cmap_dispatch. */
AIS_EXPORT cs_error_t confdb_dispatch(confdb_handle_t handle, cs_dispatch_flags_t mode) {
    AIS_SCOPED struct confdb_client *client = ais_object_get(&confdb_client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    if (mode < CS_DISPATCH_ONE || mode > CS_DISPATCH_ONE_NONBLOCKING) return CS_ERR_INVALID_PARAM;
    bool waits = mode == CS_DISPATCH_ONE || mode == CS_DISPATCH_BLOCKING;
    bool is_single = mode == CS_DISPATCH_ONE || mode == CS_DISPATCH_ONE_NONBLOCKING;
    struct pollfd descriptors[] = {{-1, POLLIN, 0}, {client->finalized, POLLIN, 0}};
    cs_error_t error = cmap_fd_get(client->cmap, &descriptors[0].fd);
    while (error == CS_OK) {
        if (poll(descriptors, 2, waits ? -1 : 0) < 0) continue;
        if (descriptors[1].revents) return CS_OK;
        error = cmap_dispatch(client->cmap, CS_DISPATCH_ONE_NONBLOCKING);
        if (error == CS_OK && is_single) break;
        if (error != CS_ERR_TRY_AGAIN) continue;
        if (descriptors[0].revents & ~POLLIN) return CS_ERR_LIBRARY;
        if (mode == CS_DISPATCH_ALL) return CS_OK;
        if (waits) error = CS_OK;
    }
    return error;
}
