// How the transport sends a packet.
extension KronosnetProtocol {
    /// How much to spend on getting a packet through.
    package enum Urgency: Sendable {
        case normal
        /// Losing the packet could exclude a node. It is sent over every working link, in case one has just failed.
        case membership
        /// The packet has been lost repeatedly. It is sent over every working link, and every second time in the
        /// smallest fragments. Those pass a path that drops large packets, but fare worse on one that drops at random.
        case retransmission

        /// The urgency of a Totem packet that is sent for the first time. Join messages and commit tokens have the
        /// types 3 and 4 in Corosync's `struct totem_message_header`.
        package init(of packet: [UInt8]) {
            self = packet.count > 3 && (packet[3] == 3 || packet[3] == 4) ? .membership : .normal
        }
    }

    /// How to send one outgoing packet: over which links, with which knet header, and in fragments of which size.
    package struct Dispatch {
        /// A route through a relay.
        package struct Detour {
            /// The bytes that precede the knet header of each fragment.
            package var prefix: [UInt8]
            /// The link to the relay.
            package var link: LinkIndex
        }

        /// The links to use. Every fragment is sent over each of them.
        package var links: [LinkIndex]
        /// The relays to use as well.
        package var detours: [Detour]
        package var header: DataHeader
        /// The payload size of every fragment except the last.
        package var fragmentLength: Int

        /// Returns the unencrypted datagrams that carry `packet`, each with its link. This copies the packet, so the
        /// transport cuts Totem's packets in its own buffer instead.
        package func datagrams(of packet: [UInt8]) -> [(bytes: [UInt8], link: LinkIndex)] {
            let fragments = stride(from: 0, to: packet.count, by: fragmentLength).map { start in
                var header = header
                header.fragment = header.fragmentCount == 1 ? 0 : start / fragmentLength + 1
                return Packet.data(header).bytes() + packet[start..<min(packet.count, start + fragmentLength)]
            }
            return links.flatMap { link in fragments.map { ($0, link) } }
                + detours.flatMap { detour in fragments.map { (detour.prefix + $0, detour.link) } }
        }
    }
}
