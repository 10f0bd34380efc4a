#define _GNU_SOURCE
#include "lockstep_witness.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

union control {
    struct cmsghdr alignment;
    char bytes[CMSG_SPACE(sizeof(struct in6_pktinfo))];
};

int lockstep_open_responder(int family) {
    int on = 1, off = 0;
    int descriptor = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return -1;
    int failed = family == AF_INET ? setsockopt(descriptor, IPPROTO_IP, IP_PKTINFO, &on, sizeof on)
                                   : setsockopt(descriptor, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof on) ||
                                         setsockopt(descriptor, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
    if (!failed) return descriptor;
    close(descriptor);
    return -1;
}

ssize_t lockstep_receive_request(int socket, void *buffer, size_t size, struct lockstep_return_path *path) {
    union control control;
    struct iovec part = {buffer, size};
    struct msghdr message = {
        .msg_name = &path->source, .msg_namelen = sizeof path->source, .msg_iov = &part, .msg_iovlen = 1,
        .msg_control = &control, .msg_controllen = sizeof control};
    memset(path, 0, sizeof *path);
    ssize_t length = recvmsg(socket, &message, 0);
    if (length < 0) return -1;
    path->source_length = message.msg_namelen;
    for (struct cmsghdr *item = CMSG_FIRSTHDR(&message); item; item = CMSG_NXTHDR(&message, item)) {
        if (item->cmsg_level == IPPROTO_IP && item->cmsg_type == IP_PKTINFO)
            path->local4 = ((struct in_pktinfo *)CMSG_DATA(item))->ipi_spec_dst;
        if (item->cmsg_level == IPPROTO_IPV6 && item->cmsg_type == IPV6_PKTINFO)
            path->local6 = ((struct in6_pktinfo *)CMSG_DATA(item))->ipi6_addr;
    }
    return length;
}

ssize_t lockstep_send_reply(int socket, const void *bytes, size_t length, struct lockstep_return_path path) {
    int is_ipv4 = path.source.ss_family == AF_INET;
    struct in_pktinfo local4 = {.ipi_spec_dst = path.local4};
    struct in6_pktinfo local6 = {.ipi6_addr = path.local6};
    size_t size = is_ipv4 ? sizeof local4 : sizeof local6;
    union control control;
    memset(&control, 0, sizeof control);
    struct iovec part = {(void *)bytes, length};
    struct msghdr message = {
        .msg_name = &path.source, .msg_namelen = path.source_length, .msg_iov = &part, .msg_iovlen = 1,
        .msg_control = &control, .msg_controllen = CMSG_SPACE(size)};
    struct cmsghdr *item = CMSG_FIRSTHDR(&message);
    item->cmsg_level = is_ipv4 ? IPPROTO_IP : IPPROTO_IPV6;
    item->cmsg_type = is_ipv4 ? IP_PKTINFO : IPV6_PKTINFO;
    item->cmsg_len = CMSG_LEN(size);
    memcpy(CMSG_DATA(item), is_ipv4 ? (void *)&local4 : (void *)&local6, size);
    return sendmsg(socket, &message, MSG_DONTWAIT);
}

int lockstep_file_identity(int descriptor, uint64_t *inode, uint64_t *birth) {
    struct statx status;
    if (statx(descriptor, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &status) != 0) return -1;
    *inode = status.stx_ino;
    *birth = status.stx_mask & STATX_BTIME ? (uint64_t)status.stx_btime.tv_sec * 1000000000 + status.stx_btime.tv_nsec : 0;
    return 0;
}
