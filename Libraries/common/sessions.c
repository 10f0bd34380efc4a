/* Opens and closes sessions. */
#include "connection.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define CLIENT_PROTOCOL_VERSION 1
#define CONNECT_SECONDS 10
/* If the daemon has not confirmed by then, it releases the session when it sees that the socket is closed. */
#define FINALIZE_TIMEOUT (3 * SA_TIME_ONE_SECOND)

/* Held while a socket is created or closed, so that a forked child knows all the sockets that it has inherited. */
static pthread_mutex_t list_lock = PTHREAD_MUTEX_INITIALIZER;
static LIST_HEAD(, ais_connection) connections;

static void initialize_locks(struct ais_connection *connection) {
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&connection->changed, &attributes);
    pthread_cond_init(&connection->may_send, &attributes);
    pthread_condattr_destroy(&attributes);
    pthread_mutex_init(&connection->lock, NULL);
    pthread_mutex_init(&connection->input_lock, NULL);
}

static void close_descriptors(struct ais_connection *connection) {
    if (connection->source >= 0) close(connection->source);
    if (connection->wakeup >= 0) close(connection->wakeup);
    if (connection->selection >= 0) close(connection->selection);
    connection->source = connection->wakeup = connection->selection = -1;
}

static void lock_list(void) { pthread_mutex_lock(&list_lock); }
static void unlock_list(void) { pthread_mutex_unlock(&list_lock); }

/* Runs in a forked child. If the child kept the sockets open, the parent's locks would outlive the parent. */
static void disown_connections(void) {
    struct ais_connection *connection;
    LIST_FOREACH(connection, &connections, link) {
        close_descriptors(connection);
        initialize_locks(connection);
        connection->is_lost = true;
        connection->first = connection->last = NULL;
    }
    unlock_list();
}

__attribute__((constructor)) static void watch_forks(void) {
    pthread_atfork(lock_list, unlock_list, disown_connections);
}

static void free_connection(struct ais_object *object) {
    struct ais_connection *connection = ((struct ais_session *)object)->connection;
    ais_disconnect(connection);
    lock_list();
    LIST_REMOVE(connection, link);
    close_descriptors(connection);
    unlock_list();
    for (struct ais_request *request = TAILQ_FIRST(&connection->async_calls), *next; request; request = next) {
        next = TAILQ_NEXT(request, link);
        free(request);
    }
    pthread_cond_destroy(&connection->changed);
    pthread_cond_destroy(&connection->may_send);
    pthread_mutex_destroy(&connection->lock);
    pthread_mutex_destroy(&connection->input_lock);
    free(connection->incoming);
    free(connection);
}

/* Creates a session that takes over `descriptor`, or that has a new socket if that is -1. */
static SaAisErrorT create_session(const struct ais_library *library, int descriptor, struct ais_session **result) {
    struct ais_connection *connection = malloc(sizeof *connection + (descriptor < 0 ? AIS_BUFFER_SIZE : 0));
    struct ais_session *session = *result = connection ? ais_object_create(&library->class, NULL) : NULL;
    if (!session) {
        free(connection);
        if (descriptor >= 0) close(descriptor);
        return SA_AIS_ERR_NO_MEMORY;
    }
    *connection = (struct ais_connection){.session = session, .selection = -1, .buffer = (uint8_t *)(connection + 1)};
    initialize_locks(connection);
    TAILQ_INIT(&connection->calls);
    TAILQ_INIT(&connection->async_calls);
    session->library = library;
    session->connection = connection;
    session->object.close = free_connection;
    AIS_LOCK(&list_lock);
    LIST_INSERT_HEAD(&connections, connection, link);
    connection->source = descriptor < 0 ? socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0) : descriptor;
    connection->wakeup = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return connection->source < 0 || connection->wakeup < 0 ? SA_AIS_ERR_NO_RESOURCES : SA_AIS_OK;
}

