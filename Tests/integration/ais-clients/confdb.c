/* Tests libconfdb against a running pair; see Tests/integration/corosync1-libraries.sh. */
#include "check.h"

#include <corosync/confdb.h>
#include <pthread.h>
#include <unistd.h>

#define OK(call) EXPECT(CONFDB_OK, call)
#define TEXT(text) text, strlen(text)
#define ROOT OBJECT_PARENT_HANDLE

static confdb_handle_t database;
/* The callbacks so far, as text. */
static char history[1024];

#define RECORD(...) snprintf(history + strlen(history), sizeof history - strlen(history), __VA_ARGS__)

static void created(confdb_handle_t handle, hdb_handle_t parent, hdb_handle_t object, const void *name, size_t length) {
    hdb_handle_t actual = 0;
    CHECK(confdb_object_parent_get(handle, object, &actual) == CONFDB_OK && actual == parent);
    RECORD("+%.*s ", (int)length, (const char *)name);
}

static void deleted(confdb_handle_t handle, hdb_handle_t parent, const void *name, size_t length) {
    (void)handle, (void)parent;
    RECORD("-%.*s ", (int)length, (const char *)name);
}

static void changed(confdb_handle_t handle, confdb_change_type_t type, hdb_handle_t parent, hdb_handle_t object,
                    const void *name, size_t length, const void *key, size_t key_length, const void *value,
                    size_t size) {
    (void)handle, (void)parent, (void)object;
    RECORD("%c%.*s/%.*s=%.*s ", "+~-"[type], (int)length, (const char *)name, (int)key_length, (const char *)key,
           (int)size, (const char *)value);
}

static void reloading(confdb_handle_t handle, confdb_reload_type_t type) {
    (void)handle;
    RECORD("reload%d ", (int)type);
}

static void expect_history(const char *expected) {
    while (strlen(history) < strlen(expected) && OK(confdb_dispatch(database, CONFDB_DISPATCH_ONE))) continue;
    OK(confdb_dispatch(database, CONFDB_DISPATCH_ALL));
    if (!CHECK(!strcmp(history, expected))) fprintf(stderr, "    got: %s\n", history);
    *history = '\0';
}

static hdb_handle_t find(hdb_handle_t parent, const char *name) {
    hdb_handle_t object = 0;
    OK(confdb_object_find_start(database, parent));
    OK(confdb_object_find(database, parent, TEXT(name), &object));
    return object;
}

static hdb_handle_t create(hdb_handle_t parent, const char *name) {
    hdb_handle_t object = 0;
    OK(confdb_object_create(database, parent, TEXT(name), &object));
    return object;
}

static bool holds(hdb_handle_t object, const char *key, const char *expected) {
    char value[257] = "";
    size_t size;
    return confdb_key_get(database, object, TEXT(key), value, &size) == CONFDB_OK && !strcmp(value, expected);
}

static void test_configuration(void) {
    hdb_handle_t totem = find(ROOT, "totem"), list = find(ROOT, "nodelist"), node = find(list, "node");
    CHECK(holds(totem, "version", "2"));
    EXPECT(CONFDB_ERR_ACCESS, confdb_key_replace(database, totem, TEXT("version"), NULL, 0, TEXT("3")));
    EXPECT(CONFDB_ERR_INVALID_PARAM, confdb_key_replace(database, totem, TEXT("version"), NULL, 0, TEXT("x")));
    CHECK(holds(node, "nodeid", "1"));
    OK(confdb_object_find(database, list, TEXT("node"), &node));
    CHECK(holds(node, "nodeid", "2"));
    EXPECT(CONFDB_ERR_ACCESS, confdb_object_find(database, list, TEXT("node"), &node));
    OK(confdb_object_find_destroy(database, list));
    EXPECT(CS_ERR_CONTEXT_NOT_FOUND, confdb_object_find(database, list, TEXT("node"), &node));
}

static void test_objects(void) {
    hdb_handle_t top = create(ROOT, "test"), first = create(top, "item"), second = create(top, "item"), found;
    char name[256];
    size_t length;
    OK(confdb_key_create(database, second, TEXT("key"), TEXT("value")));
    CHECK(first != second && holds(second, "key", "value") && !holds(first, "key", "value"));
    OK(confdb_object_iter_start(database, top));
    for (int index = 0; index < 2; index++) {
        OK(confdb_object_iter(database, top, &found, name, &length));
        CHECK(found == (index ? second : first) && length == 4 && !memcmp(name, "item", 4));
    }
    EXPECT(CONFDB_ERR_ACCESS, confdb_object_iter(database, top, &found, name, &length));
    OK(confdb_object_parent_get(database, top, &found));
    CHECK(found == ROOT);
    OK(confdb_object_name_get(database, second, name, &length));
    CHECK(length == 4 && !memcmp(name, "item", 4));
    EXPECT(CONFDB_ERR_INVALID_PARAM, confdb_object_create(database, top, TEXT("a.b"), &found));
    OK(confdb_object_destroy(database, top));
    EXPECT(CONFDB_ERR_ACCESS, confdb_key_create(database, second, TEXT("key"), TEXT("value")));
    EXPECT(CONFDB_ERR_ACCESS, confdb_object_destroy(database, ROOT));
}

