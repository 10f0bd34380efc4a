/* The table of handles. The table holds a reference to each object in it, and each object holds one to its parent. */
#include "client.h"
#include "locking.h"

#include <stdlib.h>
#include <string.h>

enum { BUCKET_COUNT = 4096 };

static pthread_mutex_t table_lock = PTHREAD_MUTEX_INITIALIZER;
static struct ais_object *buckets[BUCKET_COUNT];
/* Handles start high, so that a small number passed by mistake is not a valid handle. */
static uint64_t last_handle = UINT64_C(1) << 40;

static void lock_table(void) { pthread_mutex_lock(&table_lock); }
static void unlock_table(void) { pthread_mutex_unlock(&table_lock); }

/* Invalidates all handles in a forked child. The objects stay allocated, because other threads may have been using them. */
static void disown_objects(void) {
    for (size_t index = 0; index < BUCKET_COUNT; index++) {
        for (struct ais_object *object = buckets[index]; object; object = object->next_in_bucket) {
            object->is_removed = true;
        }
    }
    unlock_table();
}

__attribute__((constructor)) static void watch_forks(void) { pthread_atfork(lock_table, unlock_table, disown_objects); }

/* Returns the link that points to the object with a handle, or the link at the end of its bucket. */
static struct ais_object **find(uint64_t handle) {
    struct ais_object **link = &buckets[handle % BUCKET_COUNT];
    while (*link && (*link)->handle != handle) link = &(*link)->next_in_bucket;
    return link;
}

void *ais_object_create(const struct ais_class *class, struct ais_object *parent) {
    struct ais_object *object = calloc(1, class->size);
    if (!object) return NULL;
    AIS_LOCK(&table_lock);
    object->class = class;
    object->handle = ++last_handle;
    object->parent = parent;
    object->references = 1;
    if (parent) {
        parent->references++;
        object->is_removed = parent->is_removed;
        if (object->is_removed) return object;
        object->next_sibling = parent->first_child;
        if (parent->first_child) parent->first_child->previous_sibling = object;
        parent->first_child = object;
    }
    object->references++;
    *find(object->handle) = object;
    return object;
}

void *ais_object_get(const struct ais_class *class, uint64_t handle) {
    AIS_LOCK(&table_lock);
    struct ais_object *object = *find(handle);
    if (!object || object->class != class || object->is_removed) return NULL;
    object->references++;
    return object;
}

static bool drop_reference(struct ais_object *object) {
    AIS_LOCK(&table_lock);
    return --object->references == 0;
}

void ais_object_put(void *reference) {
    struct ais_object *object = reference;
    while (object && drop_reference(object)) {
        AIS_UNCANCELLABLE;
        struct ais_object *parent = object->parent;
        if (object->class->destroy) object->class->destroy(object);
        if (object->close) object->close(object);
        free(object);
        object = parent;
    }
}

void ais_object_release(void *variable) {
    void *object;
    memcpy(&object, variable, sizeof object);
    ais_object_put(object);
}

/* Moves an object and its descendants from the table to the list `removed`. */
static void unlink_tree(struct ais_object *object, struct ais_object **removed) {
    while (object->first_child) unlink_tree(object->first_child, removed);
    if (object->next_sibling) object->next_sibling->previous_sibling = object->previous_sibling;
    if (object->previous_sibling) {
        object->previous_sibling->next_sibling = object->next_sibling;
    } else if (object->parent) {
        object->parent->first_child = object->next_sibling;
    }
    *find(object->handle) = object->next_in_bucket;
    object->is_removed = true;
    object->next_in_bucket = *removed;
    *removed = object;
}

bool ais_object_remove(void *reference) {
    struct ais_object *object = reference, *removed = NULL;
    {
        AIS_LOCK(&table_lock);
        if (object->is_removed) return false;
        unlink_tree(object, &removed);
    }
    while (removed) {
        struct ais_object *next = removed->next_in_bucket;
        ais_object_put(removed);
        removed = next;
    }
    return true;
}
