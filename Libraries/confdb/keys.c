/* Reading and writing keys, and converting their values. */
#include "internal.h"

#include <stdio.h>

/* The cmap type of each confdb type. */
static const cmap_value_types_t stored_types[] = {
    CMAP_VALUETYPE_INT16,  CMAP_VALUETYPE_UINT16, CMAP_VALUETYPE_INT32,  CMAP_VALUETYPE_UINT32, CMAP_VALUETYPE_INT64,
    CMAP_VALUETYPE_UINT64, CMAP_VALUETYPE_FLOAT,  CMAP_VALUETYPE_DOUBLE, CMAP_VALUETYPE_STRING, CMAP_VALUETYPE_BINARY,
};

/* A value from the map. */
struct stored {
    cmap_value_types_t type;
    size_t size;
    char bytes[CONFDB_VALUE_LIMIT + 1];
};

/* Integers. The functions pass them as 64 bits, with the sign extended. */

union integer {
    int8_t i8;
    uint8_t u8;
    int16_t i16;
    uint16_t u16;
    int32_t i32;
    uint32_t u32;
    uint64_t u64;
};

static bool is_integer(cmap_value_types_t type) { return type >= CMAP_VALUETYPE_INT8 && type <= CMAP_VALUETYPE_UINT64; }
static bool is_signed(cmap_value_types_t type) { return (type - CMAP_VALUETYPE_INT8) % 2 == 0; }
static size_t integer_size(cmap_value_types_t type) { return (size_t)1 << (type - CMAP_VALUETYPE_INT8) / 2; }

static uint64_t load_integer(cmap_value_types_t type, const void *bytes) {
    union integer number;
    memcpy(&number, bytes, integer_size(type));
    switch (type) {
    case CMAP_VALUETYPE_INT8: return (uint64_t)number.i8;
    case CMAP_VALUETYPE_UINT8: return number.u8;
    case CMAP_VALUETYPE_INT16: return (uint64_t)number.i16;
    case CMAP_VALUETYPE_UINT16: return number.u16;
    case CMAP_VALUETYPE_INT32: return (uint64_t)number.i32;
    case CMAP_VALUETYPE_UINT32: return number.u32;
    default: return number.u64;
    }
}

/* Returns CS_ERR_INVALID_PARAM if the number does not fit the type. */
static cs_error_t set_integer(struct confdb_client *client, const char *key, cmap_value_types_t type, uint64_t value) {
    union integer number = {.u64 = value};
    if (integer_size(type) == 1) number.u8 = (uint8_t)value;
    if (integer_size(type) == 2) number.u16 = (uint16_t)value;
    if (integer_size(type) == 4) number.u32 = (uint32_t)value;
    if (load_integer(type, &number) != value) return CS_ERR_INVALID_PARAM;
    return cmap_set(client->cmap, key, &number, integer_size(type), type);
}

/* Returns whether a number in the map comes from corosync.conf. Corosync 1.4 keeps such settings as text. */
static bool is_numeric_setting(const char *key, cmap_value_types_t type) {
    static const char *const sections[] = {"totem.", "quorum.", "nodelist."};
    for (size_t index = 0; index < sizeof sections / sizeof *sections; index++) {
        if (!strncmp(key, sections[index], strlen(sections[index]))) return is_integer(type);
    }
    return false;
}

/* Reading. */

void confdb_present(const char *key, struct cmap_notify_value stored, struct confdb_value *value) {
    if (is_numeric_setting(key, stored.type)) {
        const char *format = is_signed(stored.type) ? "%" PRId64 : "%" PRIu64;
        value->type = CONFDB_VALUETYPE_STRING;
        value->size = (size_t)sprintf(value->bytes, format, load_integer(stored.type, stored.data)) + 1;
    } else if (is_integer(stored.type) && integer_size(stored.type) == 1) {
        uint16_t number = (uint16_t)load_integer(stored.type, stored.data);
        value->type = is_signed(stored.type) ? CONFDB_VALUETYPE_INT16 : CONFDB_VALUETYPE_UINT16;
        value->size = sizeof number;
        memcpy(value->bytes, &number, sizeof number);
    } else {
        value->type = CONFDB_VALUETYPE_INT16;
        while (value->type < CONFDB_VALUETYPE_ANY && stored_types[value->type] != stored.type) value->type++;
        value->size = stored.len < sizeof value->bytes ? stored.len : sizeof value->bytes;
        if (value->size) memcpy(value->bytes, stored.data, value->size);
    }
}

