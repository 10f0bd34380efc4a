package import CRMSyntax
package import ToolSupport
package import XMLTree

/// A parameter, meta attribute or utilization value that `crm_resource` shows, sets or deletes.
///
/// - Source: the behavior of `crm_resource --get-parameter`, `--set-parameter` and `--delete-parameter` in Pacemaker
///   2.1.5.
package struct ResourceValue {
    package var name: String
    /// `instance_attributes`, `meta_attributes` or `utilization`.
    package var setName: String
    /// The ID of the set to use, or `nil` for any.
    package private(set) var setID: String?
    /// The ID of the nvpair to use, or `nil` for any.
    var pairID: String?

    package init(name: String, setName: String) { (self.name, self.setName) = (name, setName) }

    package init(_ name: String, _ arguments: Arguments) {
        self.name = name
        setName =
            arguments.has("meta")
            ? "meta_attributes" : arguments.has("utilization") ? "utilization" : "instance_attributes"
        setID = arguments.value("set-name")
        pairID = arguments.value("nvpair")
    }

    /// Returns the matching entries that are set directly on a resource.
    package func entries(in resource: XMLElement) -> [NameValue] {
        var meant = resource
        if let setID { meant.children.removeAll { $0.id != setID } }
        return meant.values(in: setName).filter { $0.name == name && (pairID == nil || $0.id == pairID) }
    }

    /// Sets or deletes the value in a draft.
    ///
    /// - Returns: The lines that `crm_resource` prints for the change.
    @discardableResult package func change(
        to value: String?, of id: String, forces: Bool, _ draft: inout ConfigurationDraft
    ) throws(CommandFailure) -> [String] {
        let holder = forces ? Holder(id) : try self.holder(id, isDeleting: value == nil, draft)
        var lines = holder.remarks
        let resource = try draft.requireResource(holder.id)
        // Also change meta-attributes set on group members, which would override the group's value.
        let hasOnePlace = setID != nil || pairID != nil || resource.name != "group" || setName != "meta_attributes"
        let members = hasOnePlace ? [] : resource.children("primitive").filter { !entries(in: $0).isEmpty }
        for part in members + [resource] {
            guard let id = part.id, value != nil || !entries(in: part).isEmpty else { continue }
            lines.append(try change(to: value, of: part, id, &draft))
        }
        return lines
    }

    private func change(
        to value: String?, of resource: XMLElement, _ id: String, _ draft: inout ConfigurationDraft
    ) throws(CommandFailure) -> String {
        let present = entries(in: resource)
        if present.count > 1 {
            throw CommandFailure(.notUnique, ([matchTitle] + present.map(matchLine)).joined(separator: "\n"))
        }
        // A new value always goes in the default set, even if other sets exist.
        let usual = "\(id)-\(setName)"
        let defaultSetHasRule = resource.children.contains { $0.id == usual && $0.child("rule") != nil }
        let holder = setID ?? (present.isEmpty && !defaultSetHasRule ? usual : nil)
        try draft.setValue(name, value, in: setName, ofResource: id, setID: holder, pairID: pairID)
        let given = setID.map { "set=\($0) " } ?? ""
        guard let value else { return "Deleted '\(id)' option: id=\(present.first?.id ?? "") \(given)name=\(name)" }
        let changed = try draft.requireResource(id)
        let entry = entries(in: changed).first?.id ?? ""
        let set = changed.children(setName).first { $0.children.contains { $0.id == entry } }?.id ?? ""
        return "Set '\(id)' option: id=\(entry) " + (present.isEmpty ? "set=\(set) " : given)
            + "name=\(name) value=\(value)"
    }

    private var matchTitle: String { "Multiple attributes match name=\(name)" }

    private func matchLine(_ entry: NameValue) -> String { "  Value: \(entry.value) \t(id=\(entry.id ?? ""))" }

    /// The resource on which to make a change, and the messages that explain that choice.
    private struct Holder {
        var id: String
        var remarks: [String] = []

        init(_ id: String) { self.id = id }
    }

    /// Decides whether to change the value on a clone or on the resource inside it, when `id` names either one.
    ///
    /// A meta attribute or utilization value is changed on the inner resource if it is already set there, and otherwise
    /// on the clone. A parameter is always changed on `id` itself.
    private func holder(
        _ id: String, isDeleting: Bool, _ draft: ConfigurationDraft
    ) throws(CommandFailure) -> Holder {
        var holder = Holder(id)
        let clones = draft.configuration.child("resources")?.children.filter { ["clone", "master"].contains($0.name) }
        for clone in clones ?? [] {
            guard let inner = clone.children.first(where: { $0.name == "primitive" || $0.name == "group" }),
                let innerID = inner.id, let cloneID = clone.id, cloneID == id || innerID == id
            else { continue }
            let matches = entries(in: inner) + entries(in: clone)
            if matches.count > 1 { holder.remarks = [matchTitle] + matches.map(matchLine) + [""] }
            guard setName != "instance_attributes" else { return holder }
            let work = isDeleting ? "delete" : "update"
            if cloneID == id, !entries(in: inner).isEmpty, inner.name == "primitive" {
                holder.id = innerID
                holder.remarks.append(
                    "A value for '\(name)' already exists in child '\(innerID)', performing \(work) on that instead of '\(id)'"
                )
            } else if innerID == id, entries(in: inner).isEmpty {
                holder.id = cloneID
                holder.remarks.append("Performing \(work) of '\(name)' on '\(cloneID)', the parent of '\(id)'")
            }
            return holder
        }
        return holder
    }
}
