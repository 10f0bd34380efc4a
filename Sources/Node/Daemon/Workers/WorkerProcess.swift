internal import CLinux
internal import Glibc
internal import Linux

/// A running worker process and the connection to it, served by an event loop.
final class WorkerProcess {
    let processID: pid_t
    private let loop: EventLoop
    private let requests: Int32
    private let answers: Int32
    private let exitDescriptor: Int32
    private let received: (WorkerFrame) -> Void
    private let ended: (String) -> Void
    private var unsent: [UInt8] = []
    private var reader = WorkerFrameReader()
    private var buffer = [UInt8](repeating: 0, count: 64 << 10)
    private var isClosed = false

    /// Starts the program.
    ///
    /// - Parameter ended: called with a reason when the worker dies or breaks the protocol, at most once, and not after
    ///   ``close()``.
    init(
        program: String, arguments: [String], loop: EventLoop, received: @escaping (WorkerFrame) -> Void,
        ended: @escaping (String) -> Void
    ) throws(SystemCallFailure) {
        var request: [Int32] = [-1, -1]
        var answer: [Int32] = [-1, -1]
        if lockstep_socket_pair(&request) != 0 { throw .latest("socketpair") }
        if lockstep_pipe(&answer) != 0 {
            let failure = SystemCallFailure.latest("pipe2")
            for end in request { Glibc.close(end) }
            throw failure
        }
        var child = Subprocess(program, environment: [], mode: .isolated)
        child.commandLine = arguments
        (child.input, child.output) = (.descriptor(request[1]), .descriptor(answer[1]))
        child.errorOutput = .descriptor(STDERR_FILENO)
        let process: pid_t
        let notice: Int32
        do throws(SystemCallFailure) {
            defer { for end in [request[1], answer[1]] { Glibc.close(end) } }
            process = try child.start()
            notice = lockstep_pidfd_open(process)
            if notice < 0 { throw .latest("pidfd_open") }
        } catch {
            for end in [request[0], answer[0]] { Glibc.close(end) }
            throw error
        }
        processID = process
        self.loop = loop
        requests = request[0]
        answers = answer[0]
        exitDescriptor = notice
        self.received = received
        self.ended = ended
        try loop.watch(answers, for: .readable) { [weak self] _ in self?.receive() }
        try loop.watch(exitDescriptor, for: .readable) { [weak self] _ in self?.reap() }
    }

    deinit { close() }

    func send(_ frame: WorkerFrame) {
        unsent += frame.bytes
        flush()
    }

    private func flush() {
        while !unsent.isEmpty {
            let count = Glibc.send(requests, unsent, unsent.count, Int32(MSG_NOSIGNAL))
            if count < 0, errno == EINTR { continue }
            if count < 0, errno == EAGAIN {
                try? loop.watch(requests, for: .writable) { [weak self] _ in self?.flush() }
                return
            }
            // The connection is closed. The worker's exit is reported separately.
            if count < 0 { break }
            unsent.removeFirst(count)
        }
        unsent = []
        loop.unwatch(requests)
    }

    private func receive() {
        let count = read(answers, &buffer, buffer.count)
        if count < 0, errno == EAGAIN || errno == EINTR { return }
        if count <= 0 {
            loop.unwatch(answers)
            return
        }
        reader.append(buffer[..<count])
        do {
            while !isClosed, let frame = try reader.next() { received(frame) }
        } catch { end("invalid reply: \(error)") }
    }

    private func reap() {
        // Process whatever the worker wrote before it exited.
        receive()
        var status: Int32 = 0
        guard !isClosed, waitpid(processID, &status, WNOHANG) == processID else { return }
        isReaped = true
        switch Subprocess.Termination(waitStatus: status) {
        case .exited(let code): end("exit status \(code)")
        case .signaled(let signal): end("signal \(signal)")
        }
    }

    private var isReaped = false

    private func end(_ reason: String) {
        if isClosed { return }
        close()
        ended(reason)
    }

    /// Kills the worker if it is still running.
    func close() {
        if isClosed { return }
        isClosed = true
        for descriptor in [requests, answers, exitDescriptor] {
            loop.unwatch(descriptor)
            Glibc.close(descriptor)
        }
        if !isReaped {
            kill(processID, SIGKILL)
            loop.reapLater(processID)
        }
    }
}
