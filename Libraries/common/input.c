/* Waits for frames from the daemon, and delivers them to the waiting calls and the callback queue. */
#include "connection.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

/* Enough to empty the socket, but a flood of callbacks cannot keep a thread from returning. */
enum { READ_LIMIT = 32 };

struct ais_message *ais_message_create(enum ais_kind kind, uint16_t code, size_t size) {
    struct ais_message *message = malloc(sizeof *message + size);
    if (message) *message = (struct ais_message){.kind = kind, .code = code, .size = size};
    return message;
}

void ais_announce(struct ais_connection *connection) {
    AIS_UNCANCELLABLE;
    pthread_cond_broadcast(&connection->changed);
    if (connection->is_polling) eventfd_write(connection->wakeup, 1);
    bool is_readable = connection->first || connection->is_lost;
    if (connection->selection < 0 || is_readable == connection->is_selection_readable) return;
    connection->is_selection_readable = is_readable;
    if (is_readable) {
        eventfd_write(connection->selection, 1);
    } else {
        eventfd_read(connection->selection, &(eventfd_t){0});
    }
}

void ais_disconnect(struct ais_connection *connection) {
    if (!connection->is_lost && !connection->session->library->receive) shutdown(connection->source, SHUT_RDWR);
    connection->is_lost = true;
    while (connection->first) {
        struct ais_message *message = connection->first;
        connection->first = message->next;
        free(message);
    }
    connection->last = NULL;
    connection->queue_count = connection->queue_bytes = 0;
    pthread_cond_broadcast(&connection->may_send);
    ais_announce(connection);
}

/* Returns whether to read. If not, the backlog stays in the daemon, which limits it. */
static bool wants_input(const struct ais_connection *connection) {
    return !ais_queue_is_full(connection) || !TAILQ_EMPTY(&connection->calls);
}

static struct ais_request *find_request(struct ais_requests *requests, uint64_t id) {
    struct ais_request *request;
    TAILQ_FOREACH(request, requests, link) {
        if (request->id == id) break;
    }
    return request;
}

/* Returns true if the reply belongs in the callback queue. Otherwise it takes ownership of the reply. */
static bool match_reply(struct ais_connection *connection, uint64_t id, struct ais_message *reply) {
    AIS_LOCK(&connection->lock);
    struct ais_request *request = find_request(&connection->calls, id);
    if (request && !request->reply) {
        request->reply = reply;
        ais_announce(connection);
        return false;
    }
    request = find_request(&connection->async_calls, id);
    if (!request) { /* the call has timed out */
        free(reply);
        return false;
    }
    reply->operation = request->operation;
    memcpy(reply->context, request->context, sizeof reply->context);
    TAILQ_REMOVE(&connection->async_calls, request, link);
    connection->async_count--;
    free(request);
    return true;
}

/* Returns whether the queue is full although reading must continue, because a thread needs what comes later. */
static bool must_drop(struct ais_connection *connection, bool is_urgent) {
    AIS_LOCK(&connection->lock);
    return ais_queue_is_full(connection) && (is_urgent || !TAILQ_EMPTY(&connection->calls));
}

static void deliver(struct ais_connection *connection, struct ais_message *message, bool is_urgent) {
    if (message->kind == AIS_REPLY) {
        if (!match_reply(connection, le64toh(connection->header.id), message)) return;
    } else if (message->is_droppable) {
        bool was_dropping = connection->is_dropping;
        connection->is_dropping = must_drop(connection, is_urgent);
        if (connection->is_dropping && was_dropping) {
            free(message);
            return;
        }
        if (connection->is_dropping) *message = (struct ais_message){.kind = AIS_OVERFLOW};
    }
    ais_enqueue(connection, message);
}

