/* Iterating over the children and keys of an object. */
#include "internal.h"

enum purpose { FINDING_OBJECTS, LISTING_OBJECTS, LISTING_KEYS };

/* A position in a snapshot of the keys below an object. The first step takes the snapshot. */
struct confdb_cursor {
    LIST_ENTRY(confdb_cursor) link;
    const char *path;
    enum purpose purpose;
    bool has_snapshot;
    struct confdb_keys keys;
    size_t position;
};

static struct confdb_cursor *find_cursor(struct confdb_client *client, hdb_handle_t object, enum purpose purpose) {
    const char *path = confdb_path_of(object);
    struct confdb_cursor *cursor;
    LIST_FOREACH(cursor, &client->cursors, link) {
        if (path && cursor->purpose == purpose && !strcmp(cursor->path, path)) break;
    }
    return cursor;
}

static void free_cursor(struct confdb_cursor *cursor) {
    LIST_REMOVE(cursor, link);
    confdb_free_keys(&cursor->keys);
    free(cursor);
}

void confdb_free_cursors(struct confdb_client *client, const char *path) {
    for (struct confdb_cursor *cursor = LIST_FIRST(&client->cursors), *next; cursor; cursor = next) {
        next = LIST_NEXT(cursor, link);
        if (!strncmp(cursor->path, path, strlen(path))) free_cursor(cursor);
    }
}

static cs_error_t start(confdb_handle_t handle, hdb_handle_t object, enum purpose purpose) {
    CONFDB_ENTER(handle);
    const char *path = confdb_path_of(object);
    if (!path) return CS_ERR_ACCESS;
    struct confdb_cursor *cursor = find_cursor(client, object, purpose);
    if (cursor) free_cursor(cursor);
    if (!(cursor = malloc(sizeof *cursor))) return CS_ERR_NO_MEMORY;
    *cursor = (struct confdb_cursor){.path = path, .purpose = purpose};
    LIST_INSERT_HEAD(&client->cursors, cursor, link);
    return CS_OK;
}

static cs_error_t finish(confdb_handle_t handle, hdb_handle_t object, enum purpose purpose) {
    CONFDB_ENTER(handle);
    struct confdb_cursor *cursor = find_cursor(client, object, purpose);
    if (!cursor) return CS_ERR_LIBRARY;
    free_cursor(cursor);
    return CS_OK;
}

/*
 * Advances to the object's next key, or to the first key of its next child. `child_length` receives the length of that
 * child's path.
 */
static cs_error_t step(struct confdb_client *client, hdb_handle_t object, enum purpose purpose, const char **key,
                       size_t *child_length) {
    struct confdb_cursor *cursor = find_cursor(client, object, purpose);
    if (!cursor) return CS_ERR_CONTEXT_NOT_FOUND;
    if (!cursor->has_snapshot) {
        confdb_free_keys(&cursor->keys);
        cs_error_t error = confdb_list(client, cursor->path, SIZE_MAX, &cursor->keys);
        if (error != CS_OK) return error;
        cursor->has_snapshot = true;
    }
    size_t length = strlen(cursor->path);
    while (cursor->position < cursor->keys.count) {
        const char *previous = cursor->position ? cursor->keys.names[cursor->position - 1] : "";
        *key = cursor->keys.names[cursor->position++];
        *child_length = confdb_child_length(*key, length);
        bool is_key = !*child_length && strcmp(*key + length, CONFDB_MARK);
        bool is_new_child = *child_length && strncmp(*key, previous, *child_length);
        if (purpose == LISTING_KEYS ? is_key : is_new_child) return CS_OK;
    }
    return CS_ERR_ACCESS;
}

/* Objects. */

AIS_EXPORT cs_error_t confdb_object_find_start(confdb_handle_t handle, hdb_handle_t parent) {
    return start(handle, parent, FINDING_OBJECTS);
}

