internal import Kronosnet
internal import PacketCryptography

/// The buffer in which a packet is fragmented and encrypted. The fragments are stored back to back, ready to send.
final class FragmentBuffer {
    /// The buffer size in bytes. It fits the largest packet even when that is split into the smallest fragments,
    /// including the encryption overhead.
    private static let size = WireFormat.contentLimit + 256 * 144

    private let memory: UnsafeMutableRawBufferPointer

    init() { memory = .allocate(byteCount: Self.size, alignment: 64) }
    deinit { memory.deallocate() }

    /// Fragments stored back to back.
    struct Fragments {
        var bytes: UnsafeRawBufferPointer
        /// The length of each fragment except the last.
        var segment: Int
        var count: Int
        /// The number of bytes that encryption added.
        var overhead: Int
    }

    /// Splits a packet into fragments and encrypts each one. The result points into this buffer, so it is valid only
    /// until the next call.
    ///
    /// - Parameters:
    ///   - target: the destination node, which is written into the packet's header.
    ///   - prefix: the bytes that precede each fragment if it is relayed.
    /// - Returns: `nil` if the packet is shorter than a header or does not fit.
    func cut(
        _ packet: UnsafeRawBufferPointer, for target: UInt32, as dispatch: KronosnetProtocol.Dispatch,
        prefix: [UInt8] = [], sealedBy cipher: PacketCipher?
    ) -> Fragments? {
        var header = dispatch.header
        let saltSize = cipher?.saltSize ?? 0
        guard min(packet.count, dispatch.fragmentLength) >= PacketTarget.end else { return nil }
        var (written, segment, plain, start) = (0, 0, 0, 0)
        for fragment in 1...max(1, header.fragmentCount) {
            header.fragment = header.fragmentCount == 1 ? 0 : fragment
            let content = packet[start..<min(packet.count, start + dispatch.fragmentLength)]
            let length = prefix.count + WireFormat.dataHeaderLength + content.count
            guard !content.isEmpty, written + saltSize + length <= memory.count else { return nil }
            let place = UnsafeMutableRawBufferPointer(rebasing: memory[written...])
            if !prefix.isEmpty { UnsafeMutableRawBufferPointer(rebasing: place[saltSize...]).copyBytes(from: prefix) }
            let inside = UnsafeMutableRawBufferPointer(rebasing: place[saltSize + prefix.count..<saltSize + length])
            header.write(to: inside)
            UnsafeMutableRawBufferPointer(rebasing: inside[WireFormat.dataHeaderLength...]).copyMemory(
                from: UnsafeRawBufferPointer(rebasing: content))
            if start == 0 {
                inside.storeBytes(
                    of: target, toByteOffset: WireFormat.dataHeaderLength + PacketTarget.offset, as: UInt32.self)
            }
            guard let sealed = cipher.map({ $0.seal(place, length: length) }) ?? length else { return nil }
            if fragment == 1 { segment = sealed }
            written += sealed
            plain += length
            start = content.endIndex
        }
        return Fragments(
            bytes: UnsafeRawBufferPointer(rebasing: memory[..<written]), segment: segment, count: header.fragmentCount,
            overhead: written - plain)
    }

    /// Encrypts a control packet, such as a ping.
    func seal(_ packet: [UInt8], by cipher: PacketCipher?) -> UnsafeRawBufferPointer? {
        let saltSize = cipher?.saltSize ?? 0
        guard saltSize + packet.count <= memory.count else { return nil }
        UnsafeMutableRawBufferPointer(rebasing: memory[saltSize..<saltSize + packet.count]).copyBytes(from: packet)
        guard let length = cipher.map({ $0.seal(memory, length: packet.count) }) ?? packet.count else { return nil }
        return UnsafeRawBufferPointer(rebasing: memory[..<length])
    }
}
