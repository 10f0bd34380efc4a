/// Why the bytes of a file or of standard input are not text.
package struct TextFailure: Error, Equatable, CustomStringConvertible {
    /// From 1, or 0 if the failure concerns the whole input.
    package let line: Int
    package let reason: String
    package let advice: String?

    package var description: String { (line > 0 ? "line \(line): " : "") + reason + (advice.map { ". " + $0 } ?? "") }
}

/// The one way from the bytes that users give us to text.
package enum UserText {
    /// Twice the size of the largest CIB, whose statements are shorter than its XML.
    package static let sizeLimit = 64 << 20
    package static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
    /// What stands for bytes that are not UTF-8, in the result of `decode` and in the arguments of a program.
    package static let replacement: Unicode.Scalar = "\u{fffd}"

    /// Returns the text that UTF-8 bytes encode, without a byte-order mark.
    ///
    /// - Parameter replacesInvalid: Whether invalid bytes become `replacement` instead of an error. This is for the files
    ///   that a daemon needs to start, where a comment in another encoding does no harm.
    package static func decode(_ bytes: [UInt8], replacesInvalid: Bool = false) throws(TextFailure) -> String {
        guard bytes.count <= sizeLimit else {
            throw TextFailure(
                line: 0, reason: "the text is larger than the limit of \(sizeLimit >> 20) MiB", advice: nil)
        }
        guard !bytes.starts(with: [0xff, 0xfe]), !bytes.starts(with: [0xfe, 0xff]) else {
            throw TextFailure(line: 0, reason: "the encoding is UTF-16, not UTF-8", advice: conversion(from: "UTF-16"))
        }
        let content = bytes.dropFirst(bytes.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
        let text =
            replacesInvalid ? String(decoding: content, as: UTF8.self) : String(validating: content, as: UTF8.self)
        if let zero = content.firstIndex(of: 0) {
            throw TextFailure(
                line: lastLine(of: content[..<zero]),
                reason: "found a zero byte, so this is UTF-16 or binary data, not UTF-8",
                advice: nil)
        }
        guard let text else {
            throw TextFailure(
                line: lastLine(of: content),
                reason: "the text is not valid UTF-8; its encoding may be Windows-1252 or Latin-1",
                advice: conversion(from: "WINDOWS-1252"))
        }
        return text
    }

    private static func conversion(from encoding: String) -> String {
        "Save it as UTF-8, or convert it with: iconv -f \(encoding) -t UTF-8"
    }

    /// Returns the number of the line on which the valid part of `bytes` ends.
    private static func lastLine(of bytes: ArraySlice<UInt8>) -> Int {
        var line = 1
        _ = transcode(bytes.makeIterator(), from: UTF8.self, to: UTF32.self, stoppingOnError: true) {
            if $0 == UInt32(UInt8(ascii: "\n")) { line += 1 }
        }
        return line
    }
}

/// The content of a file that may be either XML or lines of text.
package enum TextOrXML: Equatable {
    case text(String)
    /// Not decoded, because XML declares its own encoding.
    case xml([UInt8])

    package init(_ bytes: [UInt8]) throws(TextFailure) {
        // A byte-order mark and white space have no visible ASCII character in any encoding.
        let first = bytes.prefix(64 << 10).first { $0 > 0x20 && $0 < 0x7f }
        self = first == UInt8(ascii: "<") ? .xml(bytes) : .text(try UserText.decode(bytes))
    }

    package var isXML: Bool { if case .xml = self { true } else { false } }
}
