#include "CSystemd.h"

#include "../CLateLibraries/optional.h"

#define SYSTEMD "libsystemd.so.0"
#define FUNCTIONS(F) \
    F(SYSTEMD, int, sd_bus_new, (sd_bus **bus), (bus)) \
    F(SYSTEMD, int, sd_bus_set_address, (sd_bus *bus, const char *address), (bus, address)) \
    F(SYSTEMD, int, sd_bus_start, (sd_bus *bus), (bus)) \
    F(SYSTEMD, int, sd_bus_open_system, (sd_bus **bus), (bus)) \
    F(SYSTEMD, sd_bus *, sd_bus_close_unref, (sd_bus *bus), (bus)) \
    F(SYSTEMD, int, sd_bus_get_fd, (sd_bus *bus), (bus)) \
    F(SYSTEMD, int, sd_bus_get_events, (sd_bus *bus), (bus)) \
    F(SYSTEMD, int, sd_bus_process, (sd_bus *bus, sd_bus_message **message), (bus, message)) \
    F(SYSTEMD, int, sd_bus_send, (sd_bus *bus, sd_bus_message *message, uint64_t *cookie), (bus, message, cookie)) \
    F(SYSTEMD, int, sd_bus_message_new_method_call, \
      (sd_bus *bus, sd_bus_message **message, const char *peer, const char *path, const char *interface, \
       const char *member), \
      (bus, message, peer, path, interface, member)) \
    F(SYSTEMD, sd_bus_message *, sd_bus_message_unref, (sd_bus_message *message), (message)) \
    F(SYSTEMD, int, sd_bus_message_append_basic, (sd_bus_message *message, char type, const void *value), \
      (message, type, value)) \
    F(SYSTEMD, int, sd_bus_message_read_basic, (sd_bus_message *message, char type, void *value), \
      (message, type, value)) \
    F(SYSTEMD, int, sd_bus_message_enter_container, (sd_bus_message *message, char type, const char *contents), \
      (message, type, contents)) \
    F(SYSTEMD, int, sd_bus_message_exit_container, (sd_bus_message *message), (message)) \
    F(SYSTEMD, int, sd_bus_message_open_container, (sd_bus_message *message, char type, const char *contents), \
      (message, type, contents)) \
    F(SYSTEMD, int, sd_bus_message_close_container, (sd_bus_message *message), (message)) \
    F(SYSTEMD, int, sd_bus_message_peek_type, (sd_bus_message *message, char *type, const char **contents), \
      (message, type, contents)) \
    F(SYSTEMD, const sd_bus_error *, sd_bus_message_get_error, (sd_bus_message *message), (message)) \
    F(SYSTEMD, const char *, sd_bus_message_get_member, (sd_bus_message *message), (message)) \
    F(SYSTEMD, const char *, sd_bus_message_get_path, (sd_bus_message *message), (message)) \
    F(SYSTEMD, int, sd_bus_message_get_reply_cookie, (sd_bus_message *message, uint64_t *cookie), (message, cookie))

LATE_OPTIONAL(lockstep_load_systemd, FUNCTIONS)
