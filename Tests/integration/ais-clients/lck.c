/* Tests libSaLck against a running daemon. The session `there` is on the other node, if there is one. */
#include "check.h"

#include <poll.h>
#include <pthread.h>
#include <saLck.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define PATIENCE (30 * SA_TIME_ONE_SECOND)
#define PR SA_LCK_PR_LOCK_MODE
#define EX SA_LCK_EX_LOCK_MODE

static SaLckHandleT here, there;

/* The arguments of the latest callbacks. */
static struct {
    int count;
    SaInvocationT invocation;
    SaAisErrorT error;
    SaLckResourceHandleT resource;
    SaLckLockStatusT status;
    SaLckWaiterSignalT signal;
    SaLckLockIdT blocking;
    SaLckLockModeT held, requested;
} seen;

static void on_unlock(SaInvocationT invocation, SaAisErrorT error) {
    seen.count++;
    seen.invocation = invocation;
    seen.error = error;
}

static void on_open(SaInvocationT invocation, SaLckResourceHandleT resource, SaAisErrorT error) {
    on_unlock(invocation, error);
    seen.resource = resource;
}

static void on_grant(SaInvocationT invocation, SaLckLockStatusT status, SaAisErrorT error) {
    on_unlock(invocation, error);
    seen.status = status;
}

static void on_waiter(SaLckWaiterSignalT signal, SaLckLockIdT lock, SaLckLockModeT held, SaLckLockModeT requested) {
    seen.count++;
    seen.signal = signal;
    seen.blocking = lock;
    seen.held = held;
    seen.requested = requested;
}

static const SaLckCallbacksT callbacks = {on_open, on_grant, on_waiter, on_unlock};

/* Dispatches exactly one callback. */
static void await_callback(SaLckHandleT session) {
    SaSelectionObjectT descriptor;
    EXPECT(SA_AIS_OK, saLckSelectionObjectGet(session, &descriptor));
    memset(&seen, 0, sizeof seen);
    while (seen.count == 0) {
        if (!CHECK(poll(&(struct pollfd){.fd = descriptor, .events = POLLIN}, 1, 30000) == 1)) return;
        if (!EXPECT(SA_AIS_OK, saLckDispatch(session, SA_DISPATCH_ONE))) return;
    }
}

static SaLckHandleT initialize(const SaLckCallbacksT *functions) {
    SaLckHandleT session = 0;
    EXPECT(SA_AIS_OK, saLckInitialize(&session, functions, &(SaVersionT){'B', 3, 1}));
    return session;
}

/* The names contain the process ID, so that a failed run cannot affect the next one. */
static SaNameT name_of(const char *text) {
    static int process;
    if (!process) process = getpid();
    SaNameT name = {0};
    name.length = snprintf((char *)name.value, sizeof name.value, "lck-%d-%s", process, text);
    return name;
}

static SaLckResourceHandleT open_resource(SaLckHandleT session, const char *text) {
    SaNameT name = name_of(text);
    SaLckResourceHandleT resource = 0;
    EXPECT(SA_AIS_OK, saLckResourceOpen(session, &name, SA_LCK_RESOURCE_CREATE, PATIENCE, &resource));
    return resource;
}

/* Returns the status, or the negated error. `id` may be NULL. */
static int lock(SaLckResourceHandleT resource, SaLckLockModeT mode, SaLckLockFlagsT flags, SaLckLockIdT *id) {
    SaLckLockIdT unused;
    SaLckLockStatusT status;
    SaAisErrorT error = saLckResourceLock(resource, id ? id : &unused, mode, flags, 0, PATIENCE, &status);
    return error == SA_AIS_OK ? (int)status : -(int)error;
}

/* Requests an exclusive lock, and returns once the service has seen the request. */
static SaLckLockIdT enqueue(SaLckResourceHandleT resource, SaInvocationT invocation) {
    SaLckLockIdT id = 0;
    EXPECT(SA_AIS_OK, saLckResourceLockAsync(resource, invocation, &id, EX, 0, 0));
    /* The requests of a session are handled in order, so this one finds the first. */
    EXPECT(SA_LCK_LOCK_DUPLICATE_EX, lock(resource, EX, SA_LCK_LOCK_NO_QUEUE, NULL));
    return id;
}

static void close_both(SaLckResourceHandleT first, SaLckResourceHandleT second) {
    EXPECT(SA_AIS_OK, saLckResourceClose(first));
    EXPECT(SA_AIS_OK, saLckResourceClose(second));
}

