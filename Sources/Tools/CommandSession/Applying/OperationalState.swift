internal import Basics
internal import CIBReading
internal import CRMSyntax
internal import Fencing
internal import XMLTree

/// The parts of a configuration that record what administrators, agents and the cluster are doing now. A file that
/// describes the cluster neither contains nor changes them.
package enum OperationalState {
    /// The beginning of the IDs of the constraints and defaults that hold resources in place during an upgrade.
    package static let upgradePrefix = "lockstep-rolling-upgrade"

    /// The meta-attributes that `crm resource stop`, `unmanage` and `maintenance` set.
    static let resourceModes = ["target-role", "is-managed", "maintenance"]

    /// The meta-attributes in which `crm protect` records what it has tried and measured.
    private static let trialResults = ["failover-tried", "measured-start"]

    /// One such value or object.
    struct Setting {
        /// As named in messages, such as `standby=on of alpha`.
        var text: String
        var line: Int
        /// Whether a file may give it to a resource that it creates.
        var isInitialValue = false
        /// Whether an administrator has used it to stop, move or release something.
        var isIntervention = false

        var warning: FileProblem {
            .warning(
                "\(text) is ignored, because it is operational state, which only commands and the cluster change",
                line: line, advice: isInitialValue ? "It applies only when the resource is created." : nil)
        }
    }

    /// Returns whether a constraint or a set of options is state as a whole. DRBD's handler bans nodes with old data.
    static func isObject(_ element: XMLElement) -> Bool {
        let prefixes = ["cli-prefer-", "cli-ban-", "cli-standby-", "drbd-fence-by-handler-"]
        return (prefixes + [upgradePrefix, ReplicationRecord.prefix]).contains(where: (element.id ?? "").hasPrefix)
            || DataHome.isHold(element)
    }

    /// The sections that can contain such objects.
    static let sections = ["crm_config", "constraints", "rsc_defaults"]

    /// Returns whether a value in one of the plain sets of `holder` is state.
    ///
    /// - Parameter holder: A resource, a node, or a section of options.
    static func isValue(_ name: String, inSet set: String, of holder: XMLElement) -> Bool {
        switch (holder.name, set) {
        case ("crm_config", _):
            ["maintenance-mode", "stop-all-resources", "last-lrm-refresh", "cluster-name"].contains(name)
                || ClusterOwnedSettings.options.contains(name) || isWrittenByAgent(name)
        case ("node", "instance_attributes"):
            ["standby", "maintenance", FencingTestRecord.attribute, FencingRace.durationAttribute].contains(name)
                || name.hasPrefix("lockstep-") || isWrittenByAgent(name)
        case (_, "meta_attributes"):
            (isResource(holder) || holder.name == "rsc_defaults") && (resourceModes + trialResults).contains(name)
        default: false
        }
    }

    /// The prefixes are those of the agents for RabbitMQ, Db2 and SAP HANA.
    private static func isWrittenByAgent(_ name: String) -> Bool {
        ClusterOwnedSettings.isReplicationState(name)
            || ["rmq-node-attr-", "db2hadr_", "hana_", "lpa_"].contains(where: name.hasPrefix)
    }

    /// Returns a value in a form that can be compared, or `nil` if it has the same effect as no value.
    static func meaning(of value: String?, named name: String) -> String? {
        guard let value else { return nil }
        if name == "target-role" { return value.lowercased() == "started" ? nil : value.lowercased() }
        guard let flag = Bool(flagText: value) else { return value }
        return flag == (name == "is-managed") ? nil : String(flag)
    }

    static func setting(_ pair: XMLElement, of holder: XMLElement) -> Setting {
        let name = pair["name"] ?? ""
        let isMode = (resourceModes + ["standby", "maintenance-mode", "stop-all-resources"]).contains(name)
        return Setting(
            text: "\(name)=\(pair["value"] ?? "")" + (holder.id == nil ? "" : " of \(holder.nodeName)"),
            line: Int(pair.line), isInitialValue: isResource(holder),
            isIntervention: isMode && meaning(of: pair["value"], named: name) != nil)
    }

    static func setting(_ object: XMLElement) -> Setting {
        var line: Int32 = 0
        object.forEachDescendant { line = max(line, $0.line) }
        return Setting(text: object.id ?? "", line: Int(line), isIntervention: object.name == "rsc_location")
    }

    /// Separates a `configuration` element into its state and the rest.
    static func removed(from configuration: XMLElement) -> (rest: XMLElement, settings: [Setting]) {
        var (rest, settings) = (configuration, [Setting]())
        rest.editAll { element in
            if sections.contains(element.name) {
                settings += element.children.filter(isObject).map { setting($0) }
                element.removeChildren(where: isObject)
            }
            let holder = element
            settings += element.removePlainValues { isValue($0, inSet: $1, of: holder) }.map { setting($0, of: holder) }
        }
        return (rest, settings)
    }
}

extension XMLElement {
    /// Whether this is a set of values that applies unconditionally. Commands and agents write only such sets, so one
    /// with a rule is always configuration.
    var isPlainSet: Bool { isSet && self["id-ref"] == nil && child("rule") == nil }

    var isSet: Bool {
        ["meta_attributes", "instance_attributes", "utilization", "cluster_property_set"].contains(name)
    }

    /// The `nvpair` elements in this element's plain sets.
    var plainValues: [(set: XMLElement, pair: XMLElement)] {
        children.filter(\.isPlainSet).flatMap { set in set.children("nvpair").map { (set, $0) } }
    }

    func plainValue(_ name: String, in set: String) -> String? {
        plainValues.first { $0.set.name == set && $0.pair["name"] == name }?.pair["value"]
    }

    /// Removes and returns the selected values of the plain sets. A set that becomes empty is removed too.
    @discardableResult
    mutating func removePlainValues(where isSelected: (_ name: String, _ set: String) -> Bool) -> [XMLElement] {
        var removed: [XMLElement] = []
        for index in children.indices.reversed() where children[index].isPlainSet {
            let set = children[index].name
            let isMeant = { (pair: XMLElement) in isSelected(pair["name"] ?? "", set) }
            let pairs = children[index].children.filter(isMeant)
            guard !pairs.isEmpty else { continue }
            removed = pairs + removed
            children[index].removeChildren(where: isMeant)
            if children[index].children.isEmpty { removeChild(at: index) }
        }
        return removed
    }
}
