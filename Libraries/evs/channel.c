/* Carries EVS messages over a process group. */
#include "channel.h"

#include "client.h"
#include "locking.h"

#include <corosync/cpg.h>
#include <endian.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <unistd.h>

#define GROUP_NAME "lockstep-evs"
#define JOIN_TIMEOUT (30 * SA_TIME_ONE_SECOND)

/* libcpg has room for 64 parts, and needs one itself. Two more hold our header and the groups. */
enum { PART_LIMIT = 61 };

/* A message consists of this header, the groups and the payload. */
typedef uint64_t little_endian_group_count;

struct evs_channel {
    cpg_handle_t cpg;
    int descriptor, stop; /* libcpg's, and an eventfd that stops the reader */
    pthread_t reader;
    unsigned local_node;
    uint32_t size_limit;
    pthread_mutex_t send_lock; /* libqb allows only one writer at a time */
    /* `evs_lock` protects the rest. */
    bool is_joined, is_lost;
    struct evs_membership membership;
    LIST_HEAD(, evs_listener) listeners;
};

pthread_mutex_t evs_lock = PTHREAD_MUTEX_INITIALIZER;
/* Serializes connecting and disconnecting, and protects `current`. It is taken before `evs_lock`. */
static pthread_mutex_t setup_lock = PTHREAD_MUTEX_INITIALIZER;
/* The channel for new listeners. A channel that was lost lives on until its own listeners have detached. */
static struct evs_channel *current;

/* A forked child has no reader thread, and all its handles are invalid. */
static void forget_parent(void) {
    pthread_mutex_init(&evs_lock, NULL);
    pthread_mutex_init(&setup_lock, NULL);
    current = NULL;
}

__attribute__((constructor)) static void watch_forks(void) { pthread_atfork(NULL, NULL, forget_parent); }

/* Receiving. */

static struct evs_channel *channel_of(cpg_handle_t cpg) {
    void *channel = NULL;
    cpg_context_get(cpg, &channel);
    return channel;
}

static void message_received(cpg_handle_t cpg, const struct cpg_name *group, uint32_t node, uint32_t process,
                             void *bytes, size_t size) {
    (void)group, (void)process;
    /* A message in any other format comes from a program that joined the group directly, and is not for EVS. */
    little_endian_group_count header;
    if (size < sizeof header) return;
    memcpy(&header, bytes, sizeof header);
    size -= sizeof header;
    if (le64toh(header) > EVS_GROUP_LIMIT || le64toh(header) * sizeof(struct evs_group) > size) return;

    struct evs_message message = {.sender = node, .group_count = (size_t)le64toh(header)};
    message.groups = (const struct evs_group *)((const char *)bytes + sizeof header);
    message.payload = message.groups + message.group_count;
    message.size = size - message.group_count * sizeof(struct evs_group);
    struct evs_channel *channel = channel_of(cpg);
    struct evs_listener *listener;
    AIS_LOCK(&evs_lock);
    LIST_FOREACH(listener, &channel->listeners, link) listener->message_received(listener, &message);
}

/* A process gets this callback for the first time when it has joined. */
static void group_changed(cpg_handle_t cpg, const struct cpg_name *group, const struct cpg_address *members,
                          size_t member_count, const struct cpg_address *left, size_t left_count,
                          const struct cpg_address *joined, size_t joined_count) {
    (void)group, (void)members, (void)member_count, (void)left, (void)left_count, (void)joined, (void)joined_count;
    struct evs_channel *channel = channel_of(cpg);
    AIS_LOCK(&evs_lock);
    channel->is_joined = true;
}

static void subtract(const struct evs_nodes *nodes, const struct evs_nodes *excluded, struct evs_nodes *result) {
    result->count = 0;
    for (size_t index = 0; index < nodes->count; index++) {
        size_t other = 0;
        while (other < excluded->count && excluded->ids[other] != nodes->ids[index]) other++;
        if (other == excluded->count) result->ids[result->count++] = nodes->ids[index];
    }
}

static void ring_changed(cpg_handle_t cpg, struct cpg_ring_id ring, uint32_t count, const uint32_t *ids) {
    struct evs_nodes members = {.count = count < EVS_NODE_LIMIT ? count : EVS_NODE_LIMIT};
    memcpy(members.ids, ids, members.count * sizeof *ids);
    struct evs_channel *channel = channel_of(cpg);
    struct evs_membership *membership = &channel->membership;
    AIS_LOCK(&evs_lock);
    /* A ring that forms while the process is joining is reported twice. */
    if (membership->ring.nodeid == ring.nodeid && membership->ring.seq == ring.seq) return;

    subtract(&membership->members, &members, &membership->left);
    subtract(&members, &membership->members, &membership->joined);
    membership->members = members;
    membership->ring = (struct evs_ring_id){ring.nodeid, ring.seq};
    struct evs_listener *listener;
    LIST_FOREACH(listener, &channel->listeners, link) listener->membership_changed(listener, membership);
}

/* Waits for at most one event and handles it. Returns false if the connection is lost or the reader must stop. */
static bool receive(struct evs_channel *channel, int milliseconds) {
    struct pollfd descriptors[] = {{channel->descriptor, POLLIN, 0}, {channel->stop, POLLIN, 0}};
    if (poll(descriptors, 2, milliseconds) <= 0) return true;
    if (descriptors[1].revents) return false;
    cs_error_t error = cpg_dispatch(channel->cpg, CS_DISPATCH_ONE_NONBLOCKING);
    return error == CS_OK || (error == CS_ERR_TRY_AGAIN && descriptors[0].revents == POLLIN);
}

