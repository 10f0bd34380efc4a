import Testing

/// C functions are called through their headers, so that the compiler checks every signature.
@Suite struct ForeignFunctionRules {
    /// To load a library on demand, add a C target that uses `LATE_OPTIONAL`, such as `CPAM`.
    @Test func sourcesCallCFunctionsOnlyThroughHeaders() {
        let forbidden = ["dlsym", "dlvsym", "lockstep_late_symbol", "unsafeBitCast", "@_silgen_name", "@_extern"]
        for file in SourceRules.sources {
            for (number, line) in file.lines.enumerated() {
                for word in forbidden where line.includes(word) {
                    Issue.record("\(file.testDescription):\(number + 1) uses \(word), which bypasses the C header")
                }
            }
        }
    }
}
