internal import Basics

extension SettingsReader {
    mutating func readQuorum(_ section: ConfigurationSection) -> QuorumSettings {
        var reader = SectionReader(section, file: file)
        var settings = QuorumSettings()
        settings.provider = reader.choice("provider", of: QuorumSettings.Provider.self)
        settings.expectedVotes = reader.integerOrDefault("expected_votes", in: 1...100_000)
        settings.isTwoNode = reader.flag("two_node") ?? false
        settings.waitForAll = reader.flag("wait_for_all")
        settings.lastManStanding = reader.flag("last_man_standing") ?? false
        settings.lastManStandingWindow = reader.milliseconds("last_man_standing_window") ?? .seconds(10)
        settings.allowsDownscale = reader.flag("allow_downscale") ?? false
        settings.tracksExpectedVotes = reader.flag("expected_votes_tracking") ?? false
        settings.tieBreaker = readTieBreaker(&reader)
        reader.ignore(["votes"], because: "votes are set per node, with quorum_votes in the nodelist")
        reader.ignore(["leaving_timeout"], because: "Corosync 3 ignores it too")
        problems += reader.finish(subsections: ["device"])
        if let device = single("device", in: section) { settings.device = readQuorumDevice(device) }
        return settings
    }

    private func readTieBreaker(_ reader: inout SectionReader) -> QuorumSettings.TieBreaker {
        let isOn = reader.flag("auto_tie_breaker") ?? false
        let choice = reader.text("auto_tie_breaker_node") ?? "lowest"
        let line = reader.line(of: "auto_tie_breaker_node")
        guard isOn else {
            if reader.text("auto_tie_breaker_node") != nil {
                reader.report(.warning, at: line, "auto_tie_breaker_node has no effect without auto_tie_breaker: 1")
            }
            return .none
        }
        switch choice {
        case "lowest": return .lowestNode
        case "highest": return .highestNode
        default:
            let ids = choice.split(whereSeparator: \.isWhitespace).map { UInt32($0) }
            let known = ids.compactMap { $0 }.filter { $0 > 0 }
            if known.isEmpty || known.count != ids.count {
                reader.report(
                    .error, at: line,
                    "auto_tie_breaker_node must be lowest, highest or a list of node IDs, not '\(choice)'")
            }
            return .listed(known.map { NodeID($0) })
        }
    }

    /// Checks for option combinations that votequorum(5) forbids. An unsafe combination is an error. Any other conflict
    /// produces a warning and is resolved by disabling the option that Corosync would disable.
    mutating func checkQuorum(_ settings: inout ClusterSettings, line: Int) {
        let quorum = settings.quorum
        guard quorum.provider != nil else {
            if !settings.nodes.isEmpty, settings.nodes.count > 1 {
                report(
                    .warning, line,
                    "section 'quorum' has no 'provider: corosync_votequorum', so every partition is treated as quorate")
            }
            return
        }
        checkTwoNode(&settings, line: line)
        checkTieBreaker(&settings, line: line)
        checkLastManStanding(settings, line: line)
        checkQuorumDevice(settings, line: line)
        let votes = settings.nodes.reduce(0) { $0 + $1.votes }
        if settings.expectedVotes == 0 {
            report(.error, line, "no node has a vote: quorum_votes must be greater than 0 for at least one node")
        }
        if settings.expectedVotes < votes, !quorum.allowsDownscale, !quorum.tracksExpectedVotes {
            report(
                .warning, line,
                "expected_votes \(settings.expectedVotes) is less than the total votes of all nodes (\(votes)), so "
                    + "several partitions can be quorate at once after startup (split brain)")
        }
    }

    private mutating func checkTwoNode(_ settings: inout ClusterSettings, line: Int) {
        if settings.quorum.isTwoNode, settings.quorum.tieBreaker != .none {
            report(
                .warning, line,
                "two_node has no effect when auto_tie_breaker is set: the tie breaker decides which node keeps quorum")
            let waits = settings.quorum.waitsForAll
            settings.quorum.isTwoNode = false
            settings.quorum.waitForAll = waits
        }
        if settings.quorum.isTwoNode, settings.quorum.device == nil, settings.expectedVotes != 2 {
            report(.error, line, "two_node requires exactly 2 expected votes, not \(settings.expectedVotes)")
        }
        if !settings.quorum.isTwoNode, settings.quorum.tieBreaker == .none, settings.quorum.device == nil,
            settings.nodes.count == 2,
            settings.nodes.allSatisfy({ $0.votes == 1 })
        {
            report(
                .warning, line, "without 'two_node: 1', a two-node cluster loses quorum as soon as either node fails")
        }
    }

    private mutating func checkTieBreaker(_ settings: inout ClusterSettings, line: Int) {
        let quorum = settings.quorum
        if case .listed(let listed) = quorum.tieBreaker {
            for node in listed where settings.node(node) == nil {
                report(.warning, line, "auto_tie_breaker_node \(node) is not in the nodelist")
            }
        }
        let votes = settings.nodes.reduce(0) { $0 + $1.votes }
        guard quorum.tieBreaker != .none, votes % 2 == 1, !quorum.waitsForAll else { return }
        if quorum.lastManStanding {
            report(
                .error, line,
                "auto_tie_breaker and last_man_standing with an odd number of votes (\(votes)) require wait_for_all: 1")
        } else {
            report(
                .warning, line,
                "auto_tie_breaker has no effect with an odd number of votes (\(votes)) unless wait_for_all is set")
            settings.quorum.tieBreaker = .none
        }
    }

    private mutating func checkLastManStanding(_ settings: ClusterSettings, line: Int) {
        guard settings.quorum.lastManStanding else { return }
        if let node = settings.nodes.first(where: { $0.votes > 1 }) {
            report(
                .warning, line,
                "last_man_standing has no effect: it requires one vote per node, but '\(node.name)' has \(node.votes)")
        }
        if !settings.quorum.waitsForAll {
            report(
                .warning, line,
                "last_man_standing is unsafe without 'wait_for_all: 1': nodes that were cut off can form a second "
                    + "quorate partition (split brain)"
            )
        }
    }
}