AIS_EXPORT cs_error_t confdb_object_find(confdb_handle_t handle, hdb_handle_t parent, const void *name, size_t length,
                                         hdb_handle_t *object) {
    CONFDB_ENTER(handle);
    if (!object || (length && !name)) return CS_ERR_INVALID_PARAM;
    if (length) length = strnlen(name, length);
    for (;;) {
        const char *key;
        size_t path_length, found_length;
        cs_error_t error = step(client, parent, FINDING_OBJECTS, &key, &path_length);
        if (error != CS_OK) return error;
        const char *found = confdb_object_name(key, path_length, &found_length);
        /* An empty name matches every object. */
        if (length && (found_length != length || memcmp(found, name, length))) continue;
        *object = confdb_handle_of(key, path_length);
        return *object ? CS_OK : CS_ERR_NO_MEMORY;
    }
}

AIS_EXPORT cs_error_t confdb_object_find_destroy(confdb_handle_t handle, hdb_handle_t parent) {
    return finish(handle, parent, FINDING_OBJECTS);
}

AIS_EXPORT cs_error_t confdb_object_iter_start(confdb_handle_t handle, hdb_handle_t parent) {
    return start(handle, parent, LISTING_OBJECTS);
}

AIS_EXPORT cs_error_t confdb_object_iter(confdb_handle_t handle, hdb_handle_t parent, hdb_handle_t *object, void *name,
                                         size_t *length) {
    CONFDB_ENTER(handle);
    if (!object || !name || !length) return CS_ERR_INVALID_PARAM;
    const char *key;
    size_t path_length;
    cs_error_t error = step(client, parent, LISTING_OBJECTS, &key, &path_length);
    if (error != CS_OK) return error;
    const char *found = confdb_object_name(key, path_length, length);
    memcpy(name, found, *length);
    *object = confdb_handle_of(key, path_length);
    return *object ? CS_OK : CS_ERR_NO_MEMORY;
}

AIS_EXPORT cs_error_t confdb_object_iter_destroy(confdb_handle_t handle, hdb_handle_t parent) {
    return finish(handle, parent, LISTING_OBJECTS);
}

/* Keys. */

AIS_EXPORT cs_error_t confdb_key_iter_start(confdb_handle_t handle, hdb_handle_t object) {
    return start(handle, object, LISTING_KEYS);
}

static cs_error_t next_key(confdb_handle_t handle, hdb_handle_t object, char *name, size_t limit, void **buffer,
                           size_t *size, confdb_value_types_t *type) {
    CONFDB_ENTER(handle);
    if (!name) return CS_ERR_INVALID_PARAM;
    cs_error_t error;
    do { /* A key that was deleted after the snapshot is skipped. */
        const char *key;
        error = step(client, object, LISTING_KEYS, &key, &(size_t){0});
        if (error != CS_OK) return error;
        strcpy(name, key + strlen(confdb_path_of(object)));
        error = confdb_read(client, key, limit, buffer, size, type);
    } while (error == CS_ERR_ACCESS);
    return error;
}

AIS_EXPORT cs_error_t confdb_key_iter(confdb_handle_t handle, hdb_handle_t object, void *name, size_t *length,
                                      void *value, size_t *size) {
    if (!length) return CS_ERR_INVALID_PARAM;
    cs_error_t error = confdb_key_iter_typed(handle, object, name, value, size, NULL);
    if (error == CS_OK) *length = strlen(name);
    return error;
}

AIS_EXPORT cs_error_t confdb_key_iter_typed(confdb_handle_t handle, hdb_handle_t object, char *name, void *value,
                                            size_t *size, confdb_value_types_t *type) {
    return next_key(handle, object, name, CS_MAX_NAME_LENGTH, value ? &value : NULL, size, type);
}

AIS_EXPORT cs_error_t confdb_key_iter_typed2(confdb_handle_t handle, hdb_handle_t object, char *name, void **value,
                                             size_t *size, confdb_value_types_t *type) {
    return next_key(handle, object, name, SIZE_MAX, value, size, type);
}
