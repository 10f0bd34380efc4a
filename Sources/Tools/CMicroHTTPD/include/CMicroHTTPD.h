// GNU libmicrohttpd, loaded on demand: only `lockstep web serve` needs it. microhttpd.c lists the usable functions.
// The functions declared here wrap variadic ones, which Swift cannot call.
#pragma once
#include <microhttpd.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_microhttpd(void);

/// Starts a server that has no listening socket and runs each connection on its own thread. Returns NULL on failure.
///
/// The server uses TLS unless `certificate` is NULL. `begin` receives the undecoded request target and returns the
/// context of the request. `context` is the first argument of every callback.
struct MHD_Daemon *lockstep_http_start(const char *certificate, const char *key, const char *priorities, void *context,
                                       void *(*begin)(void *, const char *, struct MHD_Connection *),
                                       MHD_AccessHandlerCallback handle, MHD_RequestCompletedCallback complete,
                                       MHD_NotifyConnectionCallback notify);

/// Returns the socket of a connection.
int lockstep_http_socket(struct MHD_Connection *connection);

/// Returns the `gnutls_session_t` of a connection, or NULL if it does not use TLS.
void *lockstep_http_tls_session(struct MHD_Connection *connection);

/// Returns the size of the current request's header in bytes, or 0 if the header is incomplete.
size_t lockstep_http_header_size(struct MHD_Connection *connection);

// Swift does not import these macros.
static const uint64_t lockstep_http_size_unknown = MHD_SIZE_UNKNOWN;
static const ssize_t lockstep_http_end_of_stream = MHD_CONTENT_READER_END_OF_STREAM;
