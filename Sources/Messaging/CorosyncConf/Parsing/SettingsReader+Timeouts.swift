internal import Basics

// Checks for timeouts that conflict with each other or are too short for the kernel's scheduling granularity.
extension SettingsReader {
    /// The shortest timeout that Corosync accepts: three ticks of a 100 Hz kernel.
    private static let shortest = Duration.milliseconds(30)
    /// The shortest allowed `hold`, the time for which an idle ring delays the token. This is the default formula
    /// applied to the shortest retransmit timeout: 0.8 × 30 ms, minus one 10 ms kernel tick.
    private static let shortestHold = Duration.milliseconds(14)

    /// Reports totem timeouts that are too short or conflict with each other.
    ///
    /// - Source: `totem_volatile_config_validate` of corosync 3.1.7. Like Corosync, this accepts a consensus timeout
    ///   below the token timeout, as long as it is not below `join`.
    mutating func checkTimeouts(_ settings: ClusterSettings, in section: ConfigurationSection) {
        let totem = settings.totem
        let reader = SectionReader(section, file: file)
        let nodes = settings.nodes.count
        let token = settings.effectiveToken
        let retransmit = totem.effectiveTokenRetransmit(nodeCount: nodes)
        checkShortest(
            [
                ("token", token), ("join", totem.join), ("merge", totem.merge), ("downcheck", totem.downcheck),
                ("max_network_delay", totem.maxNetworkDelay),
            ], reader)
        if totem.tokenRetransmit != nil {
            checkShortest([("token_retransmit", retransmit)], reader)
        } else if retransmit < Self.shortest, token >= Self.shortest {
            report(
                .error, reader.line(of: "token_retransmits_before_loss_const"),
                "the token timeout (\(token.milliseconds) ms) is too short for \(totem.tokenRetransmitsBeforeLoss) "
                    + "retransmissions (one every \(retransmit.milliseconds) ms); raise token or lower "
                    + "token_retransmits_before_loss_const")
        }
        if let hold = totem.hold, hold < Self.shortestHold {
            report(
                .error, reader.line(of: "hold"),
                "hold must be at least \(Self.shortestHold.milliseconds) ms, not \(hold.milliseconds) ms")
        }
        checkConsensus(totem.effectiveConsensus(nodeCount: nodes), token: token, join: totem.join, reader)
    }

    private mutating func checkShortest(_ timeouts: [(key: String, value: Duration)], _ reader: SectionReader) {
        for (key, value) in timeouts where value < Self.shortest {
            report(
                .error, reader.line(of: key),
                "\(key) must be at least \(Self.shortest.milliseconds) ms, not \(value.milliseconds) ms")
        }
    }

    private mutating func checkConsensus(
        _ consensus: Duration, token: Duration, join: Duration, _ reader: SectionReader
    ) {
        if consensus < join {
            report(
                .error, reader.line(of: "join"),
                "join (\(join.milliseconds) ms) must not be greater than consensus (\(consensus.milliseconds) ms)")
        } else if consensus < token {
            report(
                .warning, reader.line(of: "consensus"),
                "consensus (\(consensus.milliseconds) ms) should not be less than the token timeout "
                    + "(\(token.milliseconds) ms): nodes could be excluded before they notice that the token is lost")
        }
    }
}
