/*
 * The part that all AIS libraries share: the connection to the daemon, handles, and the callback queue. It is linked
 * into each library with hidden visibility. Sources/AIS/AISServices/ClientProtocol.swift is the daemon's counterpart.
 *
 * All functions are thread-safe, and none may be called from a signal handler. `admit` can run on any thread that is
 * sending a request or dispatching, so do not hold a mutex that it needs during those calls.
 */
#ifndef LOCKSTEP_AIS_CLIENT_H
#define LOCKSTEP_AIS_CLIENT_H

#include <saAis.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Marks a function that a library exports. Everything else is hidden. */
#define AIS_EXPORT __attribute__((visibility("default")))

#define AIS_BODY_LIMIT (8u << 20)
/* The timeout of calls that have no timeout parameter. */
#define AIS_DEFAULT_TIMEOUT (30 * SA_TIME_ONE_SECOND)

enum ais_service {
    AIS_SESSION,
    AIS_MEMBERSHIP,
    AIS_CHECKPOINTS,
    AIS_EVENTS,
    AIS_LOCKS,
    AIS_QUEUES,
    AIS_COMPONENTS,
    AIS_PROTECTION_GROUPS
};

/* Encoding. Numbers are little-endian, and byte strings and names have a 32-bit length prefix. */

/* A request body. Initialize it with {0}. After a failure, `error` is set and further writes do nothing. */
struct ais_writer {
    uint8_t *bytes;
    size_t size, capacity;
    SaAisErrorT error; /* 0, NO_MEMORY, TOO_BIG (over AIS_BODY_LIMIT) or INVALID_PARAM (a bad name) */
};

void ais_put8(struct ais_writer *writer, uint8_t value);
void ais_put16(struct ais_writer *writer, uint16_t value);
void ais_put32(struct ais_writer *writer, uint32_t value);
void ais_put64(struct ais_writer *writer, uint64_t value);
void ais_put_bytes(struct ais_writer *writer, const void *bytes, size_t size);
/* Writes a name, which may be an OpenSAF extended name. NULL is written as an empty name. */
void ais_put_name(struct ais_writer *writer, const SaNameT *name);
/* Returns whether a name is not NULL and not too long. */
bool ais_name_is_valid(const SaNameT *name);
/* Returns the bytes of a valid name, and stores their count. */
const uint8_t *ais_name_bytes(const SaNameT *name, size_t *size);

enum ais_kind { AIS_REPLY, AIS_CALLBACK, AIS_OVERFLOW };

/* A frame from the daemon, with a read position. Release it with free(). Reading past its end returns zeros. */
struct ais_message {
    struct ais_message *next; /* for the queue that holds the message */
    enum ais_kind kind;
    uint16_t code;       /* an SaAisErrorT in a reply, or the service's callback code */
    uint16_t operation;  /* in the reply to ais_call_async: the request's operation */
    uint64_t context[2]; /* in the reply to ais_call_async: the caller's values, such as the invocation and a handle */
    unsigned rank;       /* messages with a lower rank are dispatched first; 0 unless `admit` sets it */
    bool is_droppable;
    bool is_truncated; /* set by reading past the end */
    size_t size, position;
    uint8_t body[];
};

uint8_t ais_get8(struct ais_message *message);
uint16_t ais_get16(struct ais_message *message);
uint32_t ais_get32(struct ais_message *message);
uint64_t ais_get64(struct ais_message *message);
/* Returns a pointer into the message, and stores the size of the byte string. */
const uint8_t *ais_get_bytes(struct ais_message *message, size_t *size);
/* Reads a name. The rest of `name` is zeroed. */
void ais_get_name(struct ais_message *message, SaNameT *name);

/* Objects and handles. A handle is never 0 and is never reused, so a stale handle is always detected. */

struct ais_object;

/* Describes one kind of object. Its address identifies the kind, so that a handle of another kind is rejected. */
struct ais_class {
    size_t size;                                /* of the struct that begins with struct ais_object */
    void (*destroy)(struct ais_object *object); /* frees what the object points to; may be NULL */
};

/* The first member of every struct that has a handle. */
struct ais_object {
    const struct ais_class *class;
    uint64_t handle;
    struct ais_object *parent; /* stays valid as long as this object does; NULL for a session */
    /* The other members belong to handles.c. */
    void (*close)(struct ais_object *object); /* closes a session's connection after `destroy` */
    unsigned references;
    bool is_removed;
    struct ais_object *first_child, *next_sibling, *previous_sibling, *next_in_bucket;
};

/*
 * Creates a zeroed object with a new handle, and returns a reference. Returns NULL if out of memory. If the parent has
 * been removed, the handle is invalid from the start.
 */
