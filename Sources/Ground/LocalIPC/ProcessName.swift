internal import Glibc
internal import Linux

/// Returns a process's name from /proc/PID/comm, or an empty string if the process is gone or not visible.
///
/// - Source: proc(5): the file holds at most 15 bytes and a newline.
func processName(_ process: pid_t) -> String {
    let name = (try? File.read("/proc/\(process)/comm", limit: 64)) ?? []
    return String(decoding: name.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
}
