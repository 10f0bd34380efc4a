#include "CMicroHTTPD.h"

#include "../../Ground/CLateLibraries/optional.h"

#define MHD "libmicrohttpd.so.12"
#define FUNCTIONS(F) \
    F(MHD, enum MHD_Result, MHD_add_connection, \
      (struct MHD_Daemon *daemon, MHD_socket socket, const struct sockaddr *address, socklen_t size), \
      (daemon, socket, address, size)) \
    F(MHD, int, MHD_get_connection_values, \
      (struct MHD_Connection *connection, enum MHD_ValueKind kind, MHD_KeyValueIterator visit, void *context), \
      (connection, kind, visit, context)) \
    F(MHD, struct MHD_Response *, MHD_create_response_from_buffer, \
      (size_t size, void *data, enum MHD_ResponseMemoryMode mode), (size, data, mode)) \
    F(MHD, struct MHD_Response *, MHD_create_response_from_callback, \
      (uint64_t size, size_t block, MHD_ContentReaderCallback read, void *context, MHD_ContentReaderFreeCallback end), \
      (size, block, read, context, end)) \
    F(MHD, enum MHD_Result, MHD_add_response_header, \
      (struct MHD_Response *response, const char *name, const char *value), (response, name, value)) \
    F(MHD, enum MHD_Result, MHD_queue_response, \
      (struct MHD_Connection *connection, unsigned status, struct MHD_Response *response), \
      (connection, status, response)) \
    F(MHD, void, MHD_destroy_response, (struct MHD_Response *response), (response))

LATE_OPTIONAL(lockstep_load_microhttpd, FUNCTIONS)

struct MHD_Daemon *lockstep_http_start(const char *certificate, const char *key, const char *priorities, void *context,
                                       void *(*begin)(void *, const char *, struct MHD_Connection *),
                                       MHD_AccessHandlerCallback handle, MHD_RequestCompletedCallback complete,
                                       MHD_NotifyConnectionCallback notify) {
    unsigned flags = MHD_USE_THREAD_PER_CONNECTION | MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_NO_LISTEN_SOCKET | MHD_USE_ITC;
    return LATE_ADDRESS(MHD, MHD_start_daemon)(
        flags | (certificate ? MHD_USE_TLS : 0), 0, NULL, NULL, handle, context,
        MHD_OPTION_STRICT_FOR_CLIENT, 1,
        MHD_OPTION_URI_LOG_CALLBACK, begin, context,
        MHD_OPTION_NOTIFY_COMPLETED, complete, context,
        MHD_OPTION_NOTIFY_CONNECTION, notify, context,
        // Without TLS, the list of options ends here.
        certificate ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, certificate,
        MHD_OPTION_HTTPS_MEM_KEY, key, MHD_OPTION_HTTPS_PRIORITIES, priorities, MHD_OPTION_END);
}

int lockstep_http_socket(struct MHD_Connection *connection) {
    return LATE_ADDRESS(MHD, MHD_get_connection_info)(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

void *lockstep_http_tls_session(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info =
        LATE_ADDRESS(MHD, MHD_get_connection_info)(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    return info ? info->tls_session : NULL;
}

size_t lockstep_http_header_size(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info =
        LATE_ADDRESS(MHD, MHD_get_connection_info)(connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
    return info ? info->header_size : 0;
}
