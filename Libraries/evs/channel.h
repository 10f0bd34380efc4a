/*
 * The process's connection to the daemon, which all its EVS handles share.
 *
 * All EVS messages travel through one process group, because an EVS message can address several groups and all of them
 * have one order. A process can join that group only once, so a thread reads it and passes each event to all listeners.
 */
#ifndef LOCKSTEP_EVS_CHANNEL_H
#define LOCKSTEP_EVS_CHANNEL_H

#include <corosync/evs.h>
#include <pthread.h>
#include <stdbool.h>
#include <sys/queue.h>

enum { EVS_NODE_LIMIT = 384, EVS_GROUP_LIMIT = 1024 };

struct evs_nodes {
    size_t count;
    unsigned ids[EVS_NODE_LIMIT];
};

struct evs_membership {
    struct evs_ring_id ring;
    struct evs_nodes members, left, joined;
};

struct evs_message {
    unsigned sender;
    const struct evs_group *groups;
    size_t group_count;
    const void *payload;
    size_t size;
};

/* Receives the events of a channel. The functions are called with `evs_lock` held. */
struct evs_listener {
    void (*message_received)(struct evs_listener *listener, const struct evs_message *message);
    void (*membership_changed)(struct evs_listener *listener, const struct evs_membership *membership);
    void (*connection_lost)(struct evs_listener *listener);
    /* The other members belong to channel.c. */
    struct evs_channel *channel;
    LIST_ENTRY(evs_listener) link;
};

/* Protects the state of the channels and of their listeners. It is never held while waiting. */
extern pthread_mutex_t evs_lock;

/* These functions must be called without `evs_lock`. */

/* Adds a listener and reports the current membership to it. Connects to the daemon if necessary. */
cs_error_t evs_channel_attach(struct evs_listener *listener);
/* Removes a listener if it is attached. Disconnects if it was the last one. */
void evs_channel_detach(struct evs_listener *listener);
cs_error_t evs_channel_send(struct evs_channel *channel, const struct evs_group *groups, size_t group_count,
                            const struct iovec *parts, unsigned part_count);
/* Stores the current members, and returns the local node's ID. */
unsigned evs_channel_members(const struct evs_channel *channel, struct evs_nodes *members);

#endif
