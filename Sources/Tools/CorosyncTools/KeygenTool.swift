internal import Glibc
internal import Linux
internal import ToolSupport

/// Runs `corosync-keygen`, which generates the authkey that the cluster's nodes share.
///
/// - Source: corosync-keygen(8) of corosync 3.1.
package func runKeygenTool(_ arguments: [String], program: String, defaultPath: String) -> Int32 {
    var tool = KeygenTool(ToolContext(program: program), path: defaultPath)
    do {
        try tool.read(arguments)
        try tool.generate()
        return 0
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private struct KeygenTool {
    let context: ToolContext
    var path: String
    var source = "/dev/urandom"
    var size = 256

    private static let sizes: ClosedRange<Int64> = 128...4096

    init(_ context: ToolContext, path: String) {
        self.context = context
        self.path = path
    }

    mutating func read(_ arguments: [String]) throws {
        var options = OptionReader(
            arguments, program: context.program, letters: "k:r:s:lh",
            long: [
                .init(name: "key-file", letter: "k", takesValue: true), .init(name: "less-secure", letter: "l"),
                .init(name: "random-file", letter: "r", takesValue: true),
                .init(name: "size", letter: "s", takesValue: true), .init(name: "help", letter: "h"),
            ])
        while let item = options.next() {
            switch item {
            case .option("k", let value): path = value
            case .option("r", let value): source = value
            case .option("s", let value):
                guard let number = NumberText.number(value, in: Self.sizes) else {
                    complain("Unsupported key size (supported <\(Self.sizes.lowerBound),\(Self.sizes.upperBound)>)\n")
                    throw ToolExit.failure
                }
                size = Int(number)
            case .option("h", _):
                context.console.print(help)
                throw ToolExit.success
            case .option: break
            case .mistake(let text):
                context.console.plainError(text)
                context.console.print("Error parsing command line options.")
                throw ToolExit.failure
            }
        }
        context.warn(ofIgnored: options.words)
    }

    private var help: String {
        """
        Usage: corosync-keygen [-k <keyfile>] [-s size] [-m <randomfile>] [-l] [-h]
             -k / --key-file=<filename>     write the key to this file
                                            (default: \(path))
             -r / --random-file=<filename>  source of randomness (default: /dev/urandom)
             -s / --size=<bytes>            key size, 128 to 4096 (default: 256)
             -l / --less-secure             accepted for compatibility; no effect
             -h / --help                    show this help

        """
    }

    private func complain(_ text: String) { context.console.plainError("\(context.shortName): \(text)") }

    /// Runs one step. If it fails, reports `text` with the reason and exits with Corosync's `status` for that step.
    private func step<Value: ~Copyable>(_ status: Int32, _ text: String, _ body: () throws -> Value) throws -> Value {
        do { return try body() } catch let failure as SystemCallFailure {
            complain("\(text): \(failure.reason)")
            throw ToolExit(status: status)
        }
    }

    func generate() throws {
        context.console.print("Corosync Cluster Engine Authentication key generator.")
        context.console.print("Gathering \(size * 8) bits for key from \(source).")
        let key = source == "/dev/urandom" ? randomBytes(size) : try readSource()
        let file = try step(2, "Could not create \(path)") { try File.create(path, mode: 0o600) }
        try step(3, "Failed to set key file permissions to 0400") { try file.setMode(0o400) }
        context.console.print("Writing corosync key to \(path).")
        try step(4, "Could not write \(path)") { try file.write(key) }
        try step(5, "Could not close \(path)") {
            // A pipe or terminal cannot be synced.
            do throws(SystemCallFailure) { try file.sync() } catch { if error.code != EINVAL { throw error } }
        }
        try? Directory.sync(containing: path)
    }

    /// Reads the key from the file given with `--random-file`.
    private func readSource() throws -> [UInt8] {
        let file = try step(1, "Failed to open random source") { try File(source, flags: O_RDONLY) }
        let prompt = "Press keys on your keyboard to generate entropy"
        if source == "/dev/random" { context.console.print(prompt + ".") }
        let key = try step(1, "Could not read \(source)") {
            try file.read(upTo: size) { count in
                if count < size { context.console.print("\(prompt) (\((size - count) * 8) bits still needed).") }
                context.console.flush()
            }
        }
        guard key.count == size else {
            complain("Unexpected end of \(source)")
            throw ToolExit.failure
        }
        return key
    }
}
