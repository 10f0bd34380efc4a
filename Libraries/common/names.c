/* SaNameT, including OpenSAF's extended names, which hold a pointer to a string instead of the bytes. */
#include "client.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

enum {
    EXTENDED_MARK = 0xcd2b, /* in the length field */
    EXTENDED_POINTER_OFFSET = sizeof(char *),
    EXTENDED_LENGTH_LIMIT = 2048,
    KEPT_STRING_LIMIT = 4096,
#ifdef LOCKSTEP_OPENAIS_ABI
    INLINE_LENGTH_LIMIT = SA_MAX_NAME_LENGTH,
#else
    INLINE_LENGTH_LIMIT = SA_MAX_NAME_LENGTH - 1, /* OpenSAF reserves a byte for the terminator */
#endif
};

static bool allows_extended_names(void) {
    const char *setting = getenv("SA_ENABLE_EXTENDED_NAMES");
    return setting && strcmp(setting, "1") == 0;
}

AIS_EXPORT void saAisNameLend(SaConstStringT value, SaNameT *name) {
    size_t length = strlen(value);
    if (length < SA_MAX_NAME_LENGTH) {
        memmove(name->value, value, length + 1);
        name->length = (SaUint16T)length;
    } else {
        memcpy((char *)name + EXTENDED_POINTER_OFFSET, &value, sizeof value);
        name->length = EXTENDED_MARK;
    }
}

AIS_EXPORT SaConstStringT saAisNameBorrow(const SaNameT *name) {
    const char *string = (const char *)name->value;
    if (name->length == EXTENDED_MARK) memcpy(&string, (const char *)name + EXTENDED_POINTER_OFFSET, sizeof string);
    return string;
}

bool ais_name_is_valid(const SaNameT *name) {
    if (!name) return false;
    if (name->length != EXTENDED_MARK) return name->length <= INLINE_LENGTH_LIMIT;
    if (!allows_extended_names()) return false;
    const char *string = saAisNameBorrow(name);
    return string && strnlen(string, EXTENDED_LENGTH_LIMIT + 1) <= EXTENDED_LENGTH_LIMIT;
}

const uint8_t *ais_name_bytes(const SaNameT *name, size_t *size) {
    const char *string = saAisNameBorrow(name);
    *size = name->length == EXTENDED_MARK ? strlen(string) : name->length;
    return (const uint8_t *)string;
}

void ais_put_name(struct ais_writer *writer, const SaNameT *name) {
    if (!name) {
        ais_put32(writer, 0);
    } else if (ais_name_is_valid(name)) {
        size_t size;
        const uint8_t *bytes = ais_name_bytes(name, &size);
        ais_put_bytes(writer, bytes, size);
    } else if (!writer->error) {
        writer->error = SA_AIS_ERR_INVALID_PARAM;
    }
}

/*
 * Returns a copy of a string that is never freed, or NULL if there is no room. The interface has no function to free a
 * name that a service returned, so each distinct extended name is kept once.
 */
static const char *keep_string(const char *bytes, size_t size) {
    static _Atomic(char *) kept[KEPT_STRING_LIMIT];
    char *copy = strndup(bytes, size);
    for (size_t index = 0; copy && index < KEPT_STRING_LIMIT; index++) {
        char *existing = NULL;
        if (atomic_compare_exchange_strong(&kept[index], &existing, copy)) return copy;
        if (strcmp(existing, copy) == 0) {
            free(copy);
            return existing;
        }
    }
    free(copy);
    return NULL;
}

void ais_get_name(struct ais_message *message, SaNameT *name) {
    size_t size;
    const uint8_t *bytes = ais_get_bytes(message, &size);
    memset(name, 0, sizeof *name);
    if (size > INLINE_LENGTH_LIMIT) {
        const char *string = allows_extended_names() ? keep_string((const char *)bytes, size) : NULL;
        if (string) {
            saAisNameLend(string, name);
            return;
        }
        size = INLINE_LENGTH_LIMIT; /* the application cannot represent the whole name */
    }
    name->length = (SaUint16T)size;
    memcpy(name->value, bytes, size);
}
