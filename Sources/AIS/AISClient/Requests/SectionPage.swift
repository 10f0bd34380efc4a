internal import AISServices
package import Basics
package import JSONText

/// A part of the list of a checkpoint's sections.
package struct SectionPage: Sendable {
    package struct Section: Sendable {
        package let id: [UInt8]
        /// The expiration time and the time of the last update, in nanoseconds since 1970.
        private let expiration, update: Int64
        private let size: UInt64

        fileprivate init(from reader: inout ByteReader) throws(DecodingFailure) {
            id = try reader.readBytes()
            expiration = try reader.read()
            size = try reader.read()
            update = try reader.read()
        }

        /// The section's description. Times are in seconds since 1970.
        package var json: JSON {
            let expires: JSON? = expiration == .max ? nil : .integer(expiration / 1_000_000_000)
            return .object([
                "id": .string(PercentEncoding.encode(id)), "size": .integer(Int64(clamping: size)),
                "updated": .integer(update / 1_000_000_000), "expires": expires,
            ])
        }
    }

    package let sections: [Section]
    /// Whether further sections follow.
    package let hasMore: Bool

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        sections = try reader.readList(Section.init(from:))
        hasMore = try reader.readFlag()
    }
}