/* Returns `result`, and destroys the session if that is an error. */
static SaAisErrorT keep_if_ok(SaAisErrorT result, struct ais_session **session) {
    if (result != SA_AIS_OK && *session) {
        ais_object_remove(*session);
        ais_object_put(*session);
        *session = NULL;
    }
    return result;
}

static SaAisErrorT connect_to_daemon(int descriptor) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const char *root = secure_getenv("LOCKSTEP_ROOT");
    int length = root && *root ? snprintf(address.sun_path, sizeof address.sun_path, "%s/run/ais.sock", root)
                               : snprintf(address.sun_path, sizeof address.sun_path, "/run/lockstep/ais.sock");
    if ((size_t)length >= sizeof address.sun_path) return SA_AIS_ERR_LIBRARY;
    /* This limits the wait for a daemon whose backlog of connections is full. */
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){CONNECT_SECONDS, 0}, sizeof(struct timeval));
    while (connect(descriptor, (struct sockaddr *)&address, sizeof address) != 0) {
        if (errno == EACCES || errno == EPERM) return SA_AIS_ERR_ACCESS;
        if (errno != EINTR) return SA_AIS_ERR_TRY_AGAIN;
    }
    return SA_AIS_OK;
}

static SaAisErrorT say_hello(struct ais_session *session) {
    struct ais_writer body = {0};
    ais_put16(&body, CLIENT_PROTOCOL_VERSION);
    ais_put8(&body, false); /* the libraries do not handle revocations */
    AIS_FREED struct ais_message *reply = NULL;
    SaAisErrorT result = ais_call_session(session, AIS_HELLO, &body, CONNECT_SECONDS * SA_TIME_ONE_SECOND, &reply);
    if (result == SA_AIS_OK) {
        session->local_node = ais_get32(reply);
        size_t size;
        ais_get_bytes(reply, &size); /* the node's name */
        const uint8_t *marker = ais_get_bytes(reply, &size);
        /* If the connection breaks, the daemon keeps the session's locks for as long as this address exists. */
        struct sockaddr_un address = {.sun_family = AF_UNIX};
        if (size > 0 && size < sizeof address.sun_path) {
            memcpy(address.sun_path + 1, marker, size);
            (void)!bind(session->connection->source, (struct sockaddr *)&address, sizeof address);
        }
    }
    return result == SA_AIS_ERR_BAD_HANDLE || result == SA_AIS_ERR_TIMEOUT ? SA_AIS_ERR_TRY_AGAIN : result;
}

SaAisErrorT ais_initialize(const struct ais_library *library, struct ais_session **session) {
    AIS_UNCANCELLABLE;
    SaAisErrorT result = create_session(library, -1, session);
    if (result == SA_AIS_OK) result = connect_to_daemon((*session)->connection->source);
    if (result == SA_AIS_OK) result = say_hello(*session);
    return keep_if_ok(result, session);
}

SaAisErrorT ais_initialize_local(const struct ais_library *library, int descriptor, struct ais_session **session) {
    AIS_UNCANCELLABLE;
    return keep_if_ok(create_session(library, descriptor, session), session);
}

SaAisErrorT ais_finalize(const struct ais_library *library, uint64_t handle) {
    AIS_UNCANCELLABLE;
    AIS_SCOPED struct ais_session *session = ais_object_get(&library->class, handle);
    if (!session || !ais_object_remove(session)) return SA_AIS_ERR_BAD_HANDLE;
    struct ais_connection *connection = session->connection;
    {
        AIS_LOCK(&connection->lock);
        connection->is_finalized = true;
    }
    /* The reply only ensures that everything has been released when this function returns, so errors do not matter. */
    if (!library->receive) ais_call_session(session, AIS_FINALIZE, NULL, FINALIZE_TIMEOUT, NULL);
    {
        AIS_LOCK(&connection->lock);
        ais_disconnect(connection);
    }
    if (connection->has_reader) pthread_join(connection->reader, NULL);
    return SA_AIS_OK;
}
