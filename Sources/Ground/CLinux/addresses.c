#define _GNU_SOURCE
#include "CLinux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

struct address_request {
    struct nlmsghdr header;
    struct ifaddrmsg entry;
    char attributes[3 * RTA_SPACE(sizeof(struct in6_addr))];
};

static void add_attribute(struct address_request *request, unsigned short type, const void *value, size_t size) {
    struct rtattr *attribute = (struct rtattr *)((char *)request + request->header.nlmsg_len);
    *attribute = (struct rtattr){RTA_LENGTH(size), type};
    memcpy(RTA_DATA(attribute), value, size);
    request->header.nlmsg_len += RTA_SPACE(size);
}

static int ask_kernel(const struct nlmsghdr *request) {
    struct {
        struct nlmsghdr header;
        struct nlmsgerr result;
    } reply;
    int descriptor = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (descriptor < 0) return errno;
    // The kernel has queued its reply when send(2) returns.
    bool is_answered = send(descriptor, request, request->nlmsg_len, 0) >= 0
        && recv(descriptor, &reply, sizeof reply, MSG_DONTWAIT) >= 0;
    int failure = is_answered ? -reply.result.error : errno;
    close(descriptor);
    return failure;
}

static int change_address(bool adds, unsigned interface, const char *address, uint8_t prefix_length) {
    int family = strchr(address, ':') ? AF_INET6 : AF_INET;
    size_t size = family == AF_INET6 ? sizeof(struct in6_addr) : sizeof(struct in_addr);
    struct in6_addr bytes;
    if (inet_pton(family, address, &bytes) != 1) return EINVAL;
    struct address_request request = {
        .header = {NLMSG_LENGTH(sizeof request.entry), adds ? RTM_NEWADDR : RTM_DELADDR,
                   NLM_F_REQUEST | NLM_F_ACK | (adds ? NLM_F_CREATE | NLM_F_EXCL : 0), 0, 0},
        .entry = {.ifa_family = family, .ifa_prefixlen = prefix_length, .ifa_index = interface}};
    // IPv4 compares the prefix length only if the request also has IFA_ADDRESS.
    add_attribute(&request, IFA_LOCAL, &bytes, size);
    add_attribute(&request, IFA_ADDRESS, &bytes, size);
    if (adds && family == AF_INET6) {
        request.entry.ifa_flags = IFA_F_NODAD;
        struct ifa_cacheinfo lifetimes = {.ifa_prefered = 0, .ifa_valid = UINT32_MAX};
        add_attribute(&request, IFA_CACHEINFO, &lifetimes, sizeof lifetimes);
    }
    return ask_kernel(&request.header);
}

int lockstep_add_address(unsigned interface, const char *address, uint8_t prefix_length) {
    return change_address(true, interface, address, prefix_length);
}

int lockstep_remove_address(unsigned interface, const char *address, uint8_t prefix_length) {
    return change_address(false, interface, address, prefix_length);
}

int lockstep_promote_secondaries(unsigned interface) {
    // IPV4_DEVCONF_PROMOTE_SECONDARIES from <linux/ip.h>, which conflicts with the C library's headers.
    enum { promote_secondaries = 20 };
    struct {
        struct nlmsghdr header;
        struct ifinfomsg link;
        struct rtattr families, family, settings, setting;
        uint32_t value;
    } request = {
        {sizeof request, RTM_SETLINK, NLM_F_REQUEST | NLM_F_ACK, 0, 0}, {.ifi_index = (int)interface},
        {20, IFLA_AF_SPEC}, {16, AF_INET}, {12, IFLA_INET_CONF}, {8, promote_secondaries}, 1};
    return ask_kernel(&request.header);
}

/// Returns a packet socket that receives nothing. It stays open, because closing one takes many milliseconds.
static int packet_socket(void) {
    static _Atomic int shared = -1;
    if (shared >= 0) return shared;
    int descriptor = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), none = -1;
    if (descriptor >= 0 && !atomic_compare_exchange_strong(&shared, &none, descriptor)) close(descriptor);
    return shared;
}

static int send_arp(unsigned interface, const char *address, const char *hardware) {
    struct ether_arp packet = {.ea_hdr = {htons(ARPHRD_ETHER), htons(ETHERTYPE_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST)}};
    if (inet_pton(AF_INET, address, packet.arp_spa) != 1) return EINVAL;
    memcpy(packet.arp_tpa, packet.arp_spa, sizeof packet.arp_tpa);
    memcpy(packet.arp_sha, hardware, ETH_ALEN);
    struct sockaddr_ll everyone = {AF_PACKET, htons(ETHERTYPE_ARP), (int)interface, .sll_halen = ETH_ALEN};
    memset(everyone.sll_addr, 0xFF, ETH_ALEN);
    int descriptor = packet_socket();
    if (descriptor < 0) return errno;
    return sendto(descriptor, &packet, sizeof packet, 0, (struct sockaddr *)&everyone, sizeof everyone) < 0 ? errno : 0;
}

static int send_advertisement(unsigned interface, const char *address, const char *hardware, bool is_router) {
    struct {
        struct nd_neighbor_advert message;
        struct nd_opt_hdr option;
        char hardware[ETH_ALEN];
    } packet = {.option = {ND_OPT_TARGET_LINKADDR, 1}};
    packet.message.nd_na_type = ND_NEIGHBOR_ADVERT;
    packet.message.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE | (is_router ? ND_NA_FLAG_ROUTER : 0);
    memcpy(packet.hardware, hardware, ETH_ALEN);
    struct sockaddr_in6 source = {AF_INET6, .sin6_scope_id = interface}, everyone = source;
    if (inet_pton(AF_INET6, address, &source.sin6_addr) != 1) return EINVAL;
    packet.message.nd_na_target = source.sin6_addr;
    inet_pton(AF_INET6, "ff02::1", &everyone.sin6_addr);
    int descriptor = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6), hops = 255, yes = 1;
    if (descriptor < 0) return errno;
    // The kernel clears the address's tentative flag a moment after adding it.
    bool is_sent = setsockopt(descriptor, IPPROTO_IPV6, IPV6_FREEBIND, &yes, sizeof yes) == 0
        && setsockopt(descriptor, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof hops) == 0
        && bind(descriptor, (struct sockaddr *)&source, sizeof source) == 0
        && sendto(descriptor, &packet, sizeof packet, 0, (struct sockaddr *)&everyone, sizeof everyone) >= 0;
    int failure = is_sent ? 0 : errno;
    close(descriptor);
    return failure;
}

int lockstep_announce_address(const char *link, const char *address, bool is_router) {
    struct ifreq device = {0};
    strncpy(device.ifr_name, link, IFNAMSIZ - 1);
    int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return errno;
    int failure = ioctl(descriptor, SIOCGIFHWADDR, &device) == 0 ? 0 : errno;
    close(descriptor);
    if (failure != 0) return failure;
    sa_family_t type = device.ifr_hwaddr.sa_family;
    if (type != ARPHRD_ETHER) return type == ARPHRD_INFINIBAND ? EOPNOTSUPP : 0;
    unsigned interface = if_nametoindex(link);
    return strchr(address, ':') ? send_advertisement(interface, address, device.ifr_hwaddr.sa_data, is_router)
                                : send_arp(interface, address, device.ifr_hwaddr.sa_data);
}
