internal import CorosyncIPC
internal import ToolSupport

/// The parsed options of `corosync-cmapctl`.
struct CmapctlOptions {
    enum Action: Equatable {
        case list
        case get
        case set
        case delete
        case deleteBelow
        case load(String)
        case track(isPrefix: Bool)
        /// Clears the named group of statistics.
        case clear(String)
    }

    var action = Action.list
    var map = CmapClient.Map.configuration
    var isQuiet = false
    var showsBinary = false
    var words: [String] = []

    init(_ arguments: [String], _ context: ToolContext) throws {
        var options = OptionReader(arguments, program: context.program, letters: "m:hqgsdDtTbp:C:")
        while let item = options.next() {
            switch item {
            case .option(let letter, let value): try take(letter, value, context)
            case .mistake(let text):
                context.console.plainError(text)
                throw ToolExit.failure
            }
        }
        words = options.words
        switch action {
        case .list: break
        case .load, .clear: context.warn(ofIgnored: words)
        case .get, .set, .delete, .deleteBelow, .track:
            if words.isEmpty {
                context.console.plainError("Expected key after options")
                throw ToolExit.failure
            }
        }
    }

    private mutating func take(_ letter: Character, _ value: String, _ context: ToolContext) throws {
        switch letter {
        case "b": showsBinary = true
        case "q": isQuiet = true
        case "g": action = .get
        case "s": action = .set
        case "d": action = .delete
        case "D": action = .deleteBelow
        case "p": action = .load(value)
        case "t": action = .track(isPrefix: false)
        case "T": action = .track(isPrefix: true)
        case "C":
            guard ["knet", "totem", "ipc", "schedmiss", "all"].contains(value) else {
                context.console.plainError("argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'")
                throw ToolExit.failure
            }
            action = .clear(value)
            map = .statistics
        case "m":
            switch value {
            case "icmap", "default": map = .configuration
            case "stats": map = .statistics
            default:
                context.console.plainError("invalid map name, must be 'default', 'icmap' or 'stats'")
                throw ToolExit.failure
            }
        default:
            context.console.write(Self.help)
            throw ToolExit.success
        }
    }

    private static let help = """

        usage:  corosync-cmapctl [-b] [-DdghsqTCt] [-p filename] [-m map] [params...]

            corosync-cmapctl [key_prefix...]        show all keys, or keys with a prefix
            corosync-cmapctl -g key_name...         show the named keys
            corosync-cmapctl -s key_name type value set a key
            corosync-cmapctl -d key_name...         delete the named keys
            corosync-cmapctl -D key_prefix...       delete all keys with a prefix
            corosync-cmapctl -p filename            apply the changes listed in a file
            corosync-cmapctl -t key_name...         track changes to the named keys
            corosync-cmapctl -T key_prefix...       track changes to keys with a prefix
            corosync-cmapctl -C part                clear statistics: knet, ipc,
                                                    totem, schedmiss or all

            -m map  select icmap (configuration and runtime state, the default) or
                    stats (network and client statistics)
            -b      also show binary values
            -q      show only values

            The types are i8, u8, i16, u16, i32, u32, i64, u64, flt, dbl, str and bin.
            For bin, the value is a file name, or - for standard input. Each line of the
            -p file is "key type value" (set), "^key" (delete) or "^^prefix" (delete all
            keys with that prefix). Lines that start with # are comments.


        """
}