static void test_arguments(void) {
    SaLckHandleT session;
    SaVersionT version = {'C', 1, 1};
    EXPECT(SA_AIS_ERR_VERSION, saLckInitialize(&session, NULL, &version));
    CHECK(version.releaseCode == 'B' && version.majorVersion == 3 && version.minorVersion == 1);
    SaLimitValueT limit;
    EXPECT(SA_AIS_OK, saLckLimitGet(here, SA_LCK_MAX_NUM_LOCKS_ID, &limit));
    EXPECT(1000, limit.uint64Value);

    EXPECT(SA_AIS_OK, saLckInitialize(&session, NULL, &(SaVersionT){'B', 1, 1}));
    EXPECT(SA_AIS_ERR_VERSION, saLckLimitGet(session, SA_LCK_MAX_NUM_LOCKS_ID, &limit));
    SaNameT name = name_of("arguments");
    SaLckResourceHandleT resource;
    SaLckLockIdT id;
    EXPECT(SA_AIS_ERR_NOT_EXIST, saLckResourceOpen(session, &name, 0, PATIENCE, &resource));
    EXPECT(SA_AIS_ERR_BAD_FLAGS, saLckResourceOpen(session, &name, 2, PATIENCE, &resource));
    EXPECT(SA_AIS_ERR_INIT, saLckResourceOpenAsync(session, 1, &name, 0));
    resource = open_resource(session, "arguments");
    EXPECT(-SA_AIS_ERR_INVALID_PARAM, lock(resource, 3, 0, NULL));
    EXPECT(-SA_AIS_ERR_BAD_FLAGS, lock(resource, PR, 4, NULL));
    EXPECT(SA_AIS_ERR_INIT, saLckResourceLockAsync(resource, 1, &id, PR, 0, 0));
    EXPECT(SA_AIS_OK, saLckFinalize(session));
    EXPECT(-SA_AIS_ERR_BAD_HANDLE, lock(resource, PR, 0, NULL));
}

static void test_handover(void) {
    SaNameT name = name_of("handover");
    EXPECT(SA_AIS_OK, saLckResourceOpenAsync(here, 1, &name, SA_LCK_RESOURCE_CREATE));
    await_callback(here);
    CHECK(seen.invocation == 1 && seen.error == SA_AIS_OK);
    SaLckResourceHandleT ours = seen.resource, theirs = open_resource(there, "handover");
    SaLckLockIdT held, id;
    SaLckLockStatusT status;
    SaUint64T first_token, second_token;
    EXPECT(SA_AIS_OK, saLckResourceLock(ours, &held, EX, 0, 0, 0, &status));
    EXPECT(SA_LCK_LOCK_GRANTED, status);
    EXPECT(SA_AIS_OK, saLckLockstepFencingTokenGet(held, &first_token));
    EXPECT(SA_LCK_LOCK_DUPLICATE_EX, lock(ours, EX, 0, NULL));
    EXPECT(SA_LCK_LOCK_NOT_QUEUED, lock(theirs, PR, SA_LCK_LOCK_NO_QUEUE, NULL));

    EXPECT(SA_AIS_ERR_TIMEOUT, saLckResourceLock(theirs, &id, PR, 0, 77, SA_TIME_ONE_MILLISECOND, &status));
    await_callback(here);
    CHECK(seen.signal == 77 && seen.blocking == held && seen.held == EX && seen.requested == PR);

    id = enqueue(theirs, 2);
    EXPECT(SA_AIS_ERR_NOT_EXIST, saLckLockstepFencingTokenGet(id, &second_token));
    EXPECT(SA_AIS_OK, saLckResourceUnlockAsync(3, held));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saLckResourceUnlock(held, PATIENCE));
    await_callback(here);
    CHECK(seen.invocation == 3 && seen.error == SA_AIS_OK);
    await_callback(there);
    CHECK(seen.invocation == 2 && seen.error == SA_AIS_OK && seen.status == SA_LCK_LOCK_GRANTED);
    EXPECT(SA_AIS_OK, saLckLockstepFencingTokenGet(id, &second_token));
    CHECK(second_token > first_token);
    close_both(ours, theirs);
    EXPECT(SA_AIS_ERR_NOT_EXIST, saLckResourceUnlock(id, PATIENCE));
}

static void test_overtaking_and_cancelling(void) {
    SaLckResourceHandleT ours = open_resource(here, "queue"), theirs = open_resource(there, "queue");
    EXPECT(SA_LCK_LOCK_GRANTED, lock(ours, PR, 0, NULL));
    SaLckLockIdT waiting = enqueue(theirs, 4);
    EXPECT(SA_LCK_LOCK_GRANTED, lock(ours, PR, 0, NULL));
    EXPECT(SA_AIS_OK, saLckResourceUnlock(waiting, PATIENCE));
    EXPECT(SA_AIS_ERR_NOT_EXIST, saLckResourceUnlock(waiting, PATIENCE));
    await_callback(there);
    CHECK(seen.invocation == 4 && seen.error == SA_AIS_ERR_NOT_EXIST);

    /* Closing a second handle leaves the first one's locks alone, and closing a handle cancels its callbacks. */
    EXPECT(SA_AIS_OK, saLckResourceClose(open_resource(here, "queue")));
    enqueue(theirs, 5);
    close_both(theirs, ours);
    seen.count = 0;
    EXPECT(SA_AIS_OK, saLckDispatch(here, SA_DISPATCH_ALL));
    EXPECT(SA_AIS_OK, saLckDispatch(there, SA_DISPATCH_ALL));
    EXPECT(0, seen.count);
}

