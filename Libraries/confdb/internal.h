/*
 * The internals of libconfdb.
 *
 * An object is a prefix of cmap keys that ends with a dot, such as "totem."; this is called its path. The root has the
 * empty path. An object exists as long as there is a key with its path.
 */
#ifndef LOCKSTEP_CONFDB_INTERNAL_H
#define LOCKSTEP_CONFDB_INTERNAL_H

#include "client.h"
#include "locking.h"

#include <corosync/cmap.h>
#include <corosync/confdb.h>
#include <sys/queue.h>

/*
 * Names may not contain this string. As a hidden key, it keeps an object that a program created in existence while it
 * is empty. Followed by a number, it distinguishes objects with the same name.
 */
#define CONFDB_MARK "::"

enum { CONFDB_KEY_SIZE = CMAP_KEYNAME_MAXLEN + 1, CONFDB_VALUE_LIMIT = 16 << 10 };

struct confdb_client {
    struct ais_object object;
    confdb_callbacks_t callbacks;
    bool is_connected;
    cmap_handle_t cmap;
    int finalized;        /* an eventfd that wakes confdb_dispatch */
    pthread_mutex_t lock; /* serializes the requests to the daemon, and protects the rest */
    const void *context;
    LIST_HEAD(, confdb_cursor) cursors;
    LIST_HEAD(, confdb_tracker) trackers;
};

extern const struct ais_class confdb_client_class;

/* Declares `client` and locks it until the end of the function, or returns CS_ERR_BAD_HANDLE. */
#define CONFDB_ENTER(handle)                                                                \
    AIS_UNCANCELLABLE;                                                                      \
    AIS_SCOPED struct confdb_client *client = ais_object_get(&confdb_client_class, handle); \
    if (!client) return CS_ERR_BAD_HANDLE;                                                  \
    AIS_LOCK(&client->lock)

/* A list of cmap keys. */
struct confdb_keys {
    size_t count;
    char **names;
};

/* A value as libconfdb presents it. */
struct confdb_value {
    confdb_value_types_t type;
    size_t size;
    char bytes[CONFDB_VALUE_LIMIT + 1];
};

/* paths.c */

/* Returns the handle of the path that consists of the first `length` bytes of `key`, or 0 if out of memory. */
hdb_handle_t confdb_handle_of(const char *key, size_t length);
/* Returns the path of a handle, which stays valid forever, or NULL if the handle is invalid. */
const char *confdb_path_of(hdb_handle_t object);
/* Given the length of a path that `key` starts with, returns that of the next longer one, or 0 if there is none. */
size_t confdb_child_length(const char *key, size_t length);
/* Returns the length of the longest path that is shorter than `length` and that `key` starts with. */
size_t confdb_parent_length(const char *key, size_t length);
/* Returns the name of the object whose path is the first `length` bytes of `key`, and stores the name's length. */
const char *confdb_object_name(const char *key, size_t length, size_t *name_length);
/* Appends a name from the application to an object's path. One trailing NUL in the name is ignored. */
cs_error_t confdb_make_key(hdb_handle_t object, const void *name, size_t length, char key[CONFDB_KEY_SIZE]);

/* objects.c */

/* Lists at most `limit` keys that start with `path`. The list must be freed even after a failure. */
cs_error_t confdb_list(struct confdb_client *client, const char *path, size_t limit, struct confdb_keys *keys);
void confdb_free_keys(struct confdb_keys *keys);
/* Returns CS_ERR_ACCESS if the object does not exist. `path` may be NULL. */
cs_error_t confdb_check_exists(struct confdb_client *client, const char *path);

/* keys.c */

/* Converts a cmap value. */
void confdb_present(const char *key, struct cmap_notify_value stored, struct confdb_value *value);
/* Copies a key's value to `*buffer`, which is allocated if it is NULL. `type` may be NULL. */
cs_error_t confdb_read(struct confdb_client *client, const char *key, size_t limit, void **buffer, size_t *size,
                       confdb_value_types_t *type);

/* iteration.c */

/* Frees the iteration positions of all objects whose paths start with `path`. */
void confdb_free_cursors(struct confdb_client *client, const char *path);

/* tracking.c */

void confdb_free_trackers(struct confdb_client *client);

#endif
