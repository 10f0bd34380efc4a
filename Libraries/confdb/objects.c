/* Creating, destroying and describing objects. */
#include "internal.h"

#include <stdio.h>

/* The most children of one object that can have the same name. */
enum { NAMESAKE_LIMIT = 10000 };

static cs_error_t append(struct confdb_keys *keys, const char *name) {
    char **grown = reallocarray(keys->names, keys->count + 1, sizeof *grown);
    if (!grown) return CS_ERR_NO_MEMORY;
    keys->names = grown;
    if (!(grown[keys->count] = strdup(name))) return CS_ERR_NO_MEMORY;
    keys->count++;
    return CS_OK;
}

static int compare_keys(const void *left, const void *right) {
    return strcmp(*(char *const *)left, *(char *const *)right);
}

cs_error_t confdb_list(struct confdb_client *client, const char *path, size_t limit, struct confdb_keys *keys) {
    cmap_iter_handle_t iterator;
    cs_error_t error = cmap_iter_init(client->cmap, *path ? path : NULL, &iterator);
    if (error != CS_OK) return error;
    while (error == CS_OK && keys->count < limit) {
        char name[CONFDB_KEY_SIZE] = "";
        error = cmap_iter_next(client->cmap, iterator, name, NULL, NULL);
        if (error == CS_OK) error = append(keys, name);
    }
    cmap_iter_finalize(client->cmap, iterator);
    /* libcmap promises no order, but callers rely on the keys of each object being adjacent. */
    if (keys->count) qsort(keys->names, keys->count, sizeof *keys->names, compare_keys);
    return error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

void confdb_free_keys(struct confdb_keys *keys) {
    while (keys->count) free(keys->names[--keys->count]);
    free(keys->names);
    keys->names = NULL;
}

cs_error_t confdb_check_exists(struct confdb_client *client, const char *path) {
    if (!path) return CS_ERR_ACCESS;
    __attribute__((cleanup(confdb_free_keys))) struct confdb_keys keys = {0};
    cs_error_t error = confdb_list(client, path, 1, &keys);
    return error == CS_OK && !keys.count ? CS_ERR_ACCESS : error;
}

AIS_EXPORT cs_error_t confdb_object_create(confdb_handle_t handle, hdb_handle_t parent, const void *name, size_t length,
                                           hdb_handle_t *object) {
    CONFDB_ENTER(handle);
    char base[CONFDB_KEY_SIZE], path[CONFDB_KEY_SIZE + 32];
    cs_error_t error = object ? confdb_make_key(parent, name, length, base) : CS_ERR_INVALID_PARAM;
    if (error == CS_OK) error = confdb_check_exists(client, confdb_path_of(parent));
    for (unsigned number = 0; error == CS_OK && number < NAMESAKE_LIMIT; number++) {
        /* The leading zeros make objects with the same name sort by their numbers. */
        size_t path_length = (size_t)sprintf(path, number ? "%s" CONFDB_MARK "%04u." : "%s.", base, number);
        if (path_length + strlen(CONFDB_MARK) >= CONFDB_KEY_SIZE) return CS_ERR_NAME_TOO_LONG;
        error = confdb_check_exists(client, path);
        if (error != CS_ERR_ACCESS) continue;
        *object = confdb_handle_of(path, path_length);
        return *object ? cmap_set_uint8(client->cmap, strcat(path, CONFDB_MARK), 1) : CS_ERR_NO_MEMORY;
    }
    return error == CS_OK ? CS_ERR_NO_RESOURCES : error;
}

/* Orders keys so that trackers see an object's keys and descendants disappear before the object itself. */
static int compare_for_deletion(const void *left_key, const void *right_key) {
    const char *left = *(char *const *)left_key, *right = *(char *const *)right_key;
    bool is_left_mark = !strcmp(strrchr(left, '.') + 1, CONFDB_MARK);
    bool is_right_mark = !strcmp(strrchr(right, '.') + 1, CONFDB_MARK);
    return is_left_mark != is_right_mark ? is_left_mark - is_right_mark : (int)strlen(right) - (int)strlen(left);
}

AIS_EXPORT cs_error_t confdb_object_destroy(confdb_handle_t handle, hdb_handle_t object) {
    CONFDB_ENTER(handle);
    const char *path = confdb_path_of(object);
    if (!path || !*path) return CS_ERR_ACCESS;
    __attribute__((cleanup(confdb_free_keys))) struct confdb_keys keys = {0};
    cs_error_t error = confdb_list(client, path, SIZE_MAX, &keys);
    if (error != CS_OK) return error;
    if (!keys.count) return CS_ERR_ACCESS;
    qsort(keys.names, keys.count, sizeof *keys.names, compare_for_deletion);
    for (size_t index = 0; index < keys.count; index++) {
        error = cmap_delete(client->cmap, keys.names[index]);
        if (error != CS_OK && error != CS_ERR_NOT_EXIST) return error;
    }
    confdb_free_cursors(client, path);
    return CS_OK;
}

AIS_EXPORT cs_error_t confdb_object_parent_get(confdb_handle_t handle, hdb_handle_t object, hdb_handle_t *parent) {
    CONFDB_ENTER(handle);
    const char *path = confdb_path_of(object);
    cs_error_t error = parent ? confdb_check_exists(client, path) : CS_ERR_INVALID_PARAM;
    if (error != CS_OK) return error;
    *parent = confdb_handle_of(path, confdb_parent_length(path, strlen(path)));
    return *parent ? CS_OK : CS_ERR_NO_MEMORY;
}

AIS_EXPORT cs_error_t confdb_object_name_get(confdb_handle_t handle, hdb_handle_t object, char *name, size_t *length) {
    CONFDB_ENTER(handle);
    const char *path = confdb_path_of(object);
    cs_error_t error = name && length ? confdb_check_exists(client, path) : CS_ERR_INVALID_PARAM;
    if (error != CS_OK) return error;
    const char *start = confdb_object_name(path, strlen(path), length);
    memcpy(name, start, *length);
    return CS_OK;
}
