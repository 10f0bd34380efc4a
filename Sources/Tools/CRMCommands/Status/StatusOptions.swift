package import ToolSupport

/// The display options shared by `status` and `crm_mon`.
///
/// - Source: crm_mon(8).
package let statusViewOptions: [CommandOption] = [
    CommandOption("include", "I", value: "SECTIONS", "Also show these sections (\"list\" lists them)"),
    CommandOption("exclude", "U", value: "SECTIONS", "Hide these sections"),
    CommandOption("node", value: "NODE", "Show only this node, or nodes with this tag"),
    CommandOption("resource", value: "RESOURCE", "Show only this resource, or those with this tag"),
    CommandOption("group-by-node", "n", "List each resource under its node"),
    CommandOption("inactive", "r", "Also show inactive resources"),
    CommandOption("failcounts", "f", "Show how often each resource has failed"),
    CommandOption("operations", "o", "Show the operation history"),
    CommandOption("timing-details", "t", "Show the operation history with timing details"),
    CommandOption("tickets", "c", "Show tickets"),
    CommandOption("fence-history", "m", value: "LEVEL", "Fencing history: 0 none, 1 failed and pending, 2 or 3 all")
        .withOptionalValue,
    CommandOption("neg-locations", "L", value: "PREFIX", "Show negative location constraints (bans)")
        .withOptionalValue,
    CommandOption("show-node-attributes", "A", "Show node attributes"),
    CommandOption("hide-headers", "D", "Hide the cluster summary"),
    CommandOption("show-detail", "R", "Show node IDs, clone instances and failure details"),
    CommandOption("show-description", "Show resource descriptions"),
    CommandOption("brief", "b", "Show only resource counts"),
]

extension StatusView {
    /// Applies the display options in `arguments` to this view, in command-line order.
    ///
    /// - Parameters:
    ///   - usual: The sections that are shown by default.
    ///   - everything: The sections that `--include=all` selects.
    package mutating func apply(
        _ arguments: Arguments, usual: StatusSections, everything: StatusSections
    ) throws(CommandFailure) {
        for (option, value) in arguments.values {
            switch option {
            case "include": try include(value, usual, everything)
            case "exclude": try exclude(value, everything)
            case "node": nodes = [value]
            case "resource": resources = [value]
            case "group-by-node": groupsByNode = true
            case "inactive": showsInactive = true
            case "failcounts": sections.insert(.failCounts)
            case "operations": sections.formUnion([.failCounts, .operations])
            case "timing-details":
                showsTiming = true
                sections.insert(.operations)
            case "tickets": sections.insert(.tickets)
            case "neg-locations":
                sections.insert(.bans)
                banPrefix = value
            case "show-node-attributes": sections.insert(.attributes)
            case "hide-headers": sections.subtract(.summary)
            case "show-detail": showsDetails = true
            case "show-description": showsDescriptions = true
            case "brief": isBrief = true
            case "quiet": sections.remove(.times)
            case "fence-history": try chooseFencing(value)
            default: break
            }
        }
    }

    private mutating func chooseFencing(_ level: String) throws(CommandFailure) {
        sections.subtract(.fencing)
        switch level {
        case "0": break
        case "1": sections.formUnion([.fencingFailed, .fencingPending])
        case "", "2", "3": sections.formUnion(.fencing)
        default: throw CommandFailure(.usage, "Fence history must be 0-3")
        }
    }

    private mutating func include(
        _ text: String, _ usual: StatusSections, _ everything: StatusSections
    ) throws(CommandFailure) {
        for name in text.split(separator: ",", omittingEmptySubsequences: false) {
            if name == "all" {
                sections = everything
            } else if name == "none" {
                sections = []
            } else if name == "default" || name == "defaults" {
                sections.formUnion(usual)
            } else if name.hasPrefix("bans") {
                sections.insert(.bans)
                banPrefix = String(name.dropFirst(5))
            } else {
                sections.formUnion(try section(String(name), "include"))
            }
        }
    }

    private mutating func exclude(_ text: String, _ everything: StatusSections) throws(CommandFailure) {
        for name in text.split(separator: ",", omittingEmptySubsequences: false) {
            if name == "all" {
                sections = []
            } else if name == "none" {
                sections = everything
            } else {
                sections.subtract(try section(String(name), "exclude"))
            }
        }
    }

    private func section(_ name: String, _ option: String) throws(CommandFailure) -> StatusSections {
        if let found = StatusSections.names.first(where: { $0.key == name.lowercased() }) { return found.value }
        let special = option == "include" ? ["all", "default", "none"] : ["all", "none"]
        let known = (StatusSections.names.map(\.key) + special).sorted().map { name in
            name == "bans" && option == "include" ? "bans[:PREFIX]" : name
        }
        throw .usage("--\(option) options: " + known.joined(separator: ", "))
    }
}
