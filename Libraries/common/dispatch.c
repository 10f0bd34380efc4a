/* The callback queue, the selection object, and dispatching. */
#include "connection.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

enum { QUEUE_COUNT_LIMIT = 4096, QUEUE_BYTE_LIMIT = 16 << 20 };

bool ais_queue_is_full(const struct ais_connection *connection) {
    return connection->queue_count >= QUEUE_COUNT_LIMIT || connection->queue_bytes >= QUEUE_BYTE_LIMIT;
}

void ais_enqueue(struct ais_connection *connection, struct ais_message *message) {
    const struct ais_library *library = connection->session->library;
    bool is_admitted = !library->admit || library->admit(connection->session, message);
    AIS_LOCK(&connection->lock);
    if (!is_admitted || connection->is_lost || connection->is_finalized) {
        free(message);
        return;
    }
    struct ais_message **link = &connection->first;
    if (connection->last && connection->last->rank <= message->rank) link = &connection->last->next;
    while (*link && (*link)->rank <= message->rank) link = &(*link)->next;
    message->position = 0;
    message->next = *link;
    *link = message;
    if (!message->next) connection->last = message;
    connection->queue_count++;
    connection->queue_bytes += message->size;
    ais_announce(connection);
}

/* Removes the message after `previous`, or the first message if that is NULL. */
static struct ais_message *dequeue(struct ais_connection *connection, struct ais_message *previous) {
    struct ais_message **link = previous ? &previous->next : &connection->first;
    struct ais_message *message = *link;
    bool was_full = ais_queue_is_full(connection);
    *link = message->next;
    message->next = NULL;
    if (connection->last == message) connection->last = previous;
    connection->queue_count--;
    connection->queue_bytes -= message->size;
    if (was_full || !connection->first) ais_announce(connection);
    return message;
}

SaAisErrorT ais_queue_callback(struct ais_session *session, uint16_t code, struct ais_writer *body) {
    struct ais_writer content = {0};
    if (body) {
        content = *body;
        *body = (struct ais_writer){0};
    }
    AIS_FREED uint8_t *bytes = content.bytes;
    if (content.error) return content.error;
    struct ais_message *message = ais_message_create(AIS_CALLBACK, code, content.size);
    if (!message) return SA_AIS_ERR_NO_MEMORY;
    if (bytes) memcpy(message->body, bytes, content.size);
    ais_enqueue(session->connection, message);
    AIS_LOCK(&session->connection->lock);
    return session->connection->is_lost ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_OK;
}

void ais_discard_callbacks(struct ais_session *session, bool (*matches)(struct ais_message *, void *), void *argument) {
    struct ais_connection *connection = session->connection;
    AIS_LOCK(&connection->lock);
    struct ais_message *previous = NULL, *message;
    while ((message = previous ? previous->next : connection->first)) {
        if (matches(message, argument)) {
            free(dequeue(connection, previous));
        } else {
            message->position = 0;
            message->is_truncated = false;
            previous = message;
        }
    }
}

/* Keeps the selection object up to date while the application is not in a call. ais_finalize joins this thread. */
static void *read_in_background(void *argument) {
    struct ais_connection *connection = argument;
    AIS_LOCK(&connection->lock);
    while (!connection->is_lost) ais_wait(connection, SA_TIME_END);
    return NULL;
}

/* The thread blocks all signals, so that they still go to the application's threads. */
static bool start_reader(struct ais_connection *connection) {
    sigset_t all, previous;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &previous);
    connection->has_reader = pthread_create(&connection->reader, NULL, read_in_background, connection) == 0;
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    return connection->has_reader;
}

SaAisErrorT ais_selection_object(const struct ais_library *library, uint64_t handle, SaSelectionObjectT *object) {
    if (!object) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct ais_session *session = ais_object_get(&library->class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_connection *connection = session->connection;
    ais_receive(connection, false);
    AIS_LOCK(&connection->lock);
    if (connection->is_lost || connection->is_finalized) return SA_AIS_ERR_BAD_HANDLE;
    if (connection->selection < 0) connection->selection = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (connection->selection < 0) return SA_AIS_ERR_NO_RESOURCES;
    if (!connection->has_reader && !start_reader(connection)) return SA_AIS_ERR_NO_RESOURCES;
    ais_announce(connection);
    *object = (SaSelectionObjectT)connection->selection;
    return SA_AIS_OK;
}

/* Takes the next message from the queue. If there is none, it returns NULL and sets the result of the dispatch call. */
static struct ais_message *next_message(struct ais_connection *connection, bool waits, SaAisErrorT *result) {
    AIS_LOCK(&connection->lock);
    while (!connection->is_finalized) {
        if (connection->first) return dequeue(connection, NULL);
        if (connection->is_lost) *result = SA_AIS_ERR_BAD_HANDLE;
        if (connection->is_lost || !waits) break;
        ais_wait(connection, SA_TIME_END);
    }
    return NULL;
}

static size_t queue_count(struct ais_connection *connection) {
    AIS_LOCK(&connection->lock);
    return connection->queue_count;
}

SaAisErrorT ais_dispatch(const struct ais_library *library, uint64_t handle, SaDispatchFlagsT flags) {
    if (flags < SA_DISPATCH_ONE || flags > SA_DISPATCH_BLOCKING) return SA_AIS_ERR_INVALID_PARAM;
    AIS_SCOPED struct ais_session *session = ais_object_get(&library->class, handle);
    if (!session) return SA_AIS_ERR_BAD_HANDLE;
    ais_receive(session->connection, false);
    /* SA_DISPATCH_ALL handles only what is pending now, so that it returns even if callbacks keep arriving. */
    size_t pending = queue_count(session->connection);
    SaAisErrorT result = SA_AIS_OK;
    for (size_t count = 1;; count++) {
        AIS_FREED struct ais_message *message = next_message(session->connection, flags == SA_DISPATCH_BLOCKING, &result);
        if (!message) return result;
        bool was_invoked = library->dispatch(session, message);
        if (flags == SA_DISPATCH_ONE && was_invoked) return SA_AIS_OK;
        if (flags == SA_DISPATCH_ALL && count >= pending) return SA_AIS_OK;
    }
}
