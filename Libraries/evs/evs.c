/* EVS handles: their groups and their callback queues. */
#include "channel.h"

#include "client.h"
#include "locking.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

/* EVS cannot skip a message, so a handle with a larger backlog fails instead. The unit is bytes. */
enum { BACKLOG_LIMIT = 64 << 20 };

/* A callback that waits to be dispatched. */
struct event {
    STAILQ_ENTRY(event) link;
    bool is_membership; /* whether `bytes` holds a struct evs_membership instead of a message */
    unsigned sender;
    size_t size;
    _Alignas(max_align_t) char bytes[];
};

struct client {
    struct ais_object object;
    struct evs_listener listener;
    evs_callbacks_t callbacks;
    int ready; /* an eventfd that is readable while there is an event or `status` is not CS_OK */
    /* `evs_lock` protects the rest. */
    cs_error_t status; /* CS_ERR_BAD_HANDLE after evs_finalize, or the reason why no more events will come */
    void *context;
    struct evs_group *groups;
    size_t group_count;
    STAILQ_HEAD(, event) events;
    size_t backlog;
};

static void destroy(struct ais_object *object) {
    struct client *client = (struct client *)object;
    evs_channel_detach(&client->listener);
    for (struct event *event; (event = STAILQ_FIRST(&client->events)); free(event)) {
        STAILQ_REMOVE_HEAD(&client->events, link);
    }
    if (client->ready >= 0) close(client->ready);
    free(client->groups);
}

static const struct ais_class client_class = {sizeof(struct client), destroy};

/* The queue. These functions require `evs_lock`. */

static struct client *client_of(struct evs_listener *listener) {
    return (struct client *)((char *)listener - offsetof(struct client, listener));
}

static void stop(struct client *client, cs_error_t reason) {
    if (client->status == CS_OK || reason == CS_ERR_BAD_HANDLE) client->status = reason;
    eventfd_write(client->ready, 1);
}

static void enqueue(struct client *client, bool is_membership, unsigned sender, const void *bytes, size_t size) {
    if (client->status != CS_OK) return;
    struct event *event = client->backlog < BACKLOG_LIMIT ? malloc(sizeof *event + size) : NULL;
    if (!event) {
        stop(client, CS_ERR_NO_MEMORY);
        return;
    }
    *event = (struct event){.is_membership = is_membership, .sender = sender, .size = size};
    memcpy(event->bytes, bytes, size);
    if (STAILQ_EMPTY(&client->events)) eventfd_write(client->ready, 1);
    STAILQ_INSERT_TAIL(&client->events, event, link);
    client->backlog += sizeof *event + size;
}

/* Returns the index of a joined group, or `group_count` if it has not been joined. */
static size_t find_group(const struct client *client, const struct evs_group *group) {
    size_t index = 0;
    while (index < client->group_count && memcmp(&client->groups[index], group, sizeof *group)) index++;
    return index;
}

static void message_received(struct evs_listener *listener, const struct evs_message *message) {
    struct client *client = client_of(listener);
    for (size_t index = 0; client->callbacks.evs_deliver_fn && index < message->group_count; index++) {
        if (find_group(client, &message->groups[index]) == client->group_count) continue;
        enqueue(client, false, message->sender, message->payload, message->size);
        return;
    }
}

static void membership_changed(struct evs_listener *listener, const struct evs_membership *membership) {
    struct client *client = client_of(listener);
    if (client->callbacks.evs_confchg_fn) enqueue(client, true, 0, membership, sizeof *membership);
}

static void connection_lost(struct evs_listener *listener) { stop(client_of(listener), CS_ERR_LIBRARY); }

/* Dispatching. */

/* Takes the next event. Returns CS_ERR_TRY_AGAIN if there is none yet. A failure is reported after the last event. */
static cs_error_t take_event(struct client *client, struct event **event) {
    AIS_UNCANCELLABLE;
    AIS_LOCK(&evs_lock);
    if (client->status == CS_ERR_BAD_HANDLE) return client->status;
    *event = STAILQ_FIRST(&client->events);
    if (!*event) return client->status == CS_OK ? CS_ERR_TRY_AGAIN : client->status;
    STAILQ_REMOVE_HEAD(&client->events, link);
    client->backlog -= sizeof **event + (*event)->size;
    if (STAILQ_EMPTY(&client->events) && client->status == CS_OK) eventfd_read(client->ready, &(eventfd_t){0});
    return CS_OK;
}

static void invoke(const struct client *client, const struct event *event) {
    if (!event->is_membership) {
        client->callbacks.evs_deliver_fn(client->object.handle, event->sender, event->bytes, event->size);
        return;
    }
    const struct evs_membership *change = (const void *)event->bytes;
    client->callbacks.evs_confchg_fn(client->object.handle, change->members.ids, change->members.count,
                                     change->left.ids, change->left.count, change->joined.ids, change->joined.count,
                                     &change->ring);
}

static void free_event(struct event **event) { free(*event); }

AIS_EXPORT cs_error_t evs_dispatch(evs_handle_t handle, cs_dispatch_flags_t mode) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    if (mode < CS_DISPATCH_ONE || mode > CS_DISPATCH_ONE_NONBLOCKING) return CS_ERR_INVALID_PARAM;
    for (;;) {
        __attribute__((cleanup(free_event))) struct event *event = NULL;
        cs_error_t error = take_event(client, &event);
        if (error == CS_OK) {
            invoke(client, event);
            if (mode == CS_DISPATCH_ONE || mode == CS_DISPATCH_ONE_NONBLOCKING) return CS_OK;
        } else if (error == CS_ERR_BAD_HANDLE || (error == CS_ERR_TRY_AGAIN && mode == CS_DISPATCH_ALL)) {
            return CS_OK;
        } else if (error != CS_ERR_TRY_AGAIN || mode == CS_DISPATCH_ONE_NONBLOCKING) {
            return error;
        } else {
            poll(&(struct pollfd){client->ready, POLLIN, 0}, 1, -1);
        }
    }
}