static void test_keys(void) {
    static const char large[1000] = "large";
    hdb_handle_t object = create(ROOT, "test");
    char name[256], value[256];
    size_t length, size;
    unsigned number = 45;
    confdb_value_types_t type;
    OK(confdb_key_create(database, object, TEXT("any"), &number, sizeof number));
    OK(confdb_key_create_typed(database, object, "typed", &(int16_t){-1}, 2, CONFDB_VALUETYPE_INT16));
    CHECK(confdb_key_increment(database, object, TEXT("any"), &number) == CONFDB_OK && number == 46);
    CHECK(confdb_key_decrement(database, object, TEXT("typed"), &number) == CONFDB_OK && (int)number == -2);
    OK(confdb_key_iter_start(database, object));
    OK(confdb_key_iter(database, object, name, &length, value, &size));
    CHECK(!strcmp(name, "any") && length == 3 && size == 4 && !memcmp(value, &(unsigned){46}, 4));
    OK(confdb_key_iter_typed(database, object, name, value, &size, &type));
    CHECK(type == CONFDB_VALUETYPE_INT16 && size == 2 && !memcmp(value, &(int16_t){-2}, 2));
    EXPECT(CONFDB_ERR_ACCESS, confdb_key_iter(database, object, name, &length, value, &size));

    void *allocated = NULL;
    OK(confdb_key_replace(database, object, TEXT("any"), NULL, 0, large, sizeof large));
    EXPECT(CS_ERR_TOO_BIG, confdb_key_get(database, object, TEXT("any"), value, &size));
    OK(confdb_key_get_typed2(database, object, "any", &allocated, &size, &type));
    CHECK(type == CONFDB_VALUETYPE_ANY && size == sizeof large && !memcmp(allocated, large, size));
    free(allocated);
    OK(confdb_key_delete(database, object, TEXT("any"), NULL, 0));
    EXPECT(CONFDB_ERR_ACCESS, confdb_key_replace(database, object, TEXT("any"), NULL, 0, TEXT("x")));
    OK(confdb_object_destroy(database, object));
}

static void test_tracking(confdb_track_depth_t depth) {
    hdb_handle_t top = create(ROOT, "test");
    OK(confdb_track_changes(database, top, depth));
    hdb_handle_t child = create(top, "child");
    OK(confdb_key_create(database, child, TEXT("a"), TEXT("1")));
    OK(confdb_key_create(database, top, TEXT("b"), TEXT("2")));
    OK(confdb_key_replace(database, top, TEXT("b"), NULL, 0, TEXT("3")));
    bool is_deep = depth == CONFDB_TRACK_DEPTH_RECURSIVE;
    expect_history(is_deep ? "+child +child/a=1 +test/b=2 ~test/b=3 " : "+child +test/b=2 ~test/b=3 ");
    OK(confdb_object_destroy(database, child));
    expect_history(is_deep ? "-child/a= -child " : "-child ");
    OK(confdb_reload(database, 0, NULL, 0));
    expect_history("reload0 reload1 ");
    OK(confdb_stop_track_changes(database));
    OK(confdb_object_destroy(database, top));
    expect_history("");
}

static void *dispatch_until_finalized(void *unused) {
    cs_error_t error = confdb_dispatch(database, CONFDB_DISPATCH_BLOCKING);
    CHECK(error == CONFDB_OK || error == CONFDB_ERR_BAD_HANDLE);
    return unused;
}

int main(void) {
    if (!OK(confdb_initialize(&database, &(confdb_callbacks_t){created, deleted, changed, reloading}))) return 1;
    test_configuration();
    test_objects();
    test_keys();
    test_tracking(CONFDB_TRACK_DEPTH_ONE);
    test_tracking(CONFDB_TRACK_DEPTH_RECURSIVE);

    pthread_t thread;
    OK(confdb_track_changes(database, ROOT, CONFDB_TRACK_DEPTH_ONE));
    hdb_handle_t object = create(ROOT, "test");
    expect_history("+test ");
    OK(confdb_stop_track_changes(database));
    OK(confdb_object_destroy(database, object));
    pthread_create(&thread, NULL, dispatch_until_finalized, NULL);
    usleep(20000);
    OK(confdb_finalize(database));
    pthread_join(thread, NULL);
    EXPECT(CONFDB_ERR_BAD_HANDLE, confdb_object_iter_start(database, ROOT));
    return check_summary();
}
