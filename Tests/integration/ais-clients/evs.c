/*
 * Tests libevs against a running cluster; see Tests/integration/corosync1-libraries.sh.
 *
 * With the argument "echo", it answers one message instead. With "pair", it sends that message from another node,
 * prints "answered", waits until the other node is lost, prints "alone", and waits until its own daemon is lost.
 */
#include "check.h"

#include <corosync/evs.h>
#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#define OK(call) EXPECT(EVS_OK, call)

static const struct evs_group groups[] = {{"one"}, {"two"}, {"three"}};

/* What one handle has received. */
struct inbox {
    evs_handle_t handle;
    char text[64]; /* the first byte of each message */
    size_t size, members, left, joined;
    unsigned sender, changes;
};

static struct inbox *inbox_of(evs_handle_t handle) {
    void *inbox = NULL;
    OK(evs_context_get(handle, &inbox));
    return inbox;
}

static void delivered(hdb_handle_t handle, unsigned node, const void *message, size_t size) {
    struct inbox *inbox = inbox_of(handle);
    inbox->text[strlen(inbox->text)] = *(const char *)message;
    inbox->sender = node;
    inbox->size = size;
}

static void changed(hdb_handle_t handle, const unsigned *members, size_t member_count, const unsigned *left,
                    size_t left_count, const unsigned *joined, size_t joined_count, const struct evs_ring_id *ring) {
    (void)left, (void)joined;
    struct inbox *inbox = inbox_of(handle);
    CHECK(ring->nodeid == members[0] && ring->seq > 0);
    inbox->members = member_count;
    inbox->left = left_count;
    inbox->joined = joined_count;
    inbox->changes++;
}

static void open_inbox(struct inbox *inbox, const struct evs_group *first, size_t count) {
    *inbox = (struct inbox){0};
    OK(evs_initialize(&inbox->handle, &(evs_callbacks_t){delivered, changed}));
    OK(evs_context_set(inbox->handle, inbox));
    OK(evs_join(inbox->handle, first, count));
    OK(evs_dispatch(inbox->handle, EVS_DISPATCH_ALL));
    CHECK(inbox->changes == 1 && inbox->members > 0 && inbox->joined == inbox->members && inbox->left == 0);
}

/* Sends to one group, or to the joined groups if `group` is NULL. */
static cs_error_t send_to(struct inbox *inbox, const struct evs_group *group, char letter, size_t padding) {
    static char zeros[2 << 20];
    struct iovec parts[] = {{&letter, 1}, {zeros, padding}};
    cs_error_t error;
    do {
        error = group ? evs_mcast_groups(inbox->handle, EVS_TYPE_AGREED, group, 1, parts, 2)
                      : evs_mcast_joined(inbox->handle, EVS_TYPE_AGREED, parts, 2);
    } while (error == EVS_ERR_TRY_AGAIN && !usleep(1000));
    return error;
}

static void expect_text(struct inbox *inbox, const char *text) {
    while (strlen(inbox->text) < strlen(text) && OK(evs_dispatch(inbox->handle, EVS_DISPATCH_ONE))) continue;
    CHECK(!strcmp(inbox->text, text));
}

static void *dispatch_until_finalized(void *inbox) {
    cs_error_t error = evs_dispatch(((struct inbox *)inbox)->handle, EVS_DISPATCH_BLOCKING);
    CHECK(error == EVS_OK || error == EVS_ERR_BAD_HANDLE);
    return NULL;
}

static void test_one_process(void) {
    struct inbox first, second;
    open_inbox(&first, &groups[0], 2);
    open_inbox(&second, &groups[1], 2);
    unsigned local = 0, members[8];
    size_t count = 8;
    OK(evs_membership_get(first.handle, &local, members, &count));
    CHECK(local > 0 && count == first.members);

    OK(send_to(&first, NULL, 'a', 0));
    OK(send_to(&first, &groups[2], 'b', 0));
    OK(send_to(&second, &groups[0], 'c', 0));
    OK(send_to(&second, NULL, 'd', 300000));
    EXPECT(CS_ERR_TOO_BIG, send_to(&first, NULL, 'x', 2 << 20));
    expect_text(&first, "acd");
    expect_text(&second, "abd");
    CHECK(first.sender == local && first.size == 300001);

    int descriptor = -1;
    OK(evs_fd_get(first.handle, &descriptor));
    CHECK(poll(&(struct pollfd){descriptor, POLLIN, 0}, 1, 0) == 0);
    OK(evs_leave(first.handle, &groups[1], 1));
    EXPECT(EVS_ERR_NOT_EXIST, evs_leave(first.handle, &groups[1], 1));
    OK(send_to(&second, NULL, 'e', 0));
    OK(send_to(&first, NULL, 'f', 0));
    CHECK(poll(&(struct pollfd){descriptor, POLLIN, 0}, 1, 30000) == 1);
    expect_text(&first, "acdf");
    OK(evs_finalize(second.handle));

    pthread_t thread;
    pthread_create(&thread, NULL, dispatch_until_finalized, &first);
    usleep(20000);
    OK(evs_finalize(first.handle));
    pthread_join(thread, NULL);
    EXPECT(EVS_ERR_BAD_HANDLE, evs_join(first.handle, groups, 1));

    /* The connection was closed with the last handle, and can be opened again at once. */
    open_inbox(&first, groups, 1);
    OK(evs_finalize(first.handle));
}

static void echo(void) {
    struct inbox inbox;
    open_inbox(&inbox, &groups[0], 1);
    puts("listening");
    expect_text(&inbox, "?");
    OK(send_to(&inbox, NULL, '!', 0));
    expect_text(&inbox, "?!");
}

static void test_pair(void) {
    struct inbox inbox;
    open_inbox(&inbox, &groups[0], 1);
    OK(send_to(&inbox, NULL, '?', 0));
    expect_text(&inbox, "?");
    unsigned local = inbox.sender;
    expect_text(&inbox, "?!");
    CHECK(inbox.sender != local && inbox.members == 2);
    puts("answered");
    OK(evs_dispatch(inbox.handle, EVS_DISPATCH_ONE));
    CHECK(inbox.changes == 2 && inbox.members == 1 && inbox.left == 1 && inbox.joined == 0);
    puts("alone");
    EXPECT(EVS_ERR_LIBRARY, evs_dispatch(inbox.handle, EVS_DISPATCH_BLOCKING));
    EXPECT(EVS_ERR_LIBRARY, send_to(&inbox, NULL, 'x', 0));
    OK(evs_finalize(inbox.handle));
}

int main(int count, char **arguments) {
    setlinebuf(stdout);
    if (count < 2) {
        test_one_process();
    } else if (!strcmp(arguments[1], "echo")) {
        echo();
    } else {
        test_pair();
    }
    return check_summary();
}