/* Handles. */

AIS_EXPORT cs_error_t evs_initialize(evs_handle_t *handle, evs_callbacks_t *callbacks) {
    if (!handle) return CS_ERR_INVALID_PARAM;
    AIS_SCOPED struct client *client = ais_object_create(&client_class, NULL);
    if (!client) return CS_ERR_NO_MEMORY;
    client->listener = (struct evs_listener){.message_received = message_received,
                                             .membership_changed = membership_changed,
                                             .connection_lost = connection_lost};
    if (callbacks) client->callbacks = *callbacks;
    client->status = CS_OK;
    STAILQ_INIT(&client->events);
    client->ready = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    cs_error_t error = client->ready < 0 ? CS_ERR_NO_RESOURCES : evs_channel_attach(&client->listener);
    if (error == CS_OK) {
        *handle = client->object.handle;
    } else {
        ais_object_remove(client);
    }
    return error;
}

AIS_EXPORT cs_error_t evs_finalize(evs_handle_t handle) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client || !ais_object_remove(client)) return CS_ERR_BAD_HANDLE;
    AIS_LOCK(&evs_lock);
    stop(client, CS_ERR_BAD_HANDLE);
    return CS_OK;
}

AIS_EXPORT cs_error_t evs_fd_get(evs_handle_t handle, int *fd) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    if (!fd) return CS_ERR_INVALID_PARAM;
    *fd = client->ready;
    return CS_OK;
}

AIS_EXPORT cs_error_t evs_context_get(evs_handle_t handle, void **context) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    if (!context) return CS_ERR_INVALID_PARAM;
    AIS_LOCK(&evs_lock);
    *context = client->context;
    return CS_OK;
}

AIS_EXPORT cs_error_t evs_context_set(evs_handle_t handle, void *context) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    AIS_LOCK(&evs_lock);
    client->context = context;
    return CS_OK;
}

/* Groups and messages. */

static cs_error_t status_of(const struct client *client) {
    AIS_LOCK(&evs_lock);
    return client ? client->status : CS_ERR_BAD_HANDLE;
}

AIS_EXPORT cs_error_t evs_join(evs_handle_t handle, const struct evs_group *groups, size_t count) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    cs_error_t error = status_of(client);
    if (error != CS_OK || !count) return error;
    if (!groups) return CS_ERR_INVALID_PARAM;
    AIS_LOCK(&evs_lock);
    if (count > EVS_GROUP_LIMIT - client->group_count) return CS_ERR_TOO_MANY_GROUPS;
    struct evs_group *all = reallocarray(client->groups, client->group_count + count, sizeof *all);
    if (!all) return CS_ERR_NO_MEMORY;
    memcpy(all + client->group_count, groups, count * sizeof *all);
    client->groups = all;
    client->group_count += count;
    return CS_OK;
}

AIS_EXPORT cs_error_t evs_leave(evs_handle_t handle, const struct evs_group *groups, size_t count) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    cs_error_t error = status_of(client);
    if (error != CS_OK) return error;
    if (count && !groups) return CS_ERR_INVALID_PARAM;
    AIS_LOCK(&evs_lock);
    for (size_t index = 0; index < count; index++) {
        size_t found = find_group(client, &groups[index]);
        if (found == client->group_count) return CS_ERR_NOT_EXIST;
        client->groups[found] = client->groups[--client->group_count];
    }
    return CS_OK;
}

AIS_EXPORT cs_error_t evs_mcast_groups(evs_handle_t handle, evs_guarantee_t guarantee, const struct evs_group *groups,
                                       size_t count, const struct iovec *parts, unsigned int part_count) {
    (void)guarantee;
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    cs_error_t error = status_of(client);
    return error == CS_OK ? evs_channel_send(client->listener.channel, groups, count, parts, part_count) : error;
}

AIS_EXPORT cs_error_t evs_mcast_joined(evs_handle_t handle, evs_guarantee_t guarantee, const struct iovec *parts,
                                       unsigned int part_count) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    if (!client) return CS_ERR_BAD_HANDLE;
    pthread_mutex_lock(&evs_lock);
    size_t count = client->group_count;
    struct evs_group groups[count + 1];
    if (count) memcpy(groups, client->groups, count * sizeof *groups);
    pthread_mutex_unlock(&evs_lock);
    return evs_mcast_groups(handle, guarantee, groups, count, parts, part_count);
}

AIS_EXPORT cs_error_t evs_membership_get(evs_handle_t handle, unsigned int *local_nodeid, unsigned int *member_list,
                                         size_t *count) {
    AIS_SCOPED struct client *client = ais_object_get(&client_class, handle);
    cs_error_t error = status_of(client);
    if (error != CS_OK) return error;
    if (!count) return CS_ERR_INVALID_PARAM;
    struct evs_nodes members;
    unsigned local_node = evs_channel_members(client->listener.channel, &members);
    if (local_nodeid) *local_nodeid = local_node;
    if (*count > members.count) *count = members.count;
    if (member_list) memcpy(member_list, members.ids, *count * sizeof *member_list);
    return CS_OK;
}
