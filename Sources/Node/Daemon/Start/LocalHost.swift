internal import Glibc
internal import Linux

/// The name and addresses of this host.
enum LocalHost {
    static var hostName: String {
        var buffer = [CChar](repeating: 0, count: 256)
        guard gethostname(&buffer, buffer.count - 1) == 0 else { return "" }
        return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    /// The addresses of all interfaces, as text.
    static var addresses: [String] { InterfaceAddress.ofLocalHost().map(\.address) }

    /// Resolves a host name to addresses. May block on a DNS query.
    static func addresses(of name: String) -> [String] { ((try? HostAddress.all(of: name)) ?? []).compactMap(\.text) }
}
