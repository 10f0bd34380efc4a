// Thin wrappers that send and receive many datagrams per system call.
#pragma once
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/// Creates a UDP socket that is non-blocking and close-on-exec, reports network errors, never uses IP fragmentation and
/// has interactive priority. `buffer` is the size of the send and receive buffers in bytes; it may exceed the system
/// limit if the process is privileged. Returns the descriptor, or -1 with errno.
int lockstep_open_datagrams(int family, int buffer);

/// Sets the IPv4 type of service or IPv6 traffic class of outgoing packets. Returns 0, or -1 with errno.
int lockstep_mark_datagrams(int socket, int family, int value);

/// Lets the kernel coalesce several datagrams from one sender. See UDP_GRO in udp(7).
int lockstep_join_datagrams(int socket);

/// Consecutive datagrams from one sender. All but the last are `segment` bytes long.
struct lockstep_datagrams {
    void *_Nonnull buffer;
    size_t size;
    struct sockaddr_storage source;
    /// The total number of bytes received.
    size_t length;
    /// The length of every datagram except the last, or the length of the only datagram.
    size_t segment;
};

/// The maximum number of entries that one call to `lockstep_receive_datagrams` fills.
#define LOCKSTEP_DATAGRAMS_LIMIT 16

/// Receives into at most `count` entries. Returns how many were filled, or -1 with errno. See recvmmsg(2).
int lockstep_receive_datagrams(int socket, struct lockstep_datagrams *_Nonnull list, int count);

/// Sends `length` bytes as datagrams of `segment` bytes; the last may be shorter. If `cuts` is set, the kernel segments
/// the data (UDP_SEGMENT in udp(7)); otherwise sendmmsg(2) is used. Returns the bytes sent, in whole datagrams, or -1
/// with errno.
ssize_t lockstep_send_datagrams(
    int socket, const void *_Nonnull bytes, size_t length, size_t segment, int cuts, const void *_Nonnull address,
    socklen_t address_length);

/// An error that the network reported for an earlier datagram. See IP_RECVERR in ip(7).
struct lockstep_datagram_error {
    int code;
    /// Whether the error came from the local kernel.
    int is_local;
    /// The path MTU if `code` is `EMSGSIZE`; 0 if unknown.
    uint32_t limit;
    /// The datagram's destination.
    struct sockaddr_storage destination;
    /// The sender of the ICMP message: the destination host, or a router or firewall on the path. The family is unset
    /// if unknown.
    struct sockaddr_storage reporter;
};

/// Removes the next error from the socket's error queue and stores it in `error`. Returns 1, or 0 if the queue is
/// empty.
int lockstep_take_datagram_error(int socket, struct lockstep_datagram_error *_Nonnull error);
