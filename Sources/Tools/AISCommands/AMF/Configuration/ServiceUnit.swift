internal import AISServices
internal import Basics

/// A `safAmfNode` block.
struct AMFNode {
    /// The name in corosync.conf.
    let name: String
    let unitFailovers: EscalationLimit

    init(_ entry: Entry) throws(AMFProblem) {
        name = try entry.required("saAmfNodeClmNode").value
        unitFailovers = try entry.limit("saAmfNodeSuFailoverMax", within: "saAmfNodeSuFailOverProb")
    }
}

/// A `safSu` block.
struct ServiceUnit {
    let entry: Entry
    let name: String
    let node: String
    /// The components, in the order in which they start.
    let components: [UnitComponent]

    /// - Parameter parents: The blocks of the service group and of the application.
    init(_ entry: Entry, in parents: [Entry], nodes: [String: AMFNode]) throws(AMFProblem) {
        let host = try entry.required("saAmfSUHostedByNode")
        guard let node = nodes[host.value] else { throw host.problem("does not name a safAmfNode") }
        var components: [UnitComponent] = []
        for block in try entry.objects("safComp") {
            components.append(try UnitComponent(block, in: [entry] + parents, on: node))
        }
        (self.entry, self.node, name) = (entry, node.name, distinguishedName([entry] + parents))
        self.components = components.sorted { ($0.level, $0.entry.line) < ($1.level, $1.entry.line) }
    }
}

/// A `safComp` block.
struct UnitComponent {
    /// The longest distinguished name. With a prefix and a suffix, it must be a valid file name.
    private static let nameLimit = 240

    let entry: Entry
    let level: Int
    /// The types of CSI that the component can be assigned.
    let types: [String]
    /// How many CSIs the component can have in each state.
    let capacity: (active: Int, standby: Int)
    private(set) var parameters: ComponentParameters

    /// - Parameter parents: The blocks of the service unit, the service group and the application.
    init(_ entry: Entry, in parents: [Entry], on node: AMFNode) throws(AMFProblem) {
        let name = distinguishedName([entry] + parents)
        guard name.utf8.count <= Self.nameLimit else {
            throw entry.problem("has a distinguished name of more than \(Self.nameLimit) bytes")
        }
        _ = try entry.choice("saAmfCompCategory", ["sa_aware": true])
        let models: KeyValuePairs<String, (active: Int, standby: Int)> = [
            "x_active_or_y_standby": (.max, .max), "x_active_and_y_standby": (.max, .max),
            "one_active_or_y_standby": (1, .max), "one_active_or_one_standby": (1, 1), "x_active": (.max, 0),
            "1_active": (1, 0),
        ]
        let model = try entry.choice("saAmfCompCapability", models) ?? (.max, .max)
        capacity = (
            min(model.active, try entry.number("saAmfCompNumMaxActiveCsi") ?? .max),
            min(model.standby, try entry.number("saAmfCompNumMaxStandbyCsi") ?? .max)
        )
        self.entry = entry
        level = try entry.number("saAmfCompInstantiationLevel") ?? 0
        types = try entry.list("saAmfCompCsTypes")
        parameters = ComponentParameters(name: name)
        parameters.definition.acceptsStandby = capacity.standby > 0
        parameters.definition.unitFailovers = node.unitFailovers
        try readCommands(in: parents)
        try readTimes()
        try readRecovery(group: parents[1])
    }

    private mutating func readCommands(in parents: [Entry]) throws(AMFProblem) {
        var directory: String?
        for block in parents.reversed() + [entry] { directory = try block.setting("clccli_path")?.value ?? directory }
        var variables: [String] = []
        for item in try entry.list("saAmfCompCmdEnv") {
            let name = item.prefix { $0 != "=" }
            guard name != item, name.first?.isNumber == false,
                name.allSatisfy({ $0.isAllowedInName && !"-.".contains($0) })
            else { throw entry.problem("has \"\(item)\" in saAmfCompCmdEnv, but NAME=VALUE is expected") }
            variables.append(name + "=" + quotedWord(item.dropFirst(name.count + 1)))
        }
        func command(_ program: Entry, _ arguments: Entry?) throws(AMFProblem) -> String {
            let path = program.value.hasPrefix("/") ? program.value : (directory ?? ".") + "/" + program.value
            guard path.hasPrefix("/") else {
                throw program.problem("must be an absolute path, unless clccli_path is one")
            }
            let words = [path[...]] + (arguments?.value.split(whereSeparator: \.isWhitespace) ?? [])
            return (variables + ["exec"] + words.map(quotedWord)).joined(separator: " ")
        }
        parameters.instantiate = try command(
            entry.required("saAmfCompInstantiateCmd"), entry.setting("saAmfCompInstantiateCmdArgv"))
        if let program = try entry.setting("saAmfCompCleanupCmd") {
            parameters.cleanup = try command(program, entry.setting("saAmfCompCleanupCmdArgv"))
        }
    }

