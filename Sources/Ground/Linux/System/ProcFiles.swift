internal import Glibc

/// The environment with which a process started, unless it has overwritten it since.
package struct ProcessEnvironment {
    private let entries: [ArraySlice<UInt8>]

    /// Reads the environment, which blocks while the process waits for a page from an unresponsive file system.
    package init(of process: Int32) { entries = procStrings("/proc/\(process)/environ", limit: 4 << 20) }

    package subscript(name: String) -> String? {
        let prefix = Array("\(name)=".utf8)
        return entries.first { $0.starts(with: prefix) }.map {
            String(decoding: $0.dropFirst(prefix.count), as: UTF8.self)
        }
    }
}

/// Returns the first null-terminated strings in a file of /proc.
package func procStrings(_ path: String, limit: Int = 64 << 10) -> [ArraySlice<UInt8>] {
    ((try? File(path, flags: O_RDONLY).read(upTo: limit)) ?? []).split(separator: 0)
}

/// Returns the target of a symbolic link, or `nil` if it cannot be read.
package func linkTarget(_ path: String) -> String? {
    var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let length = readlink(path, &buffer, buffer.count)
    return length > 0 ? String(decoding: buffer[..<length], as: UTF8.self) : nil
}

/// Returns the path from which this process's executable was started. After an upgrade, the new release is there.
package func installedProgramPath() -> String? {
    // The kernel adds this once the file has been replaced.
    let mark = " (deleted)"
    return linkTarget("/proc/self/exe").map { $0.hasSuffix(mark) ? String($0.dropLast(mark.count)) : $0 }
}

/// Returns the directory of this process's executable, followed by its parent directories, innermost first.
package func directoriesAboveProgram() -> [String] {
    var parts = (installedProgramPath() ?? "").split(separator: "/")
    var directories: [String] = []
    while parts.popLast() != nil, !parts.isEmpty { directories.append("/" + parts.joined(separator: "/")) }
    return directories
}

/// Returns the arguments of this process, beginning with its name.
package func processArguments() -> [String] {
    // Swift finds them through `environ`, and so finds none if a preloaded library has added a variable.
    guard CommandLine.arguments.isEmpty else { return CommandLine.arguments }
    let bytes = ((try? File("/proc/self/cmdline", flags: O_RDONLY).read(upTo: 16 << 20)) ?? []).dropLast()
    return bytes.split(separator: 0, omittingEmptySubsequences: false).map { String(decoding: $0, as: UTF8.self) }
}
