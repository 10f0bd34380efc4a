/* Converts between object handles, paths and names. */
#include "internal.h"

#include <ctype.h>

/* The paths that have handles; the handle is the index plus one. A handle stays valid until the process exits. */
static char **paths;
static size_t path_count;
static pthread_mutex_t path_lock = PTHREAD_MUTEX_INITIALIZER;

hdb_handle_t confdb_handle_of(const char *key, size_t length) {
    if (!length) return OBJECT_PARENT_HANDLE;
    AIS_LOCK(&path_lock);
    for (size_t index = 0; index < path_count; index++) {
        if (!strncmp(paths[index], key, length) && !paths[index][length]) return index + 1;
    }
    char **grown = reallocarray(paths, path_count + 1, sizeof *paths);
    if (!grown) return 0;
    paths = grown;
    paths[path_count] = strndup(key, length);
    return paths[path_count] ? ++path_count : 0;
}

const char *confdb_path_of(hdb_handle_t object) {
    if (object == OBJECT_PARENT_HANDLE) return "";
    AIS_LOCK(&path_lock);
    return object >= 1 && object <= path_count ? paths[object - 1] : NULL;
}

/* Returns whether the map numbers the sections with this path, which are objects with the same name in confdb. */
static bool is_numbered(const char *key, size_t length) {
    static const char *const numbered[] = {"totem.interface.", "nodelist.node."};
    for (size_t index = 0; index < sizeof numbered / sizeof *numbered; index++) {
        if (length == strlen(numbered[index]) && !strncmp(key, numbered[index], length)) return true;
    }
    return false;
}

size_t confdb_child_length(const char *key, size_t length) {
    const char *dot = strchr(key + length, '.');
    if (!dot) return 0;
    length = (size_t)(dot - key) + 1;
    size_t digits = is_numbered(key, length) ? strspn(key + length, "0123456789") : 0;
    return digits && key[length + digits] == '.' ? length + digits + 1 : length;
}

size_t confdb_parent_length(const char *key, size_t length) {
    size_t parent = 0;
    for (size_t child; (child = confdb_child_length(key, parent)) && child < length;) parent = child;
    return parent;
}

const char *confdb_object_name(const char *key, size_t length, size_t *name_length) {
    const char *name = length ? key + confdb_parent_length(key, length) : "parent";
    *name_length = strcspn(name, ".");
    const char *mark = memmem(name, *name_length, CONFDB_MARK, strlen(CONFDB_MARK));
    if (mark) *name_length = (size_t)(mark - name);
    return name;
}

static bool is_valid_name(const char *name, size_t length) {
    for (size_t index = 0; index < length; index++) {
        char letter = name[index];
        if (!letter || !isascii(letter) || !(isalnum(letter) || strchr("_-/:", letter))) return false;
    }
    /* A trailing colon would become part of the mark that follows it. */
    return length && name[length - 1] != ':' && !memmem(name, length, CONFDB_MARK, strlen(CONFDB_MARK));
}

cs_error_t confdb_make_key(hdb_handle_t object, const void *name, size_t length, char key[CONFDB_KEY_SIZE]) {
    const char *path = confdb_path_of(object), *text = name;
    if (!path) return CS_ERR_ACCESS;
    if (!text) return CS_ERR_INVALID_PARAM;
    if (length && !text[length - 1]) length--;
    if (length >= CONFDB_KEY_SIZE - strlen(path)) return CS_ERR_NAME_TOO_LONG;
    if (!is_valid_name(text, length)) return CS_ERR_INVALID_PARAM;
    memcpy(stpcpy(key, path), text, length);
    key[strlen(path) + length] = '\0';
    return CS_OK;
}
