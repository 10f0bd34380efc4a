/*
 * The state of a session's connection. Only the files in this directory use it.
 *
 * No thread owns the socket. Of the threads that are waiting for something, one polls it and delivers what arrives, and
 * the others wait on a condition variable. So a single-threaded call reads its own reply.
 */
#ifndef LOCKSTEP_AIS_CONNECTION_H
#define LOCKSTEP_AIS_CONNECTION_H

#include "client.h"
#include "locking.h"

#include <poll.h>
#include <sys/queue.h>

/* The operations of AIS_SESSION. */
enum { AIS_HELLO = 1, AIS_FINALIZE };

/* The start of a frame in either direction. */
struct __attribute__((packed)) ais_header {
    uint32_t size;
    uint64_t id;
    uint8_t kind;  /* the service in a request */
    uint8_t flag;  /* whether a request waits for the service, or whether a callback is droppable */
    uint16_t code; /* the operation in a request */
};

/* A request that has not been answered yet. */
struct ais_request {
    TAILQ_ENTRY(ais_request) link;
    uint64_t id;
    uint16_t operation;
    uint64_t context[2];
    struct ais_message *reply;
};

TAILQ_HEAD(ais_requests, ais_request);

struct ais_connection {
    struct ais_session *session;
    LIST_ENTRY(ais_connection) link;
    int source;    /* the socket, or the descriptor of a local session */
    int wakeup;    /* an eventfd that interrupts the polling thread */
    int selection; /* the selection object, an eventfd; -1 until the application asks for it */

    /* `input_lock` keeps messages in order, and protects this group. It is taken before `lock`. */
    pthread_mutex_t input_lock;
    struct ais_header header;
    size_t received;              /* the bytes of the header, or of the body of `incoming` */
    struct ais_message *incoming; /* NULL until the header is complete */
    bool is_dropping;             /* whether the last droppable callback was dropped */
    uint8_t *buffer;

    /* `lock` protects the rest. It is never held during `admit` or `dispatch`. */
    pthread_mutex_t lock;
    pthread_cond_t changed, may_send;
    bool is_polling, is_sending, is_finalized, is_lost, is_selection_readable, has_reader;
    pthread_t reader;
    uint64_t last_id;
    struct ais_requests calls, async_calls;
    size_t async_count;
    struct ais_message *first, *last; /* the callback queue, ordered by rank */
    size_t queue_count, queue_bytes;
};

enum { AIS_BUFFER_SIZE = 64 << 10 };

/* These functions require `lock`. */

/* Makes all waiting threads and the selection object reflect a change. */
void ais_announce(struct ais_connection *connection);
/* Closes the connection for good. Queued callbacks are discarded, since the daemon has released what they refer to. */
void ais_disconnect(struct ais_connection *connection);
/* Waits for a change or for input, and may return early. Returns false if the deadline had already passed. */
bool ais_wait(struct ais_connection *connection, SaTimeT deadline);
/* Waits on a condition variable. Returns false if the deadline has passed. */
bool ais_wait_on(struct ais_connection *connection, pthread_cond_t *condition, SaTimeT deadline);
/* Returns whether the application is so far behind with its callbacks that no more should be read. */
bool ais_queue_is_full(const struct ais_connection *connection);

/* These functions must be called without `lock`. */

/* Delivers the input that is available. With `is_urgent`, it does so even if the callback queue is full. */
void ais_receive(struct ais_connection *connection, bool is_urgent);
/* Passes a message through `admit` and queues it. Takes ownership of the message. */
void ais_enqueue(struct ais_connection *connection, struct ais_message *message);
/* Calls ppoll with a deadline on the monotonic clock. */
void ais_poll(struct pollfd *descriptors, nfds_t count, SaTimeT deadline);
/* Allocates a message with an uninitialized body. Returns NULL if out of memory. */
struct ais_message *ais_message_create(enum ais_kind kind, uint16_t code, size_t size);
/* Like ais_call, for an operation of AIS_SESSION. */
SaAisErrorT ais_call_session(struct ais_session *session, uint16_t operation, struct ais_writer *body, SaTimeT timeout,
                             struct ais_message **reply);

#endif
