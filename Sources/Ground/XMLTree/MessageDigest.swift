internal import CLateLibraries

/// Returns the MD5 digest as 32 lower-case hexadecimal digits. It is for Pacemaker-compatible change detection, never
/// for security.
package func md5Digest(of bytes: [UInt8]) -> String {
    var digest = [UInt8](repeating: 0, count: 16)
    lockstep_md5(bytes, bytes.count, &digest)
    let digits = Array("0123456789abcdef".utf8)
    return String(decoding: digest.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
}