static void test_deadlocks(void) {
    SaLckHandleT session = initialize(NULL);
    SaLckResourceHandleT our_a = open_resource(session, "a"), our_b = open_resource(session, "b");
    SaLckResourceHandleT their_a = open_resource(there, "a"), their_b = open_resource(there, "b");
    EXPECT(SA_LCK_LOCK_GRANTED, lock(our_a, PR, 0, NULL));
    EXPECT(SA_LCK_LOCK_DEADLOCK, lock(our_a, EX, 0, NULL));
    EXPECT(SA_LCK_LOCK_GRANTED, lock(their_b, EX, 0, NULL));
    enqueue(their_a, 6);
    EXPECT(SA_LCK_LOCK_DEADLOCK, lock(our_b, PR, 0, NULL));
    close_both(their_a, their_b);
    EXPECT(SA_AIS_OK, saLckFinalize(session));
}

/* When a process is killed, its ordinary lock is released and its orphan lock stays. */
static void test_killed_holder(void) {
    SaLckResourceHandleT plain = open_resource(there, "plain"), orphan = open_resource(there, "orphan");
    pid_t child = fork();
    if (child == 0) {
        SaLckHandleT session = initialize(NULL);
        EXPECT(SA_LCK_LOCK_GRANTED, lock(open_resource(session, "plain"), EX, 0, NULL));
        EXPECT(SA_LCK_LOCK_GRANTED, lock(open_resource(session, "orphan"), EX, SA_LCK_LOCK_ORPHAN, NULL));
        raise(SIGKILL);
    }
    CHECK(child > 0 && waitpid(child, NULL, 0) == child);
    EXPECT(SA_LCK_LOCK_GRANTED, lock(plain, EX, 0, NULL));
    EXPECT(SA_LCK_LOCK_ORPHANED, lock(orphan, EX, SA_LCK_LOCK_ORPHAN, NULL));
    enqueue(orphan, 7);
    EXPECT(SA_AIS_OK, saLckLockPurge(orphan));
    await_callback(there);
    CHECK(seen.invocation == 7 && seen.status == SA_LCK_LOCK_GRANTED);
    close_both(plain, orphan);
}

static void *contend(void *session) {
    static atomic_int holder_count;
    static _Atomic SaUint64T last_token;
    SaLckResourceHandleT resource = open_resource(*(SaLckHandleT *)session, "contended");
    for (int round = 0; round < 20; round++) {
        SaLckLockIdT id;
        SaUint64T token = 0;
        if (!EXPECT(SA_LCK_LOCK_GRANTED, lock(resource, EX, 0, &id))) break;
        EXPECT(1, ++holder_count);
        EXPECT(SA_AIS_OK, saLckLockstepFencingTokenGet(id, &token));
        CHECK(atomic_exchange(&last_token, token) < token);
        usleep(200);
        holder_count--;
        EXPECT(SA_AIS_OK, saLckResourceUnlock(id, PATIENCE));
    }
    EXPECT(SA_AIS_OK, saLckResourceClose(resource));
    return NULL;
}

static void test_contention(void) {
    pthread_t thread;
    if (!EXPECT(0, pthread_create(&thread, NULL, contend, &there))) return;
    contend(&here);
    pthread_join(thread, NULL);
}

int main(void) {
    here = initialize(&callbacks);
    /* Only `there` connects to the other node. */
    const char *peer_root = getenv("LOCKSTEP_PEER_ROOT");
    char *root = peer_root && getenv("LOCKSTEP_ROOT") ? strdup(getenv("LOCKSTEP_ROOT")) : NULL;
    if (root) setenv("LOCKSTEP_ROOT", peer_root, 1);
    there = initialize(&callbacks);
    if (root) setenv("LOCKSTEP_ROOT", root, 1);
    free(root);

    test_arguments();
    test_handover();
    test_overtaking_and_cancelling();
    test_deadlocks();
    test_killed_holder();
    test_contention();
    EXPECT(SA_AIS_OK, saLckFinalize(here));
    EXPECT(SA_AIS_OK, saLckFinalize(there));
    return check_summary();
}
