#include "CGnuTLS.h"

#include "../CLateLibraries/optional.h"

#define TLS "libgnutls.so.30"
#define FUNCTIONS(F) \
    F(TLS, int, gnutls_init, (gnutls_session_t *session, unsigned flags), (session, flags)) \
    F(TLS, void, gnutls_deinit, (gnutls_session_t session), (session)) \
    F(TLS, int, gnutls_priority_set_direct, (gnutls_session_t session, const char *text, const char **error), \
      (session, text, error)) \
    F(TLS, void, gnutls_dh_set_prime_bits, (gnutls_session_t session, unsigned bits), (session, bits)) \
    F(TLS, int, gnutls_psk_allocate_client_credentials, (gnutls_psk_client_credentials_t *client), (client)) \
    F(TLS, void, gnutls_psk_free_client_credentials, (gnutls_psk_client_credentials_t client), (client)) \
    F(TLS, int, gnutls_psk_set_client_credentials, \
      (gnutls_psk_client_credentials_t client, const char *name, const gnutls_datum_t *key, \
       gnutls_psk_key_flags flags), (client, name, key, flags)) \
    F(TLS, int, gnutls_psk_allocate_server_credentials, (gnutls_psk_server_credentials_t *server), (server)) \
    F(TLS, void, gnutls_psk_free_server_credentials, (gnutls_psk_server_credentials_t server), (server)) \
    F(TLS, void, gnutls_psk_set_server_credentials_function, \
      (gnutls_psk_server_credentials_t server, gnutls_psk_server_credentials_function *find), (server, find)) \
    F(TLS, void, gnutls_session_set_ptr, (gnutls_session_t session, void *context), (session, context)) \
    F(TLS, void *, gnutls_session_get_ptr, (gnutls_session_t session), (session)) \
    F(TLS, int, gnutls_credentials_set, (gnutls_session_t session, gnutls_credentials_type_t type, void *credentials), \
      (session, type, credentials)) \
    F(TLS, void, gnutls_transport_set_int2, (gnutls_session_t session, int input, int output), \
      (session, input, output)) \
    F(TLS, int, gnutls_handshake, (gnutls_session_t session), (session)) \
    F(TLS, int, gnutls_record_get_direction, (gnutls_session_t session), (session)) \
    F(TLS, ssize_t, gnutls_record_send, (gnutls_session_t session, const void *data, size_t size), \
      (session, data, size)) \
    F(TLS, ssize_t, gnutls_record_recv, (gnutls_session_t session, void *data, size_t size), (session, data, size)) \
    F(TLS, int, gnutls_bye, (gnutls_session_t session, gnutls_close_request_t how), (session, how)) \
    F(TLS, int, gnutls_error_is_fatal, (int code), (code)) \
    F(TLS, const char *, gnutls_strerror, (int code), (code)) \
    F(TLS, int, gnutls_certificate_allocate_credentials, (gnutls_certificate_credentials_t *server), (server)) \
    F(TLS, void, gnutls_certificate_free_credentials, (gnutls_certificate_credentials_t server), (server)) \
    F(TLS, int, gnutls_certificate_set_x509_key_mem, \
      (gnutls_certificate_credentials_t server, const gnutls_datum_t *chain, const gnutls_datum_t *key, \
       gnutls_x509_crt_fmt_t format), (server, chain, key, format)) \
    F(TLS, time_t, gnutls_x509_crt_get_activation_time, (gnutls_x509_crt_t crt), (crt)) \
    F(TLS, time_t, gnutls_x509_crt_get_expiration_time, (gnutls_x509_crt_t crt), (crt)) \
    F(TLS, int, gnutls_x509_privkey_init, (gnutls_x509_privkey_t *key), (key)) \
    F(TLS, void, gnutls_x509_privkey_deinit, (gnutls_x509_privkey_t key), (key)) \
    F(TLS, int, gnutls_x509_privkey_generate, \
      (gnutls_x509_privkey_t key, gnutls_pk_algorithm_t algorithm, unsigned bits, unsigned flags), \
      (key, algorithm, bits, flags)) \
    F(TLS, int, gnutls_x509_privkey_export, \
      (gnutls_x509_privkey_t key, gnutls_x509_crt_fmt_t format, void *data, size_t *size), (key, format, data, size)) \
    F(TLS, int, gnutls_x509_crt_init, (gnutls_x509_crt_t *crt), (crt)) \
    F(TLS, void, gnutls_x509_crt_deinit, (gnutls_x509_crt_t crt), (crt)) \
    F(TLS, int, gnutls_x509_crt_import, \
      (gnutls_x509_crt_t crt, const gnutls_datum_t *data, gnutls_x509_crt_fmt_t format), (crt, data, format)) \
    F(TLS, int, gnutls_x509_crt_export, \
      (gnutls_x509_crt_t crt, gnutls_x509_crt_fmt_t format, void *data, size_t *size), (crt, format, data, size)) \
    F(TLS, int, gnutls_x509_crt_get_fingerprint, \
      (gnutls_x509_crt_t crt, gnutls_digest_algorithm_t digest, void *data, size_t *size), (crt, digest, data, size)) \
    F(TLS, int, gnutls_x509_crt_set_version, (gnutls_x509_crt_t crt, unsigned version), (crt, version)) \
    F(TLS, int, gnutls_x509_crt_set_serial, (gnutls_x509_crt_t crt, const void *data, size_t size), (crt, data, size)) \
    F(TLS, int, gnutls_x509_crt_set_activation_time, (gnutls_x509_crt_t crt, time_t time), (crt, time)) \
    F(TLS, int, gnutls_x509_crt_set_expiration_time, (gnutls_x509_crt_t crt, time_t time), (crt, time)) \
    F(TLS, int, gnutls_x509_crt_set_dn_by_oid, \
      (gnutls_x509_crt_t crt, const char *oid, unsigned raw, const void *name, unsigned size), \
      (crt, oid, raw, name, size)) \
    F(TLS, int, gnutls_x509_crt_set_subject_alt_name, \
      (gnutls_x509_crt_t crt, gnutls_x509_subject_alt_name_t type, const void *name, unsigned size, unsigned flags), \
      (crt, type, name, size, flags)) \
    F(TLS, int, gnutls_x509_crt_set_basic_constraints, (gnutls_x509_crt_t crt, unsigned ca, int depth), \
      (crt, ca, depth)) \
    F(TLS, int, gnutls_x509_crt_set_key, (gnutls_x509_crt_t crt, gnutls_x509_privkey_t key), (crt, key)) \
    F(TLS, int, gnutls_x509_crt_sign2, \
      (gnutls_x509_crt_t crt, gnutls_x509_crt_t issuer, gnutls_x509_privkey_t key, gnutls_digest_algorithm_t digest, \
       unsigned flags), (crt, issuer, key, digest, flags))

LATE_OPTIONAL(lockstep_load_gnutls, FUNCTIONS)