/* Adds bytes to the frame that is being received, and delivers each complete frame. Returns false on failure. */
static bool parse(struct ais_connection *connection, const uint8_t *bytes, size_t count, bool is_urgent) {
    struct ais_header *header = &connection->header;
    for (;;) {
        struct ais_message *message = connection->incoming;
        uint8_t *target = message ? message->body : (uint8_t *)header;
        size_t missing = (message ? message->size : sizeof *header) - connection->received;
        size_t taken = count < missing ? count : missing;
        memcpy(target + connection->received, bytes, taken);
        connection->received += taken;
        if (taken < missing) return true;
        bytes += taken;
        count -= taken;
        connection->received = 0;
        connection->incoming = NULL;
        if (message) {
            deliver(connection, message, is_urgent);
            continue;
        }
        if (le32toh(header->size) > AIS_BODY_LIMIT || header->kind > AIS_OVERFLOW) return false;
        connection->incoming = ais_message_create(header->kind, le16toh(header->code), le32toh(header->size));
        if (!connection->incoming) return false;
        connection->incoming->is_droppable = header->flag;
    }
}

static bool may_read(struct ais_connection *connection, bool is_urgent) {
    AIS_LOCK(&connection->lock);
    return !connection->is_lost && (is_urgent || wants_input(connection));
}

void ais_receive(struct ais_connection *connection, bool is_urgent) {
    AIS_UNCANCELLABLE;
    AIS_LOCK(&connection->input_lock);
    struct ais_session *session = connection->session;
    for (int round = 0; round < READ_LIMIT && may_read(connection, is_urgent); round++) {
        if (session->library->receive) {
            session->library->receive(session, connection->source);
            return;
        }
        ssize_t count = recv(connection->source, connection->buffer, AIS_BUFFER_SIZE, MSG_DONTWAIT);
        if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
        if (count <= 0 || !parse(connection, connection->buffer, (size_t)count, is_urgent)) {
            AIS_LOCK(&connection->lock);
            ais_disconnect(connection);
        }
        if (count < AIS_BUFFER_SIZE) return;
    }
}

void ais_poll(struct pollfd *descriptors, nfds_t count, SaTimeT deadline) {
    SaTimeT remaining = deadline - ais_clock(CLOCK_MONOTONIC);
    struct timespec timeout = ais_timespec(remaining > 0 ? remaining : 0);
    /* After an error, such as EINTR, no event is set and the caller tries again. */
    ppoll(descriptors, count, deadline == SA_TIME_END ? NULL : &timeout, NULL);
}

bool ais_wait_on(struct ais_connection *connection, pthread_cond_t *condition, SaTimeT deadline) {
    if (deadline == SA_TIME_END) return pthread_cond_wait(condition, &connection->lock) == 0;
    struct timespec time = ais_timespec(deadline);
    return pthread_cond_timedwait(condition, &connection->lock, &time) == 0;
}

/* Takes the lock again, and lets another waiting thread poll. */
static void stop_polling(struct ais_connection **polled) {
    pthread_mutex_lock(&(*polled)->lock);
    (*polled)->is_polling = false;
    pthread_cond_broadcast(&(*polled)->changed);
}

static bool poll_source(struct ais_connection *connection, SaTimeT deadline) {
    struct pollfd descriptors[] = {{connection->source, POLLIN, 0}, {connection->wakeup, POLLIN, 0}};
    struct ais_connection *polled __attribute__((cleanup(stop_polling))) = connection;
    polled->is_polling = true;
    pthread_mutex_unlock(&polled->lock);
    ais_poll(descriptors, 2, deadline);
    if (descriptors[1].revents) eventfd_read(polled->wakeup, &(eventfd_t){0});
    return descriptors[0].revents != 0;
}

bool ais_wait(struct ais_connection *connection, SaTimeT deadline) {
    if (deadline != SA_TIME_END && ais_clock(CLOCK_MONOTONIC) >= deadline) return false;
    if (connection->is_polling || !wants_input(connection)) {
        ais_wait_on(connection, &connection->changed, deadline);
    } else if (poll_source(connection, deadline)) {
        pthread_mutex_unlock(&connection->lock);
        ais_receive(connection, false);
        pthread_mutex_lock(&connection->lock);
    }
    return true;
}