static void *read_events(void *argument) {
    struct evs_channel *channel = argument;
    while (receive(channel, -1)) continue;
    AIS_LOCK(&evs_lock);
    channel->is_lost = true;
    struct evs_listener *listener;
    LIST_FOREACH(listener, &channel->listeners, link) listener->connection_lost(listener);
    return NULL;
}

/* Connecting. */

/* Joins the group, and waits until the membership is known. */
static cs_error_t join(struct evs_channel *channel) {
    static const struct cpg_name name = {sizeof GROUP_NAME - 1, GROUP_NAME};
    SaTimeT deadline = ais_deadline(JOIN_TIMEOUT);
    cs_error_t error;
    /* The daemon refuses while it is forming a ring, or still removing this process's previous connection. */
    while ((error = cpg_join(channel->cpg, &name)) == CS_ERR_TRY_AGAIN && ais_clock(CLOCK_MONOTONIC) < deadline) {
        usleep(10000);
    }
    while (error == CS_OK && !(channel->is_joined && channel->membership.members.count)) {
        if (!receive(channel, 100)) return CS_ERR_LIBRARY;
        if (ais_clock(CLOCK_MONOTONIC) >= deadline) return CS_ERR_TRY_AGAIN;
    }
    return error;
}

/* The thread blocks all signals, so that they still go to the application's threads. */
static cs_error_t start_reader(struct evs_channel *channel) {
    sigset_t all, previous;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &previous);
    int failure = pthread_create(&channel->reader, NULL, read_events, channel);
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    return failure ? CS_ERR_NO_RESOURCES : CS_OK;
}

static void free_channel(struct evs_channel *channel) {
    if (channel->stop >= 0) close(channel->stop);
    pthread_mutex_destroy(&channel->send_lock);
    free(channel);
}

static cs_error_t connect_channel(struct evs_channel **result) {
    struct evs_channel *channel = calloc(1, sizeof *channel);
    if (!channel) return CS_ERR_NO_MEMORY;
    pthread_mutex_init(&channel->send_lock, NULL);
    channel->stop = eventfd(0, EFD_CLOEXEC);
    cpg_model_v1_data_t model = {CPG_MODEL_V1, message_received, group_changed, ring_changed,
                                 CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
    cs_error_t error = CS_ERR_NO_RESOURCES;
    if (channel->stop >= 0) error = cpg_model_initialize(&channel->cpg, CPG_MODEL_V1, (void *)&model, channel);
    if (error != CS_OK) {
        free_channel(channel);
        return error;
    }
    error = cpg_fd_get(channel->cpg, &channel->descriptor);
    if (error == CS_OK) error = cpg_max_atomic_msgsize_get(channel->cpg, &channel->size_limit);
    if (error == CS_OK) error = join(channel);
    if (error == CS_OK) error = cpg_local_get(channel->cpg, &channel->local_node);
    if (error == CS_OK) error = start_reader(channel);
    if (error == CS_OK) {
        *result = channel;
    } else {
        cpg_finalize(channel->cpg);
        free_channel(channel);
    }
    return error;
}

static void add_listener(struct evs_channel *channel, struct evs_listener *listener) {
    listener->channel = channel;
    LIST_INSERT_HEAD(&channel->listeners, listener, link);
    struct evs_membership first = channel->membership;
    first.left.count = 0;
    first.joined = first.members;
    listener->membership_changed(listener, &first);
    if (channel->is_lost) listener->connection_lost(listener);
}

static bool is_usable(const struct evs_channel *channel) {
    AIS_LOCK(&evs_lock);
    return channel && !channel->is_lost;
}

cs_error_t evs_channel_attach(struct evs_listener *listener) {
    AIS_UNCANCELLABLE;
    AIS_LOCK(&setup_lock);
    cs_error_t error = is_usable(current) ? CS_OK : connect_channel(&current);
    if (error == CS_OK) {
        AIS_LOCK(&evs_lock);
        add_listener(current, listener);
    }
    return error;
}

void evs_channel_detach(struct evs_listener *listener) {
    struct evs_channel *channel = listener->channel;
    if (!channel) return;
    AIS_LOCK(&setup_lock);
    {
        AIS_LOCK(&evs_lock);
        LIST_REMOVE(listener, link);
        if (!LIST_EMPTY(&channel->listeners)) return;
    }
    if (current == channel) current = NULL;
    eventfd_write(channel->stop, 1);
    pthread_join(channel->reader, NULL);
    cpg_finalize(channel->cpg);
    free_channel(channel);
}

/* Requests. */

cs_error_t evs_channel_send(struct evs_channel *channel, const struct evs_group *groups, size_t group_count,
                            const struct iovec *parts, unsigned part_count) {
    if (group_count > EVS_GROUP_LIMIT) return CS_ERR_TOO_MANY_GROUPS;
    if (part_count > PART_LIMIT || (part_count && !parts) || (group_count && !groups)) return CS_ERR_INVALID_PARAM;
    little_endian_group_count header = htole64(group_count);
    struct iovec all[2 + PART_LIMIT] = {{&header, sizeof header}, {(void *)groups, group_count * sizeof *groups}};
    size_t size = all[0].iov_len + all[1].iov_len;
    for (unsigned index = 0; index < part_count; index++) {
        if (parts[index].iov_len > channel->size_limit - size) return CS_ERR_TOO_BIG;
        size += parts[index].iov_len;
        all[2 + index] = parts[index];
    }
    AIS_UNCANCELLABLE;
    AIS_LOCK(&channel->send_lock);
    return cpg_mcast_joined(channel->cpg, CPG_TYPE_AGREED, all, 2 + part_count);
}

unsigned evs_channel_members(const struct evs_channel *channel, struct evs_nodes *members) {
    AIS_LOCK(&evs_lock);
    *members = channel->membership.members;
    return channel->local_node;
}