void *ais_object_create(const struct ais_class *class, struct ais_object *parent);
/* Returns a reference to an object, or NULL if the handle is invalid, was removed, or is of another class. */
void *ais_object_get(const struct ais_class *class, uint64_t handle);
/* Releases a reference. NULL is ignored. */
void ais_object_put(void *object);
/* Invalidates the handles of an object and all its descendants. Returns false if that had already happened. */
bool ais_object_remove(void *object);

/* Declares a variable that holds a reference, and releases the reference at the end of the block. */
#define AIS_SCOPED __attribute__((cleanup(ais_object_release)))
void ais_object_release(void *variable);
/* The same for a pointer from malloc, such as a message. */
#define AIS_FREED __attribute__((cleanup(ais_free_variable)))
void ais_free_variable(void *variable);

/* Sessions. */

struct ais_session;

struct ais_library {
    struct ais_class class; /* `size` is that of the library's struct that begins with struct ais_session */
    enum ais_service service;
    /* Invokes the application's callback for a message. No lock is held, and the message is freed afterwards. Returns
     * false if no callback was invoked, for example because the handle is closed; SA_DISPATCH_ONE then continues. */
    bool (*dispatch)(struct ais_session *session, struct ais_message *message);
    /* Optional. Called when a message arrives, before it is queued for `dispatch`. It may set the message's rank or
     * change handles, but must not block or call the daemon. Returns false to discard the message. */
    bool (*admit)(struct ais_session *session, struct ais_message *message);
    /* Only for ais_initialize_local. Reads from the descriptor without blocking, and queues the callbacks that are due. */
    void (*receive)(struct ais_session *session, int descriptor);
};

/* The first member of a library's session struct. */
struct ais_session {
    struct ais_object object;
    const struct ais_library *library;
    SaVersionT version; /* the version that the application asked for; set by the library */
    uint32_t local_node;
    struct ais_connection *connection;
};

/*
 * Connects to the daemon and returns a reference to a new session. Fails with TRY_AGAIN if the daemon is not running,
 * and with ACCESS if the user may not connect.
 */
SaAisErrorT ais_initialize(const struct ais_library *library, struct ais_session **session);

/* Creates a session that gets its events from `descriptor` instead of the daemon. It takes over the descriptor. */
SaAisErrorT ais_initialize_local(const struct ais_library *library, int descriptor, struct ais_session **session);

/* These implement saXxxFinalize, saXxxSelectionObjectGet and saXxxDispatch, including their argument checks. */
SaAisErrorT ais_finalize(const struct ais_library *library, uint64_t handle);
SaAisErrorT ais_selection_object(const struct ais_library *library, uint64_t handle, SaSelectionObjectT *object);
SaAisErrorT ais_dispatch(const struct ais_library *library, uint64_t handle, SaDispatchFlagsT flags);

/*
 * Requests. Each function consumes `body`, which may be NULL, and returns its error if it has one. After the connection
 * is lost, for example because the daemon restarted, they return BAD_HANDLE; the application must initialize again.
 *
 * `operation` can be combined with AIS_TO(service) to address another service than the library's own.
 */
#define AIS_TO(service) ((uint32_t)(service) << 16)

/*
 * Sends a request and waits for the reply. Returns the reply's code, or TIMEOUT. `timeout` is in nanoseconds, and
 * SA_TIME_END waits forever. If `reply` is not NULL, it receives the reply (also a failed one) or NULL.
 */
SaAisErrorT ais_call(struct ais_session *session, uint32_t operation, struct ais_writer *body, SaTimeT timeout,
                     struct ais_message **reply);

/*
 * Sends a request whose reply is passed to `dispatch`, together with the two context values. If the daemon does not
 * have the services available, that reply is TRY_AGAIN.
 */
SaAisErrorT ais_call_async(struct ais_session *session, uint32_t operation, struct ais_writer *body, uint64_t first,
                           uint64_t second);

/*
 * Sends a request that has no reply. The daemon never refuses it, but keeps it until the services are available. Use it
 * to undo a call that timed out.
 */
SaAisErrorT ais_post(struct ais_session *session, uint32_t operation, struct ais_writer *body);

/* Allocates a message of kind AIS_CALLBACK from `body`, which is consumed, and queues it as if the daemon had sent it. */
SaAisErrorT ais_queue_callback(struct ais_session *session, uint16_t code, struct ais_writer *body);

/*
 * Discards the queued messages for which `matches` returns true. It sees each with its read position at the start, and
 * runs with the queue locked, so it must not call a function that takes the session.
 */
void ais_discard_callbacks(struct ais_session *session, bool (*matches)(struct ais_message *, void *), void *argument);

/* Returns BAD_HANDLE if the connection has been lost, and otherwise OK. */
SaAisErrorT ais_check_connection(struct ais_session *session);

#endif
