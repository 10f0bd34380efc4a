internal import Basics
internal import CorosyncIPC
internal import CorosyncServices
internal import Glibc
internal import ToolSupport

/// Formats the output of `corosync-quorumtool`.
struct QuorumReport {
    let order: QuorumToolOptions
    /// The name of the quorum provider, or `nil` if none is configured.
    let provider: String?
    let localNode: UInt32
    let notice: QuorumClient.Notice
    /// The ID of the node that represents the Totem ring, which is the first part of the ring ID.
    let representative: UInt32
    let votes: VoteQuorumClient?
    let names: NodeNames

    private func text(_ node: UInt32) -> String { order.isHexadecimal ? NumberText.hexadecimal(node) : String(node) }

    /// Prints the full status. Reports an error and returns false if the votes could not be retrieved.
    func show(isQuorate: Bool, _ context: ToolContext) -> Bool {
        let sequence = String(notice.ring, radix: 16)
        let ring = votes == nil ? sequence : String(representative, radix: 16) + "." + sequence
        context.console.print("Quorum information")
        context.console.print("------------------")
        context.console.print("Date:             \(Self.date())")
        context.console.print("Quorum provider:  \(provider ?? "Not configured")")
        context.console.print("Nodes:            \(notice.members.count)")
        context.console.print("Node ID:          \(text(localNode))")
        context.console.print("Ring ID:          \(ring)")
        context.console.print("Quorate:          \(isQuorate ? "Yes" : "No")")
        guard let votes else { return true }
        let information: VoteQuorumClient.Information
        do { information = try votes.information(of: localNode) } catch {
            context.console.plainError("Unable to get node info: \(error.name)")
            showMembers(context)
            return false
        }
        show(information, context)
        showMembers(context)
        return true
    }

    private static func date() -> String {
        var now = time(nil)
        var buffer = [CChar](repeating: 0, count: 64)
        guard ctime_r(&now, &buffer) != nil else { return "" }
        let bytes = buffer.prefix { $0 != 0 && $0 != 10 }.map { UInt8(bitPattern: $0) }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func show(_ information: VoteQuorumClient.Information, _ context: ToolContext) {
        let flags: [(VoteQuorumFlags, String)] = [
            (.twoNode, "2Node "), (.quorate, "Quorate "), (.waitForAll, "WaitForAll "),
            (.lastManStanding, "LastManStanding "), (.autoTieBreaker, "AutoTieBreaker "),
            (.allowDownscale, "AllowDownscale "), (.deviceRegistered, "Qdevice "),
        ]
        let state = information.flags.contains(.quorate) ? " " : "Activity blocked"
        let words = flags.filter { information.flags.contains($0.0) }.map(\.1).joined()
        context.console.print("\nVotequorum information")
        context.console.print("----------------------")
        context.console.print("Expected votes:   \(information.expectedVotes)")
        context.console.print("Highest expected: \(information.highestExpected)")
        context.console.print("Total votes:      \(information.totalVotes)")
        context.console.print("Quorum:           \(information.quorum) \(state)")
        context.console.print("Flags:            \(words)")
    }

    // MARK: Members

    private struct Member {
        var node: UInt32
        var information: VoteQuorumClient.Information?
        var name: String
    }

    private func members(_ context: ToolContext) -> [Member] {
        var members: [Member] = []
        for node in notice.members {
            var information: VoteQuorumClient.Information?
            if let votes {
                information = try? votes.information(of: node)
                if information == nil { context.console.print("Unable to get node \(node) info") }
            }
            members.append(Member(node: node, information: information, name: ""))
        }
        for index in members.indices { members[index].name = names.name(of: members[index].node) }
        switch order.sorting {
        case .asDelivered: break
        case .byIdentifier: members.sort { Int32(bitPattern: $0.node) < Int32(bitPattern: $1.node) }
        case .byName: members.sort { Array($0.name.utf8).lexicographicallyPrecedes(Array($1.name.utf8)) }
        }
        return members
    }

    func showMembers(_ context: ToolContext) {
        let members = members(context)
        let device = members.first { $0.information?.flags.contains(.deviceRegistered) == true }?.information
        let showsDevice = votes != nil && (device != nil || order.usesMachineReadableFormat)
        func column(_ text: String) -> String { text.leftPadded(to: 10) + " " }
        context.console.print("\nMembership information")
        context.console.print("----------------------")
        context.console.print(
            column("Nodeid") + (votes == nil ? "" : column("Votes")) + (showsDevice ? column("Qdevice") : "") + "Name")
        for member in members {
            var line = order.isHexadecimal ? text(member.node) + " " : column(text(member.node))
            if votes != nil { line += column(String(member.information?.votes ?? 0)) }
            if showsDevice { line += column(Self.deviceState(member.information?.flags ?? [])) }
            context.console.print(line + member.name + (member.node == localNode ? " (local)" : ""))
        }
        if let device { show(device, isVoting: isVoting(members), column, context) }
    }

    private func isVoting(_ members: [Member]) -> Bool {
        members.first { $0.node == localNode }?.information?.flags.contains(.deviceCastsVote) == true
    }

    private func show(
        _ device: VoteQuorumClient.Information, isVoting: Bool, _ column: (String) -> String, _ context: ToolContext
    ) {
        let id = order.isHexadecimal ? "0x00000000 " : column("0")
        let votes = column(isVoting ? String(device.deviceVotes) : "0")
        context.console.print(
            id + votes + "           " + device.deviceName + (isVoting ? "" : " (votes \(device.deviceVotes))"))
    }

    private static func deviceState(_ flags: VoteQuorumFlags) -> String {
        guard flags.contains(.deviceRegistered) else { return "NR" }
        let words = [
            flags.contains(.deviceAlive) ? "A" : "NA", flags.contains(.deviceCastsVote) ? "V" : "NV",
            flags.contains(.deviceMasterWins) ? "MW" : "NMW",
        ]
        return words.joined(separator: ",")
    }
}
