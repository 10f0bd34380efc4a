/*
 * The configuration database interface of Corosync 1.4: a tree of objects that have keys. It is a view of the local
 * node's configuration map, where the key "token" of the object "totem" is totem.token. New programs should use
 * <corosync/cmap.h> instead.
 *
 * As in Corosync 1.4, CS_ERR_ACCESS also means that an object or key does not exist, or that an iteration has ended.
 * Buffers for names and values must have room for 256 bytes; a longer value gives CS_ERR_TOO_BIG.
 */
#ifndef LOCKSTEP_COROSYNC_CONFDB_H
#define LOCKSTEP_COROSYNC_CONFDB_H

#include <corosync/corotypes.h>
#include <corosync/hdb.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Corosync 1.4 has these aliases in corotypes.h, and later versions do not. */
#ifndef CONFDB_OK
#define confdb_error_t cs_error_t
#define CONFDB_DISPATCH_ONE CS_DISPATCH_ONE
#define CONFDB_DISPATCH_ALL CS_DISPATCH_ALL
#define CONFDB_DISPATCH_BLOCKING CS_DISPATCH_BLOCKING
#define CONFDB_OK CS_OK
#define CONFDB_ERR_LIBRARY CS_ERR_LIBRARY
#define CONFDB_ERR_TIMEOUT CS_ERR_TIMEOUT
#define CONFDB_ERR_TRY_AGAIN CS_ERR_TRY_AGAIN
#define CONFDB_ERR_INVALID_PARAM CS_ERR_INVALID_PARAM
#define CONFDB_ERR_NO_MEMORY CS_ERR_NO_MEMORY
#define CONFDB_ERR_BAD_HANDLE CS_ERR_BAD_HANDLE
#define CONFDB_ERR_ACCESS CS_ERR_ACCESS
#define CONFDB_ERR_NOT_EXIST CS_ERR_NOT_EXIST
#define CONFDB_ERR_EXIST CS_ERR_EXIST
#define CONFDB_ERR_NOT_SUPPORTED CS_ERR_NOT_SUPPORTED
#define CONFDB_ERR_SECURITY CS_ERR_SECURITY
#endif

typedef uint64_t confdb_handle_t;

/* The root of the tree. Other object handles are valid within one process. */
#define OBJECT_PARENT_HANDLE 0xFFFFFFFF00000000ULL

typedef enum {
    CONFDB_VALUETYPE_INT16,
    CONFDB_VALUETYPE_UINT16,
    CONFDB_VALUETYPE_INT32,
    CONFDB_VALUETYPE_UINT32,
    CONFDB_VALUETYPE_INT64,
    CONFDB_VALUETYPE_UINT64,
    CONFDB_VALUETYPE_FLOAT,
    CONFDB_VALUETYPE_DOUBLE,
    CONFDB_VALUETYPE_STRING,
    CONFDB_VALUETYPE_ANY
} confdb_value_types_t;

typedef enum { CONFDB_TRACK_DEPTH_ONE, CONFDB_TRACK_DEPTH_RECURSIVE } confdb_track_depth_t;
typedef enum { OBJECT_KEY_CREATED, OBJECT_KEY_REPLACED, OBJECT_KEY_DELETED } confdb_change_type_t;
typedef enum { CONFDB_RELOAD_NOTIFY_START, CONFDB_RELOAD_NOTIFY_END, CONFDB_RELOAD_NOTIFY_FAILED } confdb_reload_type_t;

typedef void (*confdb_object_create_notify_fn_t)(confdb_handle_t handle, hdb_handle_t parent_object_handle,
                                                 hdb_handle_t object_handle, const void *name, size_t name_len);
typedef void (*confdb_object_delete_notify_fn_t)(confdb_handle_t handle, hdb_handle_t parent_object_handle,
                                                 const void *name, size_t name_len);
typedef void (*confdb_key_change_notify_fn_t)(confdb_handle_t handle, confdb_change_type_t change_type,
                                              hdb_handle_t parent_object_handle, hdb_handle_t object_handle,
                                              const void *object_name, size_t object_name_len, const void *key_name,
                                              size_t key_name_len, const void *key_value, size_t key_value_len);
typedef void (*confdb_reload_notify_fn_t)(confdb_handle_t handle, confdb_reload_type_t type);

typedef struct {
    confdb_object_create_notify_fn_t confdb_object_create_change_notify_fn;
    confdb_object_delete_notify_fn_t confdb_object_delete_change_notify_fn;
    confdb_key_change_notify_fn_t confdb_key_change_notify_fn;
    confdb_reload_notify_fn_t confdb_reload_notify_fn;
} confdb_callbacks_t;

