/* Encodes request bodies and decodes messages. */
#include "client.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

static void append(struct ais_writer *writer, const void *bytes, size_t size) {
    if (writer->error || size == 0) return;
    if (size > AIS_BODY_LIMIT - writer->size) {
        writer->error = SA_AIS_ERR_TOO_BIG;
        return;
    }
    if (size > writer->capacity - writer->size) {
        size_t capacity = 2 * writer->capacity + size + 128;
        uint8_t *grown = realloc(writer->bytes, capacity);
        if (!grown) {
            writer->error = SA_AIS_ERR_NO_MEMORY;
            return;
        }
        writer->bytes = grown;
        writer->capacity = capacity;
    }
    memcpy(writer->bytes + writer->size, bytes, size);
    writer->size += size;
}

static void put_number(struct ais_writer *writer, uint64_t value, size_t size) {
    uint64_t encoded = htole64(value);
    append(writer, &encoded, size);
}

void ais_put8(struct ais_writer *writer, uint8_t value) { put_number(writer, value, sizeof value); }
void ais_put16(struct ais_writer *writer, uint16_t value) { put_number(writer, value, sizeof value); }
void ais_put32(struct ais_writer *writer, uint32_t value) { put_number(writer, value, sizeof value); }
void ais_put64(struct ais_writer *writer, uint64_t value) { put_number(writer, value, sizeof value); }

void ais_put_bytes(struct ais_writer *writer, const void *bytes, size_t size) {
    ais_put32(writer, (uint32_t)size);
    append(writer, bytes, size);
}

/* Advances the read position. Returns the bytes that it passed, or NULL if the message is too short. */
static const uint8_t *take(struct ais_message *message, size_t size) {
    if (size > message->size - message->position) {
        message->position = message->size;
        message->is_truncated = true;
        return NULL;
    }
    message->position += size;
    return message->body + message->position - size;
}

static uint64_t get_number(struct ais_message *message, size_t size) {
    uint64_t encoded = 0;
    const uint8_t *bytes = take(message, size);
    if (bytes) memcpy(&encoded, bytes, size);
    return le64toh(encoded);
}

uint8_t ais_get8(struct ais_message *message) { return (uint8_t)get_number(message, 1); }
uint16_t ais_get16(struct ais_message *message) { return (uint16_t)get_number(message, 2); }
uint32_t ais_get32(struct ais_message *message) { return (uint32_t)get_number(message, 4); }
uint64_t ais_get64(struct ais_message *message) { return get_number(message, 8); }

const uint8_t *ais_get_bytes(struct ais_message *message, size_t *size) {
    size_t count = ais_get32(message);
    const uint8_t *bytes = take(message, count);
    *size = bytes ? count : 0;
    return bytes ? bytes : message->body;
}

void ais_free_variable(void *variable) {
    void *pointer;
    memcpy(&pointer, variable, sizeof pointer);
    free(pointer);
}
