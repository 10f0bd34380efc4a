import Testing

/// Limits the state of a type that code outside its own file can write.
@Suite struct StateRules {
    /// Plain records with one field for each documented option or API field. Splitting them would only hide the fields.
    static let records: Set<String> = ["TotemSettings", "SimulateOptions", "NodeStatus"]

    /// Counts the stored instance variables that are not private, for each top-level type in formatted source code.
    static func writableVariables(in files: [[Substring]]) -> [String: Int] {
        let opening = /^(?:@\w+ )?(?:package |final |indirect )*(struct|class|enum|actor|extension) ([\w.]+).*\{$/
        let variable = /^    (?:package )?(?:lazy |weak )?var \w+[^{]*(?:= .*)?$/
        var counts: [String: Int] = [:]
        for lines in files {
            var current: String?
            for line in lines {
                if current == nil, line.hasSuffix("{") { current = line.wholeMatch(of: opening).map { String($0.2) } }
                guard let name = current else { continue }
                if line.includes("var "), line.wholeMatch(of: variable) != nil { counts[name, default: 0] += 1 }
                if line == "}" { current = nil }
            }
        }
        return counts
    }

    @Test func privateAndComputedVariablesAreNotCounted() {
        let declaration = "struct A {\n    var a = 1\n    private var b = 2\n    // var c\n    var c: Int { 3 }\n}"
        #expect(Self.writableVariables(in: [declaration.split(separator: "\n")]) == ["A": 1])
    }

    /// The scheduler's phases are exempt because their input is immutable, and the simulator because it does not ship.
    @Test func typesHaveAtMost20WritableVariables() {
        let checked = SourceRules.sources.filter { $0.target != "Scheduler" && $0.layer != "Laboratory" }
        for (layer, files) in Dictionary(grouping: checked, by: \.layer) {
            for (name, count) in Self.writableVariables(in: files.map(\.lines)) where !Self.records.contains(name) {
                #expect(count <= 20, "\(name) in \(layer) has too much state that is not private")
            }
        }
    }
}