/* Connections. */

/* `callbacks` and its members may be NULL. */
cs_error_t confdb_initialize(confdb_handle_t *handle, confdb_callbacks_t *callbacks);
cs_error_t confdb_finalize(confdb_handle_t handle);
cs_error_t confdb_context_get(confdb_handle_t handle, const void **context);
cs_error_t confdb_context_set(confdb_handle_t handle, const void *context);
/* Succeeds without writing anything, as Corosync 1.4 does when its configuration comes from corosync.conf. */
cs_error_t confdb_write(confdb_handle_t handle, char *error_text, size_t errbuf_len);
/* Makes all nodes read corosync.conf again. `flush` has no effect. */
cs_error_t confdb_reload(confdb_handle_t handle, int flush, char *error_text, size_t errbuf_len);

/* Tracking. */

/* Reports reloads, and changes to an object's keys and children. `flags` is a confdb_track_depth_t. */
cs_error_t confdb_track_changes(confdb_handle_t handle, hdb_handle_t object_handle, unsigned int flags);
cs_error_t confdb_stop_track_changes(confdb_handle_t handle);
cs_error_t confdb_fd_get(confdb_handle_t handle, int *fd);
/* Only one thread at a time may dispatch a handle. All other functions are thread-safe. */
cs_error_t confdb_dispatch(confdb_handle_t handle, cs_dispatch_flags_t dispatch_types);

/* Objects. Several children of an object can have the same name. */

cs_error_t confdb_object_create(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *object_name,
                                size_t object_name_len, hdb_handle_t *object_handle);
/* Also destroys the object's keys and descendants. */
cs_error_t confdb_object_destroy(confdb_handle_t handle, hdb_handle_t object_handle);
cs_error_t confdb_object_parent_get(confdb_handle_t handle, hdb_handle_t object_handle,
                                    hdb_handle_t *parent_object_handle);
cs_error_t confdb_object_name_get(confdb_handle_t handle, hdb_handle_t object_handle, char *object_name,
                                  size_t *object_name_len);

/* Keys. */

/* These also overwrite a key that exists. */
cs_error_t confdb_key_create(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                             size_t key_name_len, const void *value, size_t value_len);
cs_error_t confdb_key_create_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name,
                                   const void *value, size_t value_len, confdb_value_types_t type);
/* Keeps the key's type. As in Corosync 1.4, the old value is not compared, neither here nor by confdb_key_delete. */
cs_error_t confdb_key_replace(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                              size_t key_name_len, const void *old_value, size_t old_value_len, const void *new_value,
                              size_t new_value_len);
cs_error_t confdb_key_delete(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                             size_t key_name_len, const void *value, size_t value_len);
/* These change an integer, or an untyped value of 4 bytes, by one and store the result in `*value`. */
cs_error_t confdb_key_increment(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                                size_t key_name_len, unsigned int *value);
cs_error_t confdb_key_decrement(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                                size_t key_name_len, unsigned int *value);
cs_error_t confdb_key_get(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
                          size_t key_name_len, void *value, size_t *value_len);
cs_error_t confdb_key_get_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name,
                                void *value, size_t *value_len, confdb_value_types_t *type);
/* Returns a value of any length. If `*value` is NULL, it receives a buffer that the caller must free. */
cs_error_t confdb_key_get_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle, const char *key_name,
                                 void **value, size_t *value_len, confdb_value_types_t *type);

/* Iteration. Each object has three independent positions, which the `_start` functions create or rewind. */

cs_error_t confdb_object_find_start(confdb_handle_t handle, hdb_handle_t parent_object_handle);
/* Returns the next child with the given name. */
cs_error_t confdb_object_find(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *object_name,
                              size_t object_name_len, hdb_handle_t *object_handle);
cs_error_t confdb_object_find_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle);

cs_error_t confdb_object_iter_start(confdb_handle_t handle, hdb_handle_t parent_object_handle);
cs_error_t confdb_object_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle, hdb_handle_t *object_handle,
                              void *object_name, size_t *object_name_len);
cs_error_t confdb_object_iter_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle);

cs_error_t confdb_key_iter_start(confdb_handle_t handle, hdb_handle_t object_handle);
cs_error_t confdb_key_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle, void *key_name,
                           size_t *key_name_len, void *value, size_t *value_len);
cs_error_t confdb_key_iter_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name, void *value,
                                 size_t *value_len, confdb_value_types_t *type);
/* Treats `value` as confdb_key_get_typed2 does. */
cs_error_t confdb_key_iter_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name,
                                  void **value, size_t *value_len, confdb_value_types_t *type);

#ifdef __cplusplus
}
#endif

#endif