static cs_error_t fetch(struct confdb_client *client, const char *key, struct stored *stored) {
    stored->size = sizeof stored->bytes;
    cs_error_t error = cmap_get(client->cmap, key, stored->bytes, &stored->size, &stored->type);
    return error == CS_ERR_NOT_EXIST ? CS_ERR_ACCESS : error;
}

cs_error_t confdb_read(struct confdb_client *client, const char *key, size_t limit, void **buffer, size_t *size,
                       confdb_value_types_t *type) {
    if (!buffer || !size) return CS_ERR_INVALID_PARAM;
    struct stored stored;
    cs_error_t error = fetch(client, key, &stored);
    if (error != CS_OK) return error;
    struct confdb_value value;
    confdb_present(key, (struct cmap_notify_value){stored.type, stored.size, stored.bytes}, &value);
    if (value.size > limit) return CS_ERR_TOO_BIG;
    /* Programs written for Corosync 1.4 use the extra byte to terminate the value. */
    if (!*buffer && !(*buffer = calloc(1, value.size + 1))) return CS_ERR_NO_MEMORY;
    memcpy(*buffer, value.bytes, value.size);
    *size = value.size;
    if (type) *type = value.type;
    return CS_OK;
}

static size_t length_of(const char *name) { return name ? strlen(name) : 0; }

static cs_error_t get(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length, size_t limit,
                      void **buffer, size_t *size, confdb_value_types_t *type) {
    CONFDB_ENTER(handle);
    char key[CONFDB_KEY_SIZE];
    cs_error_t error = confdb_make_key(object, name, length, key);
    return error == CS_OK ? confdb_read(client, key, limit, buffer, size, type) : error;
}

AIS_EXPORT cs_error_t confdb_key_get(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                     void *value, size_t *size) {
    return get(handle, object, name, length, CS_MAX_NAME_LENGTH, value ? &value : NULL, size, NULL);
}

AIS_EXPORT cs_error_t confdb_key_get_typed(confdb_handle_t handle, hdb_handle_t object, const char *name, void *value,
                                           size_t *size, confdb_value_types_t *type) {
    return get(handle, object, name, length_of(name), CS_MAX_NAME_LENGTH, value ? &value : NULL, size, type);
}

AIS_EXPORT cs_error_t confdb_key_get_typed2(confdb_handle_t handle, hdb_handle_t object, const char *name, void **value,
                                            size_t *size, confdb_value_types_t *type) {
    return get(handle, object, name, length_of(name), SIZE_MAX, value, size, type);
}

/* Writing. */

static cs_error_t set(struct confdb_client *client, const char *key, cmap_value_types_t type, const void *value,
                      size_t size) {
    if (size > CONFDB_VALUE_LIMIT) return CS_ERR_TOO_BIG;
    if (size && !value) return CS_ERR_INVALID_PARAM;
    return cmap_set(client->cmap, key, size ? value : "", size, type);
}

/* Stores a setting that the application gave as text with the type that the daemon expects. */
static cs_error_t set_numeric_setting(struct confdb_client *client, const char *key, cmap_value_types_t type,
                                      const void *value, size_t size) {
    char text[32] = "", *end;
    if (!value || size >= sizeof text) return CS_ERR_INVALID_PARAM;
    memcpy(text, value, size);
    errno = 0;
    uint64_t number = is_signed(type) ? (uint64_t)strtoll(text, &end, 10) : strtoull(text, &end, 10);
    if (errno || end == text || *end || (!is_signed(type) && strchr(text, '-'))) return CS_ERR_INVALID_PARAM;
    return set_integer(client, key, type, number);
}

