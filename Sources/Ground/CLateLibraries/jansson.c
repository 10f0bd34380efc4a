#include "CLateLibraries.h"
#include "late.h"

#include <jansson.h>

// Jansson 2.14 added symbol versions, so a program that is linked with it would not load on Ubuntu 22.04.
#define JANSSON(result, name, parameters, arguments) LATE("libjansson.so.4", result, name, parameters, arguments)

JANSSON(json_t *, json_loadb, (const char *text, size_t size, size_t flags, json_error_t *error), (text, size, flags, error))
JANSSON(void, json_delete, (json_t *value), (value))
JANSSON(size_t, json_array_size, (const json_t *array), (array))
JANSSON(json_t *, json_array_get, (const json_t *array, size_t index), (array, index))
JANSSON(void *, json_object_iter, (json_t *object), (object))
JANSSON(void *, json_object_iter_next, (json_t *object, void *position), (object, position))
JANSSON(const char *, json_object_iter_key, (void *position), (position))
JANSSON(json_t *, json_object_iter_value, (void *position), (position))
JANSSON(const char *, json_string_value, (const json_t *string), (string))
JANSSON(size_t, json_string_length, (const json_t *string), (string))
JANSSON(json_int_t, json_integer_value, (const json_t *integer), (integer))
JANSSON(double, json_real_value, (const json_t *real), (real))

void lockstep_load_jansson(void) { json_array_size(NULL); }
