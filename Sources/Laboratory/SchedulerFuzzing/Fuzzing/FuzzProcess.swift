internal import Glibc
internal import Linux

/// A child process that runs a `FuzzWorker` on a subset of the seeds and reports its results line by line.
struct FuzzProcess {
    /// The read end of the pipe that carries the child's output.
    let output: Int32
    /// The seed that the child is working on.
    private(set) var seed: UInt64
    private let child: pid_t
    private var unfinished: [UInt8] = []

    /// Starts a worker process with the given arguments. Returns `nil` if it cannot be started.
    init?(arguments: [String], firstSeed: UInt64) {
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else { return nil }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(ends[1]) }
        var program = Subprocess("/proc/self/exe")
        (program.commandLine, program.output) = (["fuzz"] + arguments, .descriptor(ends[1]))
        guard let process = try? program.start() else {
            close(ends[0])
            return nil
        }
        (child, output, seed) = (process, ends[0], firstSeed)
    }

    /// Passes each complete line of new output to the closure. Returns `false` at end of file.
    mutating func read(_ line: (String) -> Void) -> Bool {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        let count = Glibc.read(output, &buffer, buffer.count)
        if count < 0, errno == EINTR { return true }
        guard count > 0 else { return false }
        unfinished += buffer[..<count]
        var rest = unfinished[...]
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            let text = String(decoding: rest[..<end], as: UTF8.self)
            if text.hasPrefix("# "), let seed = UInt64(text.dropFirst(2)) { self.seed = seed }
            line(text)
            rest = rest[(end + 1)...]
        }
        unfinished = Array(rest)
        return true
    }

    /// Waits for the process to exit. Returns the signal that killed it, if any.
    func finish() -> Int32? {
        close(output)
        return if case .signaled(let signal)? = try? Subprocess.wait(for: child) { signal } else { nil }
    }
}
