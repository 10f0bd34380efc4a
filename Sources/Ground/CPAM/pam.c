#include "CPAM.h"

#include "../CLateLibraries/optional.h"

#define PAM "libpam.so.0"
#define FUNCTIONS(F) \
    F(PAM, int, pam_start, \
      (const char *service, const char *user, const struct pam_conv *conversation, pam_handle_t **handle), \
      (service, user, conversation, handle)) \
    F(PAM, int, pam_end, (pam_handle_t *handle, int status), (handle, status)) \
    F(PAM, int, pam_authenticate, (pam_handle_t *handle, int flags), (handle, flags)) \
    F(PAM, int, pam_acct_mgmt, (pam_handle_t *handle, int flags), (handle, flags)) \
    F(PAM, int, pam_set_item, (pam_handle_t *handle, int type, const void *item), (handle, type, item)) \
    F(PAM, int, pam_get_item, (const pam_handle_t *handle, int type, const void **item), (handle, type, item)) \
    F(PAM, const char *, pam_strerror, (pam_handle_t *handle, int status), (handle, status))

LATE_OPTIONAL(lockstep_load_pam, FUNCTIONS)