    private mutating func readTimes() throws(AMFProblem) {
        let command = try entry.time("saAmfCompDefaultClcCliTimeout") ?? parameters.cleanupTimeout
        let callback = try entry.time("saAmfCompDefaultCallbackTimeOut") ?? parameters.definition.setTimeout
        parameters.cleanupTimeout = try entry.time("saAmfCompCleanupTimeout") ?? command
        parameters.definition.instantiateTimeout = try entry.time("saAmfCompInstantiateTimeout") ?? command
        parameters.definition.terminateTimeout = try entry.time("saAmfCompTerminateCallbackTimeout") ?? callback
        parameters.definition.setTimeout = try entry.time("saAmfCompCSISetCallbackTimeout") ?? callback
        parameters.definition.removeTimeout = try entry.time("saAmfCompCSIRmvCallbackTimeout") ?? callback
        for (index, check) in try entry.objects("safHealthcheckKey", isRequired: false).enumerated() {
            guard check.value.utf8.count <= ComponentLimits.keyLength else {
                throw check.problem("is longer than \(ComponentLimits.keyLength) bytes")
            }
            guard index < ComponentLimits.perComponent else {
                throw entry.problem("has more than \(ComponentLimits.perComponent) health checks")
            }
            guard let period = try check.time("saAmfHealthcheckPeriod") else {
                throw check.problem("must set saAmfHealthcheckPeriod")
            }
            let duration = try check.time("saAmfHealthcheckMaxDuration") ?? callback
            parameters.definition.healthChecks.append(
                .init(key: AISName(check.value), period: period, maximumDuration: duration))
        }
    }

    private mutating func readRecovery(group: Entry) throws(AMFProblem) {
        let recoveries: KeyValuePairs<String, Recovery> = [
            "component_restart": .componentRestart, "component_failover": .componentFailover,
            "node_switchover": .nodeFailover, "node_failover": .nodeFailover,
        ]
        let recovery = try entry.choice("saAmfCompRecoveryOnError", recoveries) ?? .componentRestart
        let mustMove = try entry.choice("saAmfCompDisableRestart", ["true": true, "false": false]) ?? false
        parameters.definition.recovery = mustMove ? max(recovery, .componentFailover) : recovery
        parameters.definition.componentRestarts = try group.limit(
            "saAmfSGCompRestartMax", within: "saAmfSGCompRestartProb")
        parameters.definition.unitRestarts = try group.limit("saAmfSGSuRestartMax", within: "saAmfSGSuRestartProb")
    }
}

extension Entry {
    fileprivate func limit(_ countKey: String, within timeKey: String) throws(AMFProblem) -> EscalationLimit {
        switch (try number(countKey), try time(timeKey)) {
        case (nil, nil): return EscalationLimit()
        case (let count?, let time?): return EscalationLimit(count: UInt32(clamping: count), probation: time)
        default: throw problem("must set both \(countKey) and \(timeKey), or neither")
        }
    }
}

/// Returns the distinguished name of the first block, which the others contain.
func distinguishedName(_ blocks: [Entry]) -> String { blocks.map { "\($0.key)=\($0.value)" }.joined(separator: ",") }

/// Quotes a word, if necessary, for both the shell and crmsh syntax.
func quotedWord(_ word: Substring) -> String {
    if !word.isEmpty, word.allSatisfy({ $0.isAllowedInName || "/:,=".contains($0) }) { return String(word) }
    return "'" + word.escaping(["'": "'\\''"]) + "'"
}
