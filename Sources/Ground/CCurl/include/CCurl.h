// libcurl, loaded on demand. curl.c lists the usable functions.
#pragma once
#define CURL_DISABLE_TYPECHECK
#define CURL_DISABLE_DEPRECATION
#include <curl/curl.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_curl(void);

// Swift cannot call the variadic functions curl_easy_setopt and curl_easy_getinfo.
CURLcode lockstep_curl_set_number(CURL *handle, CURLoption option, long value);
CURLcode lockstep_curl_set_pointer(CURL *handle, CURLoption option, const void *value);
/// For CURLOPT_READFUNCTION and CURLOPT_WRITEFUNCTION, whose callbacks have the same type.
CURLcode lockstep_curl_set_callback(CURL *handle, CURLoption option, curl_write_callback value);
/// Returns a value of type `long` that `curl_easy_getinfo` knows, or 0.
long lockstep_curl_number(CURL *handle, CURLINFO which);
/// Tries no further address after one has reset the connection, so that `CURLINFO_OS_ERRNO` still says so at the end.
void lockstep_curl_stop_at_reset(CURL *handle);
