import Foundation
import Testing

/// Limits on the size of targets and types. A limit on files alone only spreads a large type over extensions.
@Suite struct SizeRules {
    /// The size of one type, summed over its declaration and all its extensions.
    struct TypeSize: Equatable {
        var lines = 0
        /// Stored instance variables that code outside the type's own file can write.
        var writableVariables = 0
    }

    /// Plain records with one field for each documented option or API field. Splitting them would only hide the fields.
    static let records: Set<String> = ["TotemSettings", "SimulateOptions", "NodeStatus"]

    /// Measures the top-level types in formatted source code. Comments and blank lines are not counted.
    static func typeSizes(in files: [[Substring]]) -> [String: TypeSize] {
        let opening = /^(?:@\w+ )?(?:package |final |indirect )*(struct|class|enum|actor|extension) ([\w.]+).*\{$/
        let variable = /^    (?:package )?(?:lazy |weak )?var \w+[^{]*(?:= .*)?$/
        var sizes: [String: TypeSize] = [:]
        for lines in files {
            var current: String?
            for line in lines where !line.isEmpty && !line.drop(while: \.isWhitespace).hasPrefix("//") {
                if current == nil { current = line.wholeMatch(of: opening).map { String($0.2) } }
                guard let name = current else { continue }
                sizes[name, default: TypeSize()].lines += 1
                if line.contains("var "), line.wholeMatch(of: variable) != nil {
                    sizes[name, default: TypeSize()].writableVariables += 1
                }
                if line == "}" { current = nil }
            }
        }
        return sizes
    }

    @Test func sizeOfSwiftTypeIncludesTheLinesOfItsExtensions() {
        let declaration = "struct A {\n    var a = 1\n    private var b = 2\n    // c\n    var c: Int { 3 }\n}"
        let files = [declaration, "extension A {\n    func f() {}\n}"].map { $0.split(separator: "\n") }
        #expect(Self.typeSizes(in: files) == ["A": TypeSize(lines: 8, writableVariables: 1)])
    }

    @Test func targetsStayWithinTheLineLimit() {
        for (target, files) in Dictionary(grouping: SourceRules.sources, by: \.target) {
            let lines = files.map(\.lines.count).reduce(0, +)
            #expect(lines <= (files[0].layer == "Tools" ? 9_000 : 15_000), "split the target \(target) by purpose")
        }
    }

    /// The scheduler's phases are exempt because their input is immutable, and the simulator because it does not ship.
    @Test func typesStayWithinTheLineAndMutablePropertyLimits() {
        let checked = SourceRules.sources.filter { $0.target != "Scheduler" && $0.layer != "Laboratory" }
        for (layer, files) in Dictionary(grouping: checked, by: \.layer) {
            for (name, size) in Self.typeSizes(in: files.map(\.lines)) {
                #expect(size.lines <= 1_000, "\(name) in \(layer) is too long; compose it from smaller types")
                #expect(
                    size.writableVariables <= 20 || Self.records.contains(name),
                    "\(name) in \(layer) has too much state that is not private")
            }
        }
    }
}
