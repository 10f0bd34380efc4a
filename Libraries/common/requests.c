/* Sends requests to the daemon. */
#include "connection.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

/* The most asynchronous calls of a session that can be unanswered. */
enum { ASYNC_LIMIT = 65536 };

static void free_body(struct ais_writer **body) {
    if (!*body) return;
    free((*body)->bytes);
    **body = (struct ais_writer){0};
}

#define CONSUMED __attribute__((cleanup(free_body)))

/* Waits until the socket has room. It keeps reading, because the daemon may be waiting for that. */
static bool wait_for_room(struct ais_connection *connection, SaTimeT deadline) {
    if (ais_clock(CLOCK_MONOTONIC) >= deadline) return false;
    struct pollfd descriptor = {connection->source, POLLIN | POLLOUT, 0};
    ais_poll(&descriptor, 1, deadline);
    if (descriptor.revents == POLLIN) ais_receive(connection, true);
    return true;
}

/* Returns OK, TRY_AGAIN if nothing was written before the deadline, or BAD_HANDLE if the connection is unusable. */
static SaAisErrorT write_frame(struct ais_connection *connection, struct iovec parts[2], SaTimeT deadline) {
    bool has_started = false;
    while (parts[0].iov_len + parts[1].iov_len > 0) {
        struct msghdr frame = {.msg_iov = parts, .msg_iovlen = 2};
        ssize_t count = sendmsg(connection->source, &frame, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (count < 0) {
            if (errno != EAGAIN && errno != EINTR) return SA_AIS_ERR_BAD_HANDLE;
            /* A partial frame cannot be withdrawn, so it gets more time. */
            if (wait_for_room(connection, ais_time_after(deadline, has_started ? AIS_DEFAULT_TIMEOUT : 0))) continue;
            return has_started ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_ERR_TRY_AGAIN;
        }
        has_started = true;
        for (int index = 0; index < 2 && count > 0; index++) {
            size_t taken = (size_t)count < parts[index].iov_len ? (size_t)count : parts[index].iov_len;
            parts[index].iov_base = (uint8_t *)parts[index].iov_base + taken;
            parts[index].iov_len -= taken;
            count -= (ssize_t)taken;
        }
    }
    return SA_AIS_OK;
}

/* Sends a request. It requires the lock, and releases it while writing. An ID of 0 means that there is no reply. */
static SaAisErrorT send_request(struct ais_connection *connection, uint64_t id, uint8_t service, uint16_t operation,
                                const struct ais_writer *body, SaTimeT deadline) {
    AIS_UNCANCELLABLE;
    if (body && body->error) return body->error;
    while (connection->is_sending && !connection->is_lost) {
        if (!ais_wait_on(connection, &connection->may_send, deadline)) return SA_AIS_ERR_TRY_AGAIN;
    }
    if (connection->is_lost || (connection->is_finalized && service != AIS_SESSION)) return SA_AIS_ERR_BAD_HANDLE;
    size_t size = body ? body->size : 0;
    struct ais_header header = {htole32((uint32_t)size), htole64(id), service, id == 0, htole16(operation)};
    struct iovec parts[] = {{&header, sizeof header}, {body ? body->bytes : NULL, size}};
    connection->is_sending = true;
    pthread_mutex_unlock(&connection->lock);
    SaAisErrorT result = write_frame(connection, parts, deadline);
    /* A daemon that refuses a connection may have sent the reason before closing it. */
    if (result == SA_AIS_ERR_BAD_HANDLE) ais_receive(connection, true);
    pthread_mutex_lock(&connection->lock);
    connection->is_sending = false;
    pthread_cond_broadcast(&connection->may_send);
    if (result == SA_AIS_ERR_BAD_HANDLE) ais_disconnect(connection);
    return result;
}

static uint8_t service_of(const struct ais_session *session, uint32_t operation) {
    return (uint8_t)(operation >> 16 ? operation >> 16 : session->library->service);
}

struct call {
    struct ais_connection *connection;
    struct ais_request request;
};

static void end_call(struct call *call) {
    TAILQ_REMOVE(&call->connection->calls, &call->request, link);
    free(call->request.reply);
}

static SaAisErrorT call_service(struct ais_connection *connection, uint8_t service, uint16_t operation,
                                struct ais_writer *body, SaTimeT timeout, struct ais_message **reply) {
    CONSUMED struct ais_writer *consumed = body;
    SaTimeT deadline = ais_deadline(timeout);
    if (reply) *reply = NULL;
    AIS_LOCK(&connection->lock);
    struct call call __attribute__((cleanup(end_call))) = {connection, {.id = ++connection->last_id}};
    TAILQ_INSERT_TAIL(&connection->calls, &call.request, link);
    SaAisErrorT result = send_request(connection, call.request.id, service, operation, consumed, deadline);
    while (!call.request.reply) {
        if (result != SA_AIS_OK) return result;
        if (connection->is_lost) return SA_AIS_ERR_BAD_HANDLE;
        if (!ais_wait(connection, deadline)) return SA_AIS_ERR_TIMEOUT;
    }
    result = call.request.reply->code;
    if (reply) {
        *reply = call.request.reply;
        call.request.reply = NULL;
    }
    return result;
}

SaAisErrorT ais_call(struct ais_session *session, uint32_t operation, struct ais_writer *body, SaTimeT timeout,
                     struct ais_message **reply) {
    return call_service(session->connection, service_of(session, operation), (uint16_t)operation, body, timeout, reply);
}

SaAisErrorT ais_call_session(struct ais_session *session, uint16_t operation, struct ais_writer *body, SaTimeT timeout,
                             struct ais_message **reply) {
    return call_service(session->connection, AIS_SESSION, operation, body, timeout, reply);
}

SaAisErrorT ais_call_async(struct ais_session *session, uint32_t operation, struct ais_writer *body, uint64_t first,
                           uint64_t second) {
    CONSUMED struct ais_writer *consumed = body;
    struct ais_connection *connection = session->connection;
    AIS_LOCK(&connection->lock);
    if (connection->is_lost) return SA_AIS_ERR_BAD_HANDLE;
    if (connection->async_count >= ASYNC_LIMIT) return SA_AIS_ERR_TRY_AGAIN;
    struct ais_request *request = malloc(sizeof *request);
    if (!request) return SA_AIS_ERR_NO_MEMORY;
    uint64_t id = ++connection->last_id;
    *request = (struct ais_request){.id = id, .operation = (uint16_t)operation, .context = {first, second}};
    TAILQ_INSERT_TAIL(&connection->async_calls, request, link);
    connection->async_count++;
    SaAisErrorT result = send_request(connection, id, service_of(session, operation), (uint16_t)operation, consumed,
                                      ais_deadline(AIS_DEFAULT_TIMEOUT));
    if (result != SA_AIS_OK && !connection->is_lost) {
        TAILQ_REMOVE(&connection->async_calls, request, link);
        connection->async_count--;
        free(request);
    }
    return result;
}

SaAisErrorT ais_post(struct ais_session *session, uint32_t operation, struct ais_writer *body) {
    CONSUMED struct ais_writer *consumed = body;
    AIS_LOCK(&session->connection->lock);
    return send_request(session->connection, 0, service_of(session, operation), (uint16_t)operation, consumed,
                        ais_deadline(AIS_DEFAULT_TIMEOUT));
}

SaAisErrorT ais_check_connection(struct ais_session *session) {
    AIS_UNCANCELLABLE;
    struct ais_connection *connection = session->connection;
    struct pollfd descriptor = {connection->source, POLLRDHUP, 0};
    bool is_closed = poll(&descriptor, 1, 0) > 0;
    AIS_LOCK(&connection->lock);
    return is_closed || connection->is_lost ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_OK;
}
