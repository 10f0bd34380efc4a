/// The 40-byte header that precedes every Pacemaker IPC message, in both directions. Numbers are in host byte order.
///
/// - Source: The messages of Pacemaker's clients and daemons, which use one format up to 3.0.0 and another since 3.0.1.
struct MessageHeader: Equatable {
    enum Form: Equatable {
        /// The format up to Pacemaker 3.0.0, which compresses long messages with bzip2. `compressedSize` is the
        /// compressed length, or 0 if there is no compression.
        case whole(compressedSize: UInt32 = 0)
        /// The format since Pacemaker 3.0.1, which splits long messages into parts, numbered from 0. Each part ends
        /// with a NUL byte.
        case parts(number: UInt16 = 0)
    }

    static let size = 40
    /// The value of the header's version field, which is the same in both formats. Other values are rejected.
    private static let version: UInt8 = 1

    enum Flags {
        static let isCompressed: UInt32 = 1
        /// The client is waiting for a response with the same message number.
        static let wantsResponse: UInt32 = 0x200
        static let isEvent: UInt32 = 0x10000
        static let isPart: UInt32 = 0x80000
        static let isLastPart: UInt32 = 0x100000
    }

    var form: Form
    var number: Int32
    /// The length of the text, or of this part, including the terminating NUL.
    var textSize: UInt32
    var flags: UInt32

    /// The message number if the client is waiting for a response, and otherwise `nil`.
    var requestNumber: Int32? { flags & Flags.wantsResponse != 0 ? number : nil }

    init(_ form: Form, number: Int32, textSize: Int, flags: UInt32) {
        self.form = form
        self.number = number
        self.textSize = UInt32(clamping: textSize)
        self.flags = flags
    }

    /// Parses the header at the start of a message. Returns `nil` if the message is too short or has an unknown
    /// version.
    init?(_ message: ArraySlice<UInt8>) {
        guard message.count >= Self.size else { return nil }
        func number<Number: FixedWidthInteger & BitwiseCopyable>(_ offset: Int) -> Number {
            message.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: Number.self) }
        }
        self.number = number(0)
        textSize = number(24)
        // Each format stores its version at an offset where the other has zeros or a flags value below 2^16.
        switch (number(32) as UInt8, number(36) as UInt8) {
        case (_, Self.version):
            form = .whole(compressedSize: number(28))
            flags = number(32)
        case (Self.version, 0):
            form = .parts(number: number(34))
            flags = number(28)
        default: return nil
        }
    }

    var bytes: [UInt8] {
        var bytes = [UInt8](repeating: 0, count: Self.size)
        bytes.withUnsafeMutableBytes { bytes in
            bytes.storeBytes(of: number, toByteOffset: 0, as: Int32.self)
            bytes.storeBytes(of: textSize, toByteOffset: 24, as: UInt32.self)
            var size = textSize
            switch form {
            case .whole(let compressedSize):
                if compressedSize > 0 { size = compressedSize }
                bytes.storeBytes(of: compressedSize, toByteOffset: 28, as: UInt32.self)
                bytes.storeBytes(of: flags, toByteOffset: 32, as: UInt32.self)
                bytes.storeBytes(of: Self.version, toByteOffset: 36, as: UInt8.self)
            case .parts(let part):
                bytes.storeBytes(of: flags, toByteOffset: 28, as: UInt32.self)
                bytes.storeBytes(of: Self.version, toByteOffset: 32, as: UInt8.self)
                bytes.storeBytes(of: part, toByteOffset: 34, as: UInt16.self)
            }
            bytes.storeBytes(of: UInt32(Self.size) &+ size, toByteOffset: 8, as: UInt32.self)
        }
        return bytes
    }
}
