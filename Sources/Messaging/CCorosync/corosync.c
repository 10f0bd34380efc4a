#include "CCorosync.h"

#include "../../Ground/CLateLibraries/optional.h"

#define CPG "libcpg.so.4"
#define QUORUM "libquorum.so.5"
#define FUNCTIONS(F) \
    F(CPG, cs_error_t, cpg_model_initialize, \
      (cpg_handle_t *handle, cpg_model_t model, cpg_model_data_t *data, void *context), \
      (handle, model, data, context)) \
    F(CPG, cs_error_t, cpg_finalize, (cpg_handle_t handle), (handle)) \
    F(CPG, cs_error_t, cpg_fd_get, (cpg_handle_t handle, int *fd), (handle, fd)) \
    F(CPG, cs_error_t, cpg_dispatch, (cpg_handle_t handle, cs_dispatch_flags_t flags), (handle, flags)) \
    F(CPG, cs_error_t, cpg_context_get, (cpg_handle_t handle, void **context), (handle, context)) \
    F(CPG, cs_error_t, cpg_local_get, (cpg_handle_t handle, unsigned *node), (handle, node)) \
    F(CPG, cs_error_t, cpg_membership_get, \
      (cpg_handle_t handle, struct cpg_name *group, struct cpg_address *members, int *count), \
      (handle, group, members, count)) \
    F(CPG, cs_error_t, cpg_join, (cpg_handle_t handle, const struct cpg_name *group), (handle, group)) \
    F(CPG, cs_error_t, cpg_leave, (cpg_handle_t handle, const struct cpg_name *group), (handle, group)) \
    F(CPG, cs_error_t, cpg_mcast_joined, \
      (cpg_handle_t handle, cpg_guarantee_t guarantee, const struct iovec *parts, unsigned count), \
      (handle, guarantee, parts, count)) \
    F(QUORUM, cs_error_t, quorum_model_initialize, \
      (quorum_handle_t *handle, quorum_model_t model, quorum_model_data_t *data, uint32_t *type, void *context), \
      (handle, model, data, type, context)) \
    F(QUORUM, cs_error_t, quorum_finalize, (quorum_handle_t handle), (handle)) \
    F(QUORUM, cs_error_t, quorum_fd_get, (quorum_handle_t handle, int *fd), (handle, fd)) \
    F(QUORUM, cs_error_t, quorum_dispatch, (quorum_handle_t handle, cs_dispatch_flags_t flags), (handle, flags)) \
    F(QUORUM, cs_error_t, quorum_context_get, (quorum_handle_t handle, const void **context), (handle, context)) \
    F(QUORUM, cs_error_t, quorum_trackstart, (quorum_handle_t handle, unsigned flags), (handle, flags))

LATE_OPTIONAL(lockstep_load_corosync, FUNCTIONS)
