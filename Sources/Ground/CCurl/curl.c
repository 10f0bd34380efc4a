#include "CCurl.h"

#include <errno.h>

#include "../CLateLibraries/optional.h"

/// Debian has one build of libcurl for each TLS library. They have the same interface.
LATE_SONAMES("libcurl.so.4", "libcurl-gnutls.so.4")

#define FUNCTIONS(F) \
    F(soname(), CURL *, curl_easy_init, (void), ()) \
    F(soname(), CURLcode, curl_easy_perform, (CURL *handle), (handle)) \
    F(soname(), void, curl_easy_cleanup, (CURL *handle), (handle)) \
    F(soname(), CURLM *, curl_multi_init, (void), ()) \
    F(soname(), CURLMcode, curl_multi_cleanup, (CURLM *multi), (multi)) \
    F(soname(), CURLMcode, curl_multi_add_handle, (CURLM *multi, CURL *handle), (multi, handle)) \
    F(soname(), CURLMcode, curl_multi_remove_handle, (CURLM *multi, CURL *handle), (multi, handle)) \
    F(soname(), CURLMcode, curl_multi_perform, (CURLM *multi, int *running), (multi, running)) \
    F(soname(), CURLMsg *, curl_multi_info_read, (CURLM *multi, int *left), (multi, left)) \
    F(soname(), CURLMcode, curl_multi_wait, (CURLM *multi, struct curl_waitfd *others, unsigned count, int limit, int *ready), \
      (multi, others, count, limit, ready)) \
    F(soname(), const char *, curl_easy_strerror, (CURLcode code), (code)) \
    F(soname(), struct curl_slist *, curl_slist_append, (struct curl_slist *list, const char *text), (list, text)) \
    F(soname(), void, curl_slist_free_all, (struct curl_slist *list), (list))

LATE_OPTIONAL(lockstep_load_curl, FUNCTIONS)

/// A variadic function cannot be forwarded like the others. Looking it up costs more than calling it.
static __typeof__(&curl_easy_setopt) set_option(void) {
    static _Atomic(__typeof__(&curl_easy_setopt)) known;
    if (known == NULL) known = LATE_ADDRESS(soname(), curl_easy_setopt);
    return known;
}

CURLcode lockstep_curl_set_number(CURL *handle, CURLoption option, long value) {
    return set_option()(handle, option, value);
}

CURLcode lockstep_curl_set_pointer(CURL *handle, CURLoption option, const void *value) {
    return set_option()(handle, option, value);
}

CURLcode lockstep_curl_set_callback(CURL *handle, CURLoption option, curl_write_callback value) {
    return set_option()(handle, option, value);
}

long lockstep_curl_number(CURL *handle, CURLINFO which) {
    long number = 0;
    LATE_ADDRESS(soname(), curl_easy_getinfo)(handle, which, &number);
    return number;
}

static int refuse_socket_after_reset(void *handle, curl_socket_t socket, curlsocktype purpose) {
    return lockstep_curl_number(handle, CURLINFO_OS_ERRNO) == ECONNRESET ? CURL_SOCKOPT_ERROR : CURL_SOCKOPT_OK;
}

void lockstep_curl_stop_at_reset(CURL *handle) {
    set_option()(handle, CURLOPT_SOCKOPTDATA, handle);
    set_option()(handle, CURLOPT_SOCKOPTFUNCTION, refuse_socket_after_reset);
}
