internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport

/// Runs `lockstep convert FILE [--output FILE]`. Writes the new configuration to standard output, and notes about
/// settings that have no equivalent to standard error.
///
/// - Returns: 0 on success, 64 for invalid arguments, 65 if the file cannot be converted, 66 if it cannot be read, or
///   73 if the output cannot be written.
package func runConvertCommand(arguments: [String]) -> Int32 {
    var input: String?
    var output: String?
    var rest = arguments[...]
    while let word = rest.popFirst() {
        switch word {
        case "--help", "-h":
            print(convertHelp)
            return 0
        case "--output", "-o":
            guard let path = rest.popFirst() else { return complain(64, "\(word) requires a file name") }
            output = path
        case _ where word.hasPrefix("--output="): output = String(word.dropFirst("--output=".count))
        case _ where word.hasPrefix("-"): return complain(64, "unknown option '\(word)'; see lockstep convert --help")
        default:
            guard input == nil else {
                return complain(64, "unexpected argument '\(word)': only one file can be converted")
            }
            input = word
        }
    }
    guard let input else { return complain(64, "expected a cluster.conf or ha.cf file; see lockstep convert --help") }
    let bytes: [UInt8]
    do { bytes = try readFile(input, limit: 16 << 20) } catch { return complain(error.code.rawValue, error.message) }
    let converted: ConvertedConfiguration
    do throws(ConversionFailure) { converted = try ConvertedConfiguration(converting: bytes) } catch {
        return complain(65, "\(input): \(error)")
    }
    for note in converted.notes { tell("\(input): \(note)") }
    do throws(ConfigurationFailure) {
        let (_, warnings) = try ClusterSettings.parse(converted.text, file: output ?? "corosync.conf")
        for warning in warnings { tell(warning.description) }
    } catch { tell("the generated configuration must be corrected before use:\n\(error)") }
    guard let output else {
        print(converted.text, terminator: "")
        return 0
    }
    do throws(SystemCallFailure) {
        try File(output, flags: O_WRONLY | O_CREAT | O_EXCL, mode: 0o666).write(Array(converted.text.utf8))
    } catch { return complain(73, "\(output): \(error.reason)") }
    return 0
}

private let convertHelp = """
    Usage: lockstep convert FILE [--output FILE]

    Converts a CMAN cluster.conf (RHEL 5 and 6) or a Heartbeat ha.cf to a
    corosync.conf. Settings that have no equivalent are listed on standard error,
    with advice on what to use instead.

      -o, --output FILE  write to FILE, which must not already exist
                         (default: standard output)
    """

private func tell(_ text: String) { Console.plain().plainError("lockstep convert: \(text)") }

private func complain(_ status: Int32, _ text: String) -> Int32 {
    tell(text)
    return status
}