static cs_error_t create(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                         const void *value, size_t size, confdb_value_types_t type) {
    CONFDB_ENTER(handle);
    if ((unsigned)type > CONFDB_VALUETYPE_ANY) return CS_ERR_INVALID_PARAM;
    char key[CONFDB_KEY_SIZE];
    cs_error_t error = confdb_make_key(object, name, length, key);
    if (error == CS_OK) error = confdb_check_exists(client, confdb_path_of(object));
    if (error != CS_OK) return error;
    struct stored old;
    if (type >= CONFDB_VALUETYPE_STRING && fetch(client, key, &old) == CS_OK && is_numeric_setting(key, old.type)) {
        return set_numeric_setting(client, key, old.type, value, size);
    }
    return set(client, key, stored_types[type], value, size);
}

AIS_EXPORT cs_error_t confdb_key_create(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                        const void *value, size_t size) {
    return create(handle, object, name, length, value, size, CONFDB_VALUETYPE_ANY);
}

AIS_EXPORT cs_error_t confdb_key_create_typed(confdb_handle_t handle, hdb_handle_t object, const char *name,
                                              const void *value, size_t size, confdb_value_types_t type) {
    return create(handle, object, name, length_of(name), value, size, type);
}

AIS_EXPORT cs_error_t confdb_key_replace(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                         const void *old_value, size_t old_size, const void *value, size_t size) {
    (void)old_value, (void)old_size;
    CONFDB_ENTER(handle);
    char key[CONFDB_KEY_SIZE];
    struct stored old;
    cs_error_t error = confdb_make_key(object, name, length, key);
    if (error == CS_OK) error = fetch(client, key, &old);
    if (error != CS_OK) return error;
    if (is_numeric_setting(key, old.type)) return set_numeric_setting(client, key, old.type, value, size);
    if (is_integer(old.type) && integer_size(old.type) == 1 && value && size == sizeof(uint16_t)) {
        cmap_value_types_t presented = is_signed(old.type) ? CMAP_VALUETYPE_INT16 : CMAP_VALUETYPE_UINT16;
        return set_integer(client, key, old.type, load_integer(presented, value));
    }
    return set(client, key, old.type, value, size);
}

AIS_EXPORT cs_error_t confdb_key_delete(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                        const void *value, size_t size) {
    (void)value, (void)size;
    CONFDB_ENTER(handle);
    char key[CONFDB_KEY_SIZE];
    cs_error_t error = confdb_make_key(object, name, length, key);
    if (error == CS_OK) error = cmap_delete(client->cmap, key);
    return error == CS_ERR_NOT_EXIST ? CS_ERR_ACCESS : error;
}

static cs_error_t adjust(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length, int step,
                         unsigned *result) {
    CONFDB_ENTER(handle);
    char key[CONFDB_KEY_SIZE];
    struct stored stored;
    cs_error_t error = result ? confdb_make_key(object, name, length, key) : CS_ERR_INVALID_PARAM;
    if (error == CS_OK) error = fetch(client, key, &stored);
    if (error != CS_OK) return error;
    if (stored.type == CMAP_VALUETYPE_BINARY && stored.size == sizeof *result) {
        *result = (unsigned)load_integer(CMAP_VALUETYPE_UINT32, stored.bytes) + (unsigned)step;
        return set(client, key, stored.type, result, sizeof *result);
    }
    if (!is_integer(stored.type)) return CS_ERR_ACCESS;
    *result = (unsigned)load_integer(stored.type, stored.bytes) + (unsigned)step;
    return step > 0 ? cmap_inc(client->cmap, key) : cmap_dec(client->cmap, key);
}

AIS_EXPORT cs_error_t confdb_key_increment(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                           unsigned int *value) {
    return adjust(handle, object, name, length, 1, value);
}

AIS_EXPORT cs_error_t confdb_key_decrement(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t length,
                                           unsigned int *value) {
    return adjust(handle, object, name, length, -1, value);
}
