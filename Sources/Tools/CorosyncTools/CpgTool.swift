internal import Basics
package import CorosyncIPC
internal import CorosyncServices
internal import ToolSupport

/// Runs `corosync-cpgtool`, which shows process groups and their members.
///
/// - Source: corosync-cpgtool(8) of corosync 3.1.
package func runCpgTool(_ arguments: [String], program: String, place: ServiceSocketLocation) -> Int32 {
    let context = ToolContext(program: program, place: place)
    do {
        var tool = CpgTool(context: context)
        try tool.read(arguments)
        try tool.show()
        return 0
    } catch { return (error as? ToolExit)?.status ?? 1 }
}

private struct CpgTool {
    let context: ToolContext
    var delimiter: Character?
    var escapes = true
    var showsNamesOnly = false

    mutating func read(_ arguments: [String]) throws {
        var options = OptionReader(arguments, program: context.program, letters: "hd:ne")
        while let item = options.next() {
            switch item {
            case .option("d", let value): delimiter = value.first ?? delimiter
            case .option("n", _): showsNamesOnly = true
            case .option("e", _): escapes = false
            case .option("h", _):
                context.console.write(
                    """
                    \(context.shortName) [-d delimiter] [-e] [-n] [-h]

                    Shows the cluster's CPG process groups and their members.
                    options:
                    \t-d\tPrint one line per member, with this delimiter between fields.
                    \t-e\tDo not escape unprintable characters in group names.
                    \t-n\tShow only the group names.
                    \t-h\tShow this help.

                    """)
                throw ToolExit.success
            case .option: break
            case .mistake(let text):
                context.console.plainError(text)
                throw ToolExit.failure
            }
        }
        context.warn(ofIgnored: options.words)
    }

    func show() throws {
        let groups: CPGClient
        let administration: CfgClient
        do { groups = try CPGClient(at: context.place) } catch {
            context.console.plainError("Could not initialize corosync cpg API error \(error.rawValue)")
            throw ToolExit.failure
        }
        do { administration = try CfgClient(at: context.place) } catch {
            context.console.plainError("Could not initialize corosync configuration API error \(error.rawValue)")
            throw ToolExit.failure
        }
        do throws(ServiceError) {
            if showsNamesOnly {
                try showNames(groups)
            } else {
                try showMembers(groups, administration)
            }
        } catch {
            context.console.plainError("cpg iteration error \(error.rawValue)")
            throw ToolExit.failure
        }
    }

    private func name(_ group: [UInt8]) -> String { escapes ? escaped(group) : String(decoding: group, as: UTF8.self) }

    private func showNames(_ groups: CPGClient) throws(ServiceError) {
        for group in try groups.names() { context.console.write(name(group) + String(delimiter ?? "\n")) }
        if delimiter != nil { context.console.print() }
    }

    private func showMembers(_ groups: CPGClient, _ administration: CfgClient) throws(ServiceError) {
        let members = try groups.members()
        guard delimiter == nil else { return showFields(members) }
        context.console.print("Group Name\t\("PID".leftPadded(to: 10))\t\("Node ID".leftPadded(to: 10))")
        var last: [UInt8] = []
        for member in members {
            if member.group != last { context.console.print(name(member.group)) }
            last = member.group
            let addresses = (try? administration.addresses(of: member.node)) ?? []
            let process = String(member.process).leftPadded(to: 10)
            let node = String(member.node).leftPadded(to: 10)
            context.console.print("\t\t\(process)\t\(node) (\(addresses.map(AddressText.text).joined(separator: " ")))")
        }
    }

    private func showFields(_ members: [CPGClient.Member]) {
        let delimiter = String(delimiter ?? ",")
        context.console.print(["GRP_NAME", "PID", "NODEID"].joined(separator: delimiter))
        for member in members {
            context.console.print(
                [name(member.group), String(member.process), String(member.node)].joined(separator: delimiter))
        }
    }
}
