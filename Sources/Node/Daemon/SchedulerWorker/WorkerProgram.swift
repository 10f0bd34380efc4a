internal import Basics
internal import CIB
internal import CLinux
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ResourceManager
internal import Scheduler
internal import TransitionGraph
internal import XMLTree

/// The main loop of the scheduler worker. It reads requests from standard input and replies on standard output until
/// the input ends.
///
/// If a CIB makes the scheduler crash, hang or exhaust memory, the daemon is unaffected.
enum WorkerProgram {
    /// Serves scheduler requests until standard input ends, and returns the exit status.
    ///
    /// - Parameter inputDirectory: the directory in which to save scheduler inputs, or `nil` to save none.
    static func run(inputDirectory: String? = nil) -> Int32 {
        // Otherwise `ps` and `top` would show "exe", because the worker is started through /proc/self/exe.
        lockstep_name_thread("lockstep-sched")
        // The daemon's end is non-blocking, but the worker's end must block.
        _ = fcntl(STDIN_FILENO, F_SETFL, fcntl(STDIN_FILENO, F_GETFL) & ~O_NONBLOCK)
        var reader = WorkerFrameReader()
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        let archive = inputDirectory.flatMap { try? InputArchiver(directory: $0) }
        var copy = WorkerCIBCopy()
        while true {
            do {
                while let frame = try reader.next() {
                    let (answer, computed) = answer(to: frame, &copy)
                    if !writeAll(STDOUT_FILENO, answer.bytes) { return DaemonFailure.Status.failure.rawValue }
                    if let computed {
                        archive?.keep(
                            computed.input.cib, number: frame.number, series: computed.series,
                            limit: computed.limit, at: computed.input.now)
                    }
                }
            } catch {
                return DaemonFailure.Status.failure.rawValue
            }
            let count = read(STDIN_FILENO, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            if count <= 0 { return 0 }
            reader.append(buffer[..<count])
        }
    }

    /// The input of a successful scheduler run, and how to archive it.
    private struct Computed {
        var input: SchedulerInput
        var series: SchedulerInputSeries
        var limit: Int
    }

    /// Runs the scheduler for one request. Returns the reply to send and, if the run succeeded, the scheduler input to
    /// archive.
    private static func answer(to frame: WorkerFrame, _ copy: inout WorkerCIBCopy) -> (WorkerFrame, Computed?) {
        do {
            let request = try copy.take(frame)
            let (document, _) = try CIBDocument.readableForm(of: request.document)
            let options = SchedulerOptions(transitionID: Int(clamping: frame.number))
            var input = SchedulerInput(cib: document, now: request.now, options: options)
            input.utcOffset = utcOffset(at: request.now)
            let output = schedule(input)
            var content: [UInt8] = []
            ComputedSchedule(output, for: input).xml.write(to: &content, indentation: nil)
            let computed = Computed(
                input: input, series: output.series, limit: output.seriesLimit ?? SchedulerInputName.kept)
            return (WorkerFrame(kind: .computed, number: frame.number, content: content), computed)
        } catch {
            let reason = "cannot read the CIB: \(error)"
            return (WorkerFrame(kind: .failed, number: frame.number, content: Array(reason.utf8)), nil)
        }
    }

    /// Returns this node's offset from UTC in seconds. Time-based rules are evaluated in this zone.
    static func utcOffset(at moment: WallTime) -> Int64 {
        var seconds = time_t(moment.seconds)
        var local = tm()
        return localtime_r(&seconds, &local) == nil ? 0 : Int64(local.tm_gmtoff) / 60 * 60
    }
}
