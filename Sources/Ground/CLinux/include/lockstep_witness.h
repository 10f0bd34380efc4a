// The system calls of the witness server that Swift's Glibc overlay does not provide.
#pragma once
#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/// Both ends of a received datagram. A host with several addresses must reply from the one that was asked.
struct lockstep_return_path {
    struct sockaddr_storage source;
    socklen_t source_length;
    /// The local address for an IPv4 socket and for an IPv6 socket, respectively.
    struct in_addr local4;
    struct in6_addr local6;
};

/// Creates a blocking UDP socket for `lockstep_receive_request`. An IPv6 socket accepts IPv4 too. Returns the
/// descriptor, or -1 with errno.
int lockstep_open_responder(int family);

/// Waits for a datagram and stores at most `size` bytes of it. Returns that length, or -1 with errno.
ssize_t lockstep_receive_request(
    int socket, void *_Nonnull buffer, size_t size, struct lockstep_return_path *_Nonnull path);

/// Sends a datagram back along `path`, without blocking. Returns its length, or -1 with errno.
ssize_t lockstep_send_reply(int socket, const void *_Nonnull bytes, size_t length, struct lockstep_return_path path);

/// Gets a file's inode number, and its creation time in nanoseconds since 1970, which is 0 if the file system does not
/// record it. Returns 0, or -1 with errno. See statx(2).
int lockstep_file_identity(int descriptor, uint64_t *_Nonnull inode, uint64_t *_Nonnull birth);
