// Takes and releases a lock on the local etcd member, and prints the median duration in µs.
//
//   etcd COUNT
//
// It speaks gRPC over one HTTP/2 connection and reuses one lease. The messages are encoded by hand, so that no time is
// spent in a gRPC runtime and the result is etcd's best case.
#include "timing.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

// Protocol buffers. The lease has ID 1, so etcd names the lock's key "bench/1".
#define LEASE_REQUEST "\x08\x90\x1c" "\x10\x01"    // TTL: 3600, ID: 1
#define REVOKE_REQUEST "\x08\x01"                  // ID: 1
#define LOCK_REQUEST "\x0a\x05" "bench" "\x10\x01" // name: "bench", lease: 1
#define UNLOCK_REQUEST "\x0a\x07" "bench/1"        // key: "bench/1"
#define HEADER(name, value) {(uint8_t *)(name), (uint8_t *)(value), strlen(name), strlen(value), NGHTTP2_NV_FLAG_NONE}

static int connection;
static nghttp2_session *session;
static bool is_finished, has_succeeded;

static void fail(const char *what) { fprintf(stderr, "etcd: %s failed\n", what), exit(1); }

// Provides the request body: a flag for "not compressed", a 32-bit length, and the message.
static ssize_t read_body(
    nghttp2_session *unused, int32_t stream, uint8_t *buffer, size_t capacity, uint32_t *flags,
    nghttp2_data_source *source, void *context) {
    (void)unused, (void)stream, (void)context;
    size_t size = strlen(source->ptr);
    if (capacity < 5 + size) fail("sending a request in one frame");
    memcpy(buffer, (uint8_t[]){0, 0, 0, 0, size}, 5);
    memcpy(buffer + 5, source->ptr, size);
    *flags |= NGHTTP2_DATA_FLAG_EOF;
    return 5 + size;
}

static int header_received(
    nghttp2_session *unused, const nghttp2_frame *frame, const uint8_t *name, size_t name_size, const uint8_t *value,
    size_t value_size, uint8_t flags, void *context) {
    (void)unused, (void)frame, (void)name_size, (void)value_size, (void)flags, (void)context;
    if (!strcmp((const char *)name, "grpc-status")) has_succeeded = !strcmp((const char *)value, "0");
    return 0;
}

static int stream_closed(nghttp2_session *unused, int32_t stream, uint32_t error, void *context) {
    (void)unused, (void)stream, (void)error, (void)context;
    is_finished = true;
    return 0;
}

// Sends all pending frames in one segment.
static void flush(void) {
    uint8_t buffer[4096];
    const uint8_t *frame;
    ssize_t total = 0, size;
    while ((size = nghttp2_session_mem_send(session, &frame)) != 0) {
        if (size < 0 || total + size > (ssize_t)sizeof buffer) fail("encoding");
        memcpy(buffer + total, frame, size);
        total += size;
    }
    if (total > 0 && write(connection, buffer, total) != total) fail("sending");
}

static void call(const char *method, const char *message) {
    nghttp2_nv headers[] = {
        HEADER(":method", "POST"), HEADER(":scheme", "http"), HEADER(":path", method), HEADER(":authority", "etcd"),
        HEADER("content-type", "application/grpc"), HEADER("te", "trailers")};
    nghttp2_data_provider body = {.source.ptr = (void *)message, .read_callback = read_body};
    if (nghttp2_submit_request(session, NULL, headers, sizeof headers / sizeof *headers, &body, NULL) < 0) fail(method);
    is_finished = has_succeeded = false;
    while (!is_finished) {
        flush();
        uint8_t buffer[4096];
        ssize_t size = read(connection, buffer, sizeof buffer);
        if (size <= 0 || nghttp2_session_mem_recv(session, buffer, size) < 0) fail("receiving");
    }
    if (!has_succeeded) fail(method);
}

static void lock_and_unlock(void) {
    call("/v3lockpb.Lock/Lock", LOCK_REQUEST);
    call("/v3lockpb.Lock/Unlock", UNLOCK_REQUEST);
}

int main(int count, char **words) {
    if (count != 2) return fprintf(stderr, "usage: etcd COUNT\n"), 64;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(2379), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    connection = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(connection, (struct sockaddr *)&address, sizeof address) != 0) fail("connecting");
    if (setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) != 0) fail("setting TCP_NODELAY");

    nghttp2_session_callbacks *callbacks;
    if (nghttp2_session_callbacks_new(&callbacks) != 0) fail("allocating");
    nghttp2_session_callbacks_set_on_header_callback(callbacks, header_received);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, stream_closed);
    if (nghttp2_session_client_new(&session, callbacks, NULL) != 0) fail("allocating");
    if (nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, NULL, 0) != 0) fail("starting HTTP/2");

    call("/etcdserverpb.Lease/LeaseGrant", LEASE_REQUEST);
    print_median(lock_and_unlock, strtoul(words[1], NULL, 10));
    call("/etcdserverpb.Lease/LeaseRevoke", REVOKE_REQUEST);
    return 0;
}
