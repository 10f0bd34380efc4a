/*
 * The extended virtual synchrony (EVS) interface of Corosync 1.4: totally ordered multicast to named groups, and
 * notification of changes in the cluster's membership. New programs should use <corosync/cpg.h> instead.
 *
 * All functions are thread-safe. After the daemon has stopped, they return CS_ERR_LIBRARY.
 */
#ifndef LOCKSTEP_COROSYNC_EVS_H
#define LOCKSTEP_COROSYNC_EVS_H

#include <corosync/corotypes.h>
#include <corosync/hdb.h>
#include <netinet/in.h>
#include <stddef.h>
#include <sys/uio.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Corosync 1.4 has these aliases in corotypes.h, and later versions do not. */
#ifndef EVS_OK
#define evs_error_t cs_error_t
#define EVS_DISPATCH_ONE CS_DISPATCH_ONE
#define EVS_DISPATCH_ALL CS_DISPATCH_ALL
#define EVS_DISPATCH_BLOCKING CS_DISPATCH_BLOCKING
#define EVS_OK CS_OK
#define EVS_ERR_LIBRARY CS_ERR_LIBRARY
#define EVS_ERR_TIMEOUT CS_ERR_TIMEOUT
#define EVS_ERR_TRY_AGAIN CS_ERR_TRY_AGAIN
#define EVS_ERR_INVALID_PARAM CS_ERR_INVALID_PARAM
#define EVS_ERR_NO_MEMORY CS_ERR_NO_MEMORY
#define EVS_ERR_BAD_HANDLE CS_ERR_BAD_HANDLE
#define EVS_ERR_ACCESS CS_ERR_ACCESS
#define EVS_ERR_NOT_EXIST CS_ERR_NOT_EXIST
#define EVS_ERR_EXIST CS_ERR_EXIST
#define EVS_ERR_NOT_SUPPORTED CS_ERR_NOT_SUPPORTED
#define EVS_ERR_SECURITY CS_ERR_SECURITY
#define EVS_ERR_TOO_MANY_GROUPS CS_ERR_TOO_MANY_GROUPS
#endif

#define TOTEMIP_ADDRLEN (sizeof(struct in6_addr))

typedef uint64_t evs_handle_t;

/* As in Corosync 1.4, every message is delivered in agreed order, whichever value is given. */
typedef enum { EVS_TYPE_UNORDERED, EVS_TYPE_FIFO, EVS_TYPE_AGREED, EVS_TYPE_SAFE } evs_guarantee_t;

/* The name of a group. All 32 bytes are compared, also those after a NUL. */
struct evs_group {
    char key[32];
};

struct evs_ring_id {
    unsigned int nodeid;
    unsigned long long seq;
};

typedef void (*evs_deliver_fn_t)(hdb_handle_t handle, unsigned int nodeid, const void *msg, size_t msg_len);
/* Reports the nodes of the cluster, not the members of a group. The first call describes the current membership. */
typedef void (*evs_confchg_fn_t)(hdb_handle_t handle, const unsigned int *member_list, size_t member_list_entries,
                                 const unsigned int *left_list, size_t left_list_entries,
                                 const unsigned int *joined_list, size_t joined_list_entries,
                                 const struct evs_ring_id *ring_id);

typedef struct {
    evs_deliver_fn_t evs_deliver_fn;
    evs_confchg_fn_t evs_confchg_fn;
} evs_callbacks_t;

/* `callbacks` and its members may be NULL. */
cs_error_t evs_initialize(evs_handle_t *handle, evs_callbacks_t *callbacks);
cs_error_t evs_finalize(evs_handle_t handle);
/* Returns a descriptor that is readable while evs_dispatch has something to report. */
cs_error_t evs_fd_get(evs_handle_t handle, int *fd);
/* CS_DISPATCH_ONE waits for one callback, and CS_DISPATCH_BLOCKING runs until the handle is finalized. */
cs_error_t evs_dispatch(evs_handle_t handle, cs_dispatch_flags_t dispatch_types);
cs_error_t evs_context_get(evs_handle_t handle, void **context);
cs_error_t evs_context_set(evs_handle_t handle, void *context);

/* A group that was joined twice must be left twice. */
cs_error_t evs_join(evs_handle_t handle, const struct evs_group *groups, size_t group_cnt);
/* Stops with CS_ERR_NOT_EXIST at the first group that has not been joined. */
cs_error_t evs_leave(evs_handle_t handle, const struct evs_group *groups, size_t group_cnt);

/*
 * These send a message to the groups that the handle has joined, or to the given groups. A handle that is in several of
 * them receives it once. CS_ERR_TRY_AGAIN means that the daemon is busy and nothing was sent.
 */
cs_error_t evs_mcast_joined(evs_handle_t handle, evs_guarantee_t guarantee, const struct iovec *iovec,
                            unsigned int iov_len);
cs_error_t evs_mcast_groups(evs_handle_t handle, evs_guarantee_t guarantee, const struct evs_group *groups,
                            size_t group_cnt, const struct iovec *iovec, unsigned int iov_len);

/* `*member_list_entries` is the length of the array, and receives the number of nodes stored in it. */
cs_error_t evs_membership_get(evs_handle_t handle, unsigned int *local_nodeid, unsigned int *member_list,
                              size_t *member_list_entries);

#ifdef __cplusplus
}
#endif

#endif
