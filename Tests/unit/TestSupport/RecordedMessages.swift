internal import Glibc

/// Returns the messages in a file below `Tests/unit`, which has one in each line, in hexadecimal. A missing file has none.
///
/// With `LOCKSTEP_RECORD` set, a missing file is written first. One that exists is never changed.
package func recordedMessages(_ path: String, orRecording messages: [[UInt8]]) -> [[UInt8]] {
    let path = "\(checkout)/Tests/unit/\(path)"
    if getenv("LOCKSTEP_RECORD") != nil, let file = fopen(path, "wx") {
        for message in messages {
            fputs(message.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() + "\n", file)
        }
        fclose(file)
    }
    guard let file = fopen(path, "r") else { return [] }
    defer { fclose(file) }
    var text: [UInt8] = []
    while let byte = UInt8(exactly: fgetc(file)) { text.append(byte) }
    return text.split(separator: UInt8(ascii: "\n")).map { line in
        stride(from: line.startIndex, to: line.endIndex, by: 2).compactMap {
            UInt8(String(decoding: line[$0...].prefix(2), as: UTF8.self), radix: 16)
        }
    }
}
