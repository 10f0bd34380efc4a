internal import Basics
internal import CorosyncConf
package import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import Linux
internal import ToolSupport

/// Runs `corosync-cmapctl`, which reads, changes and tracks the configuration map and the statistics.
///
/// - Source: corosync-cmapctl(8) of corosync 3.1.
package func runCmapctlTool(_ arguments: [String], program: String, place: ServiceSocketLocation) -> Int32 {
    let context = ToolContext(program: program, place: place)
    do {
        let order = try CmapctlOptions(arguments, context)
        let map = try connect(order.map, context)
        let tool = CmapctlTool(map: map, context: context, isQuiet: order.isQuiet, showsBinary: order.showsBinary)
        try tool.carryOut(order)
        return 0
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private func connect(_ map: CmapClient.Map, _ context: ToolContext) throws -> CmapClient {
    var attempts = 0
    while true {
        do { return try CmapClient(map, at: context.place) } catch {
            attempts += 1
            guard error == .tryAgain, attempts <= 10 else {
                context.console.plainError("Failed to initialize the cmap API. Error \(error.name)")
                throw ToolExit.failure
            }
            sleep(1)
        }
    }
}

struct CmapctlTool {
    let map: CmapClient
    let context: ToolContext
    let isQuiet: Bool
    let showsBinary: Bool

    func carryOut(_ order: CmapctlOptions) throws {
        switch order.action {
        case .list: try list(order.words)
        case .get: try get(order.words)
        case .set: try set(order.words)
        case .delete: try delete(order.words)
        case .deleteBelow: for prefix in order.words { try deleteBelow(prefix) }
        case .load(let path): try load(path)
        case .track(let isPrefix): try track(order.words, isPrefix: isPrefix)
        case .clear(let part): try set("stats.clear.\(part)", .uint32(1))
        }
    }

    // MARK: Showing

    private func list(_ prefixes: [String]) throws {
        var emptyCount = 0
        for prefix in prefixes.isEmpty ? [""] : prefixes {
            let entries = try self.entries(prefix)
            if entries.isEmpty { emptyCount += 1 }
            for entry in entries {
                do { show(entry.key, try map.get(entry.key)) } catch {
                    context.console.plainError("Can't get value of \(entry.key). Error \(error.name)")
                }
            }
        }
        if emptyCount > 0, emptyCount >= prefixes.count { throw ToolExit.failure }
    }

    private func get(_ keys: [String]) throws {
        for key in keys {
            do { show(key, try map.get(key)) } catch {
                context.console.plainError("Can't get key \(key). Error \(error.name)")
                throw ToolExit.failure
            }
        }
    }

    private func show(_ key: String, _ value: MapValue) {
        var text = isQuiet ? "" : "\(key) ("
        if value.kind == .binary {
            text += "bin)" + (showsBinary ? " = " + escaped(value.bytes) : "")
        } else {
            text += (isQuiet ? "" : "\(value.kind.name)) = ") + (value.floating.map(NumberText.text) ?? value.rendered)
        }
        context.console.print(text)
    }

    private func entries(_ prefix: String) throws -> [CmapClient.Entry] {
        do { return try map.entries(withPrefix: prefix) } catch {
            context.console.plainError("Failed to initialize iteration. Error \(error.name)")
            throw ToolExit.failure
        }
    }

    // MARK: Changing

    private func set(_ words: [String]) throws {
        guard words.count >= 3 else {
            context.console.plainError("At least 3 parameters are expected for set")
            throw ToolExit.failure
        }
        context.warn(ofIgnored: words.dropFirst(3))
        try set(words[0], value(named: words[1], words[2]))
    }

    private func set(_ key: String, _ value: MapValue?) throws {
        do throws(ServiceError) {
            guard let value else { throw ServiceError.invalidParameter }
            try map.set(key, value)
        } catch {
            context.console.plainError("Failed to set key \(key). Error \(error.name)")
            throw ToolExit.failure
        }
    }

    /// Parses a value of the named type. Returns `nil` if a binary value or string is too long for the map.
    private func value(named type: String, _ text: String) throws -> MapValue? {
        guard let kind = MapValue.Kind(named: type) else {
            context.console.plainError("Unknown type \(type)")
            throw ToolExit.failure
        }
        if kind == .binary { return MapValue(kind: kind, bytes: try readAll(text)[...]) }
        do { return try MapValueText.value(kind, text) } catch {
            context.console.plainError(error.message)
            throw ToolExit.failure
        }
    }

    private func readAll(_ path: String) throws -> [UInt8] {
        do {
            let file = try File.input(path)
            // The map rejects a value that is too long, so there is no need to read all of it.
            return (try? file.read(upTo: MapValue.lengthLimit + 1)) ?? []
        } catch {
            context.console.plainError("Can't open input file: \(error.reason)")
            throw ToolExit.failure
        }
    }

    private func delete(_ keys: [String]) throws {
        for key in keys where !attemptToDelete(key) { throw ToolExit.failure }
    }

    private func attemptToDelete(_ key: String) -> Bool {
        do { try map.delete(key) } catch {
            context.console.plainError("Can't delete key \(key). Error \(error.name)")
            return false
        }
        return true
    }

    private func deleteBelow(_ prefix: String) throws {
        for entry in try entries(prefix) { _ = attemptToDelete(entry.key) }
    }

    private func load(_ path: String) throws {
        let text: String
        do { text = try readTextFile(path) } catch {
            guard error.code == .noInput else {
                context.console.plainError(error.description)
                throw ToolExit.failure
            }
            let reason = error.message.split(separator: ": ").last ?? ""
            return context.console.plainError("Couldn't open file.: \(reason)")
        }
        for line in text.textLines() {
            guard let step = MapFileLine(String(line)) else { continue }
            switch step {
            case .set(let key, let type, let text): try set(key, value(named: type, text))
            case .delete(let key): _ = attemptToDelete(key)
            case .deleteBelow(let prefix): try deleteBelow(prefix)
            case .incomplete(let key):
                context.console.plainError("Both type and value for key \(key) are required")
                throw ToolExit.failure
            }
        }
    }

    // MARK: Tracking

    private func track(_ keys: [String], isPrefix: Bool) throws {
        for key in keys {
            do { try map.track(key, isPrefix: isPrefix) } catch {
                context.console.plainError("Failed to add tracking function. Error \(error.name)")
                throw ToolExit.failure
            }
        }
        context.console.print("Type \"q\" to finish")
        context.console.flush()
        var entries = [
            pollfd(fd: map.descriptor, events: Int16(POLLIN), revents: 0),
            pollfd(fd: 0, events: Int16(POLLIN), revents: 0),
        ]
        while true {
            if poll(&entries, 2, -1) < 0, errno != EINTR { return }
            if entries[1].revents & Int16(POLLIN) != 0, hasQuit() { return }
            if entries[1].revents & Int16(POLLHUP) != 0, entries[1].revents & Int16(POLLIN) == 0 { return }
            guard entries[0].revents != 0 else { continue }
            do {
                while let change = try map.nextChange(milliseconds: 0) { show(change) }
            } catch {
                context.console.plainError("Dispatch error \(error.name)")
                return
            }
            context.console.flush()
        }
    }

    /// Reads one line of input, and returns true at end of file or if the line starts with q.
    private func hasQuit() -> Bool {
        var byte: UInt8 = 0
        guard read(0, &byte, 1) == 1, byte != UInt8(ascii: "q") else { return true }
        while byte != UInt8(ascii: "\n") { guard read(0, &byte, 1) == 1 else { return true } }
        return false
    }

    private func show(_ change: CmapClient.Change) {
        let (word, value) =
            switch change.kind {
            case .added: ("create", change.new)
            case .deleted: ("delete", change.old)
            case .modified: ("modify", change.new)
            }
        context.console.write("\(word)> ")
        if let value { show(change.key, value) } else { context.console.print() }
    }
}
