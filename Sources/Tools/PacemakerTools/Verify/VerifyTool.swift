internal import Basics
internal import CIB
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Runs `crm_verify`, which checks a configuration for problems that would keep the cluster from working.
///
/// - Parameters:
///   - words: the arguments, without the tool's name.
///   - host: the tool's input and output.
/// - Returns: 0 if valid, 78 if invalid, 76 if the input is not a CIB, 1 if it cannot be read, or 64 for invalid
///   arguments.
/// - Source: crm_verify(8) of Pacemaker 2.1.5. Schema violations use Lockstep's own wording, which gives the file,
///   line, element and expected content.
package func runVerifyTool(_ words: [String], _ host: ToolHost) -> Int32 {
    switch VerifyTool.description.start(words, host) {
    case .done(let code): return code
    case .arguments(let arguments):
        guard var output = ToolOutputWriter("crm_verify", words, arguments, host) else {
            return ExitCode.failure.rawValue
        }
        let tool = VerifyTool(arguments: arguments, host: host) { message in
            if output.output.form == .xml {
                output.output.problem(message)
            } else if !arguments.has("quiet") {
                host.console.plainError(message + "")
            }
        }
        let code = tool.run()
        return output.finish(code)
    }
}

private struct VerifyTool {
    let arguments: ToolArguments
    let host: ToolHost
    /// Reports a problem to the user.
    let report: (String) -> Void

    /// XML output always contains the details, because pcs shows them from there.
    private var isXML: Bool { arguments.value("output-as") == "xml" }

    private struct Refusal: Error {
        var code: ExitCode
        var message: String
    }

    private enum Verdict { case sound, doubtful, faulty }

    func run() -> ExitCode {
        do throws(Refusal) {
            let (root, place) = try readConfiguration()
            guard let root else { return conclude(.faulty) }
            guard root.name.lowercased() == "cib" else {
                throw Refusal(
                    code: .protocolError,
                    message: "This tool can only check complete configurations (i.e. those starting with <cib>).")
            }
            if let path = arguments.value("save-xml"), !host.save(root.formatted(), path) {
                throw Refusal(code: .cannotCreate, message: "Couldn't write \(path)")
            }
            return conclude(checkConfiguration(root, place))
        } catch {
            report("crm_verify: \(error.message)")
            return error.code
        }
    }

    // MARK: - Reading

    /// Reads the CIB. If it is not well-formed, reports the error and returns a `nil` root.
    private func readConfiguration() throws(Refusal) -> (root: XMLElement?, place: String) {
        if arguments.has("live-check") {
            switch host.clusterCIB() {
            case .success(let bytes): return (try parse(bytes, "cluster"), "cluster")
            case .failure(let failure):
                throw Refusal(code: failure.exit, message: "CIB query failed: " + failure.exit.message)
            }
        }
        if let path = arguments.value("xml-file") {
            return (try parse(read(path, or: "Couldn't parse input file: \(path)"), path), path)
        }
        if let text = arguments.value("xml-text") {
            guard !text.isEmpty else { throw Refusal(code: .failure, message: "Couldn't parse input string: ") }
            return (try parse(Array(text.utf8), ""), "")
        }
        guard arguments.has("xml-pipe") else {
            throw Refusal(
                code: .failure, message: "No configuration source specified.  Use --help for usage information.")
        }
        return (try parse(read("-", or: "Couldn't parse input from STDIN."), ""), "")
    }

    /// Returns the content of an XML file. `complaint` is Pacemaker's message for any other file.
    private func read(_ path: String, or complaint: String) throws(Refusal) -> [UInt8] {
        let bytes: [UInt8]
        do { bytes = try host.read(path) } catch {
            throw Refusal(code: .failure, message: complaint + (error.code == .noInput ? "" : "\n\(error)"))
        }
        guard (try? TextOrXML(bytes))?.isXML == true else { throw Refusal(code: .failure, message: complaint) }
        return bytes
    }

    private func parse(_ bytes: [UInt8], _ place: String) throws(Refusal) -> XMLElement? {
        do { return try XMLElement(parsing: bytes) } catch {
            report(position(place, error.line) + "parser error : \(error.message)")
            return nil
        }
    }

    private func position(_ place: String, _ line: Int) -> String {
        (place.isEmpty ? "" : place + ":") + (line > 0 ? "\(line): " : place.isEmpty ? "" : " ")
    }

    // MARK: - Checking

