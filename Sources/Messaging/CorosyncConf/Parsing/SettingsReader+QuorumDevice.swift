internal import Basics

extension SettingsReader {
    /// Reads `quorum.device`. Returns `nil` if it has no model, which Corosync also treats as no device.
    mutating func readQuorumDevice(_ section: ConfigurationSection) -> QuorumDeviceSettings? {
        var reader = SectionReader(section, file: file)
        var settings = QuorumDeviceSettings()
        let model = reader.text("model")
        settings.votes = reader.integer("votes", in: 0...100_000)
        settings.timeout = reader.milliseconds("timeout") ?? settings.timeout
        settings.synchronizationTimeout = reader.milliseconds("sync_timeout") ?? settings.synchronizationTimeout
        // corosync-qdevice sets this at runtime, regardless of the file.
        reader.accept(["master_wins"])
        if let model, model != "net" {
            reader.report(
                .warning, at: reader.line(of: "model"),
                "corosync-qdevice does not support model '\(model)'; expected 'net'")
        }
        problems += reader.finish(subsections: ["net", "heuristics"])
        if let net = single("net", in: section) {
            readDeviceNetwork(net, into: &settings)
        } else if model == "net" {
            report(
                .warning, section.line,
                "section 'net' is missing: corosync-qdevice requires it, with 'host' and 'algorithm'")
        }
        if let heuristics = single("heuristics", in: section) { readHeuristics(heuristics) }
        if model == nil {
            report(.warning, section.line, "section 'device' has no effect without 'model: net'")
            return nil
        }
        return settings
    }

    /// Reads `quorum.device.net` and warns about settings that would make corosync-qdevice refuse to start.
    private mutating func readDeviceNetwork(_ section: ConfigurationSection, into settings: inout QuorumDeviceSettings)
    {
        var reader = SectionReader(section, file: file)
        let host = reader.text("host")
        let algorithm = reader.text("algorithm").flatMap { QuorumDeviceSettings.Algorithm(rawValue: $0) }
        settings.algorithm = algorithm
        switch reader.text("tie_breaker") {
        case nil, "lowest": break
        case "highest": settings.tieBreaker = .highestNode
        case let id?: settings.tieBreaker = UInt32(id).map { .listed([NodeID($0)]) } ?? .lowestNode
        }
        // corosync-qdevice reads these itself.
        reader.accept([
            "port", "tls", "connect_timeout", "force_ip_version", "keep_active_partition_tie_breaker",
        ])
        if host == nil {
            reader.report(.warning, at: section.line, "corosync-qdevice requires 'host', the corosync-qnetd server")
        }
        if algorithm == nil {
            reader.report(.warning, at: section.line, "corosync-qdevice requires 'algorithm': ffsplit or lms")
        }
        if algorithm == .evenSplit, settings.votes != 1 {
            reader.report(
                .warning, at: reader.line(of: "algorithm"),
                "corosync-qdevice requires 'votes: 1' in section 'device' for 'algorithm: ffsplit'")
        }
        problems += reader.finish()
    }

    private mutating func readHeuristics(_ section: ConfigurationSection) {
        var reader = SectionReader(section, file: file)
        reader.accept(["mode", "timeout", "sync_timeout", "interval"])
        reader.accept(section.entries.map(\.key).filter { $0.hasPrefix("exec_") })
        problems += reader.finish()
    }

    /// Rejects the options that votequorum(5) forbids with a quorum device. Corosync also refuses to start with them.
    mutating func checkQuorumDevice(_ settings: ClusterSettings, line: Int) {
        let quorum = settings.quorum
        guard let device = quorum.device else { return }
        let others: [(Bool, String)] = [
            (quorum.isTwoNode, "two_node"), (quorum.lastManStanding, "last_man_standing"),
            (quorum.tieBreaker != .none, "auto_tie_breaker"), (quorum.allowsDownscale, "allow_downscale"),
        ]
        for (isOn, key) in others where isOn {
            report(.error, line, "\(key) cannot be used with a quorum device: remove \(key) or section 'device'")
        }
        if device.votes == nil, quorum.expectedVotes != nil || settings.nodes.contains(where: { $0.votes != 1 }) {
            report(
                .error, line,
                "section 'device' requires 'votes' if expected_votes is set or any node has quorum_votes other than 1")
        }
        if let expected = quorum.expectedVotes, let votes = device.votes, votes > 0, expected - votes < 2 {
            report(
                .error, line,
                "expected_votes \(expected) must exceed the quorum device's votes (\(votes)) by at least 2")
        }
    }
}
