internal import Glibc
internal import XMLTree

/// Fuzzes the scheduler with a subset of the seeds, and reports to the parent process on standard output:
///
/// | Line | Meaning |
/// |---|---|
/// | `# SEED` | Work on this seed begins. If the process crashes, the last such line identifies the seed. |
/// | `! SEED TEXT` | An invariant was violated. |
/// | `= SEED REASON` | The cluster never became idle, for a known reason. |
struct FuzzWorker {
    var seeds: StrideThrough<UInt64>
    var files: [String] = []
    /// The CPU time limit per CIB, in seconds.
    var limit: UInt32 = 20

    /// The worker's address space limit, in bytes. It is well above what any realistic CIB needs.
    private static let memoryLimit: UInt = 4 << 30

    func run() -> Int32 {
        var memory = rlimit(rlim_cur: Self.memoryLimit, rlim_max: Self.memoryLimit)
        if getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &memory) == 0 {
            memory.rlim_cur = Self.memoryLimit
            setrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &memory)
        }
        let bases = FuzzFiles.read(files)
        for seed in seeds {
            say("# \(seed)")
            let document = FuzzedCIB(seed: seed, bases: bases)
            allow(seconds: limit)
            let (violations, exception) = FuzzedSchedule.evaluate(document.cib, seed: seed)
            allow(seconds: 0)
            if let exception { say("= \(seed) \(exception)") }
            if !violations.isEmpty { say("! \(seed) \(violations.prefix(3).joined(separator: "; "))") }
        }
        return 0
    }

    /// Kills this process (with SIGPROF) once it has used the given number of seconds of CPU time. Zero removes the
    /// limit. CPU time is used because, unlike elapsed time, it does not depend on the system load.
    private func allow(seconds: UInt32) {
        var timer = itimerval()
        timer.it_value.tv_sec = Int(seconds)
        setitimer(__itimer_which_t(ITIMER_PROF.rawValue), &timer, nil)
    }

    private func say(_ line: String) {
        print(line)
        fflush(nil)
    }
}

/// Loads the CIB files that the fuzzer mutates.
enum FuzzFiles {
    static func read(_ names: [String]) -> [XMLElement] {
        names.compactMap { name in
            guard let bytes = contents(of: name), var cib = try? XMLElement(parsing: bytes) else { return nil }
            if cib.child("status") == nil { cib.children.append(XMLElement("status")) }
            return cib
        }
    }
}