    private func checkConfiguration(_ root: XMLElement, _ place: String) -> Verdict {
        if !arguments.has("live-check") {
            do { try CIBLimits.check(cib: root, asOneChange: true) } catch {
                report(position(place, error.line) + error.message)
                return .faulty
            }
        }
        if let failure = schemaFailure(root) {
            if !failure.message.isEmpty {
                report(position(place, failure.line) + failure.message)
            }
            log("main", .error, "CIB did not pass schema validation")
            return .faulty
        }
        let readable: XMLElement
        do throws(CIBFailure) {
            let (form, warnings) = try CIBDocument.readableForm(of: root)
            readable = form
            for warning in warnings where arguments.verbosity > 1 { report("WARNING: \(warning)") }
        } catch {
            report("\(error.message)")
            return .faulty
        }
        if DeclaredSchema(readable) == .unchecked {
            report(
                "Schema validation of configuration is disabled (enabling is encouraged and prevents common "
                    + "misconfigurations)")
        }
        var verdict = Verdict.sound
        for problem in ConfigurationReview(readable).run() {
            log(problem.origin, problem.severity, problem.message)
            guard problem.isFault else { continue }
            if problem.severity == .error { verdict = .faulty } else if verdict == .sound { verdict = .doubtful }
        }
        for problem in CIBProblem.ineffectiveSettings(in: readable) {
            // Front ends pipe in the CIB, warn about such options themselves, and treat any additional output as an
            // error.
            if problem.severity == .warning, arguments.has("xml-pipe") { continue }
            report("crm_verify: \(problem.severity.rawValue): \(problem.message)")
            if problem.severity == .error, verdict == .sound { verdict = .faulty }
        }
        for node in unfenceableNodes(readable) {
            log("schedule_fencing_and_shutdowns", .warning, "Node \(node) is unclean but cannot be fenced")
            if verdict == .sound { verdict = .doubtful }
        }
        return verdict
    }

    /// Returns the nodes that are unclean but cannot be fenced, because quorum or a fence device is missing. As in
    /// Pacemaker, no other outcome of running the scheduler makes `crm_verify` report a problem.
    private func unfenceableNodes(_ root: XMLElement) -> [String] {
        guard root.child("status") != nil else { return [] }
        let clock = host.clock()
        var input = SchedulerInput(cib: CIBDocument.upgradedRoot(of: root), now: WallTime(seconds: clock.seconds))
        input.utcOffset = clock.offset
        return findUnfenceableNodes(input)
    }

    private func schemaFailure(_ root: XMLElement) -> CIBFailure? {
        if case .unknown(let name) = DeclaredSchema(root) {
            return CIBFailure(
                .unknownSchema, "cib has validate-with=\"\(name)\", which is not a known schema",
                line: Int(root.line))
        }
        do throws(CIBFailure) {
            try CIBDocument.validate(root)
            return nil
        } catch {
            return error
        }
    }

    private func log(_ origin: String, _ severity: CIBProblem.Severity, _ message: String) {
        if isXML { return report("\(severity.rawValue): \(message)") }
        guard !arguments.has("quiet"), arguments.verbosity >= (severity == .error ? 1 : 2) else { return }
        host.log(origin, severity.rawValue, message)
    }

    private func conclude(_ verdict: Verdict) -> ExitCode {
        let hint = arguments.verbosity > 0 || isXML ? "" : "\n-V may provide more details"
        switch verdict {
        case .sound: return .ok
        case .doubtful:
            report("crm_verify: Warnings found during check: config may not be valid\(hint)")
        case .faulty:
            report("crm_verify: Errors found during check: config not valid\(hint)")
        }
        return .configuration
    }
}

extension VerifyTool {
    fileprivate static let description = ToolDescription(
        name: "crm_verify",
        summary: """
            crm_verify - Find mistakes in a CIB

            Validates a whole CIB against its schema, and then looks for settings that are
            invalid, deprecated or in conflict with each other. Add -V to list the errors,
            or -VV to list the warnings too.
            """,
        groups: [
            ToolDescription.outputGroup,
            .init(
                name: "data", title: "Input (choose one):", help: "List the options that select the CIB",
                options: [
                    .init("L", "live-check", "The running cluster's CIB"),
                    .init("x", "xml-file", "A CIB file, which may be compressed with bzip2", value: "FILE"),
                    .init("p", "xml-pipe", "The CIB on standard input"),
                    .init("X", "xml-text", "The CIB in this argument", value: "XML"),
                ]),
            .init(
                name: "additional", title: "Files to save:", help: "List the options that save files",
                options: [.init("S", "save-xml", "A copy of the input, even if it has mistakes", value: "FILE")]),
        ],
        ownOptions: ToolDescription.commonOptions + [.init("q", "quiet", "Report the result only by the exit status")],
        epilogue: """
            Examples:
              crm_verify -L -VV
              crm_verify -x draft.xml -q && cibadmin --replace --xml-file draft.xml
            """)
}
