internal import Basics
internal import XMLTree

/// Finds the settings that do not fit into the environment of an OCF agent, so that it could not be launched.
///
/// - Source: execve(2), "Limits on size of arguments and environment".
enum EnvironmentCheck {
    /// The kernel allows 32 pages for a variable. The rest is for the prefix of its name.
    static let settingLimit = 127 << 10
    /// With the usual stack size, it allows 2 MiB for all of them. The rest is for those that the cluster adds.
    static let totalLimit = 1 << 20

    static func problems(in configuration: XMLElement) -> [CIBProblem] {
        var problems: [CIBProblem] = []
        lazy var named: [String: XMLElement] = {
            var named: [String: XMLElement] = [:]
            configuration.forEachDescendant { if let id = $0.id { named[id] = $0 } }
            return named
        }()
        func report(_ element: XMLElement, _ subject: String, _ size: Int, _ limit: Int) {
            let text =
                "\(subject) \(size) bytes, but Linux cannot pass more than \(limit) to an agent. Put the content into a "
                + "file, and pass its path"
            problems.append(CIBProblem(.error, text, line: Int(element.line), elementID: element.id))
        }
        /// Returns the size of the settings below an element. Only a set and then a pair can be references.
        func measure(_ element: XMLElement, owner: String, references: Int = 2) -> Int {
            if references > 0, let id = element["id-ref"] {
                return named[id].map { measure($0, owner: owner, references: references - 1) } ?? 0
            }
            guard element.name == "nvpair" else {
                return element.children.reduce(0) { $0 + measure($1, owner: owner, references: references) }
            }
            let name = element["name"] ?? ""
            let size = name.utf8.count + (element["value"]?.utf8.count ?? 0)
            guard size > settingLimit else { return size }
            report(element, "\(name.prefix(60)) of \(owner) has", size, settingLimit)
            return 0
        }
        func visit(_ resource: XMLElement, inherited: Int) {
            let template = resource["template"].flatMap { named[$0] }
            let isPrimitive = resource.name == "primitive"
            if resource.name == "template" || isPrimitive && (template ?? resource)["class"] != "ocf" { return }
            let (owner, kinds) = (resource.id ?? "", ["primitive", "template", "group", "clone", "master", "bundle"])
            var size = inherited
            for part in resource.children + (template?.children ?? []) where !kinds.contains(part.name) {
                size += measure(part, owner: owner)
            }
            if isPrimitive, size > totalLimit { report(resource, "the settings of \(owner) have", size, totalLimit) }
            for member in resource.children where kinds.contains(member.name) { visit(member, inherited: size) }
        }
        let defaults = ["rsc_defaults", "op_defaults"].compactMap { configuration.child($0) }.reduce(0) {
            $0 + measure($1, owner: $1.name)
        }
        for resource in configuration.child("resources")?.children ?? [] { visit(resource, inherited: defaults) }
        return problems
    }
}

extension CIBDocument {
    /// Returns a setting that is too long for an agent, unless `old` has it too. A cluster that has one can still be changed.
    package func oversizedSetting(since old: CIBDocument) -> CIBProblem? {
        let found = EnvironmentCheck.problems(in: configuration)
        let known = found.isEmpty ? [] : EnvironmentCheck.problems(in: old.configuration).map(\.message)
        return found.first { !known.contains($0.message) }
    }
}
