internal import Glibc

/// Installs signal handlers that print the seeds being simulated if the process crashes, so that the crash can be
/// reproduced.
enum CrashReport {
    static let threadSlotCount = 64
    /// The current seed of each thread. It is kept in raw memory because a signal handler reads it.
    nonisolated(unsafe) private static let seeds: UnsafeMutablePointer<UInt64> = {
        let seeds = UnsafeMutablePointer<UInt64>.allocate(capacity: threadSlotCount)
        seeds.initialize(repeating: 0, count: threadSlotCount)
        return seeds
    }()

    static func install() {
        _ = seeds
        for number in [SIGILL, SIGTRAP, SIGSEGV, SIGABRT, SIGBUS] {
            signal(number) { number in
                CrashReport.tell()
                signal(number, SIG_DFL)
                raise(number)
            }
        }
    }

    static func begins(_ seed: UInt64, in place: Int) { seeds[place % threadSlotCount] = seed }

    /// Prints the seeds without allocating heap memory, because the process may be in any state.
    private static func tell() {
        write("\nlockstep-simulator: crashed while running these seeds:")
        for place in 0..<threadSlotCount where seeds[place] != 0 {
            withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { text in
                var (value, start) = (seeds[place], text.count)
                repeat {
                    start -= 1
                    text[start] = UInt8(ascii: "0") + UInt8(value % 10)
                    value /= 10
                } while value > 0
                start -= 1
                text[start] = UInt8(ascii: " ")
                _ = Glibc.write(2, text.baseAddress?.advanced(by: start), text.count - start)
            }
        }
        write("\n")
    }

    private static func write(_ text: StaticString) { _ = Glibc.write(2, text.utf8Start, text.utf8CodeUnitCount) }
}
