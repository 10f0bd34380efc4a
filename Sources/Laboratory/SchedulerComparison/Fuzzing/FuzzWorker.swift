internal import Glibc
internal import XMLTree

/// Fuzzes a subset of the seeds. It prints each seed before using it, so that a crash can be attributed to that seed.
///
/// The output is `# SEED` before each CIB, `! SEED TEXT` after an invariant violation, and `= SEED REASON` after a CIB
/// that is not expected to converge.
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

    /// Limits CPU time, which does not depend on system load. SIGPROF is not handled, so it kills the process. Zero
    /// removes the limit.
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
