internal import Basics

/// A list of filters that selects events. The first filter is compared with an event's first pattern, and so on.
///
/// It is encoded as its ID (4 bytes), the flag `skipsExtraFilters` and the list of filters. Each filter is a type
/// (4 bytes) and a pattern.
struct Subscription {
    /// The values of `SaEvtEventFilterTypeT`.
    private enum FilterType: UInt32 {
        case prefix = 1
        case suffix, exact, passAll
    }

    private struct Filter {
        let type: FilterType
        let bytes: [UInt8]

        func matches(_ pattern: [UInt8]) -> Bool {
            switch type {
            case .prefix: pattern.starts(with: bytes)
            case .suffix: pattern.suffix(bytes.count) == bytes[...]
            case .exact: pattern == bytes
            case .passAll: true
            }
        }
    }

    /// The client's ID for the subscription. It is unique within one channel handle.
    let id: UInt32
    /// Whether filters beyond an event's last pattern are skipped, as programs written for OpenAIS expect. Otherwise they
    /// are compared with an empty pattern, as the specification says.
    private let skipsExtraFilters: Bool
    private let filters: [Filter]

    /// Decodes and validates a subscription.
    ///
    /// - Throws: `AISError` or `DecodingFailure`.
    init(from reader: inout ByteReader) throws {
        id = try reader.read()
        skipsExtraFilters = try reader.readFlag()
        filters = try (0..<reader.readPatternCount()).map { _ in
            guard let type = FilterType(rawValue: try reader.read()) else { throw AISError.invalidParameter }
            return Filter(type: type, bytes: try reader.readPattern())
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(skipsExtraFilters)
        writer.writeList(filters) { writer, filter in
            writer.write(filter.type.rawValue)
            writer.writeBytes(filter.bytes)
        }
    }

    func matches(_ event: Event) -> Bool {
        let patterns = event.content.patterns
        guard zip(filters, patterns).allSatisfy({ $0.matches($1) }) else { return false }
        return skipsExtraFilters || filters.dropFirst(patterns.count).allSatisfy { $0.matches([]) }
    }

    /// The approximate memory in bytes that the subscription takes.
    var memory: Int { filters.reduce(EventLimits.recordOverhead) { $0 + EventLimits.patternOverhead + $1.bytes.count } }
}
