internal import CIB
internal import CIBGenerator
internal import ClusterTypes
internal import Glibc
internal import Scheduler
package import XMLTree

/// `upgraded`: a document in old words is decided as what an upgrade makes of it, and as one that says the same in new words.
///
/// What an upgrade drops and names has no effect afterwards: such documents are counted apart.
struct UpgradedCommand {
    var seeds: ClosedRange<UInt64> = 1...1000
    /// Files, each taken as it is once and then changed, instead of drawn documents in old words.
    var files: [String] = []
    /// Where differing documents are kept.
    var keep: String?

    func run() -> Int32 {
        let documents = DrawnDocuments(files: files)
        var (equal, different, named, unfit) = (0, 0, 0, 0)
        for seed in seeds {
            guard let cib = documents.document(seed) else { continue }
            var (former, present) = (cib, cib)
            if seed >= UInt64(files.count) {
                var language = FormerLanguage(seed: seed)
                (former, present) = language.rewrite(cib)
            }
            switch UpgradeComparison(former, meaning: present) {
            case .equal: equal += 1
            case .unfit: unfit += 1
            case .named: named += 1
            case .different(let form, let difference):
                different += 1
                print("seed \(seed)\(files.isEmpty ? "" : " " + files[Int(seed % UInt64(files.count))]): \(form)")
                for line in difference.lines.prefix(8) { print("  \(line.prefix(300))") }
                fflush(nil)
                if let keep {
                    store(former.formatted().utf8, in: "\(keep)/\(seed).xml")
                    store(present.formatted().utf8, in: "\(keep)/\(seed)-present.xml")
                }
            }
        }
        print(
            "\(equal) documents decided as their upgraded form, \(different) not; \(named) lose something that the upgrade "
                + "names, \(unfit) conform to no schema")
        return different == 0 ? 0 : 1
    }
}

/// How a document is decided, beside its upgraded form and one that means the same.
package enum UpgradeComparison {
    case equal
    /// From which of the two, in words.
    case different(String, Difference)
    /// The upgrade says what it dropped, and the decisions differ.
    case named([String])
    /// The document conforms to no version of the language.
    case unfit

    package init(_ former: XMLElement, meaning present: XMLElement) {
        guard let read = try? CIBDocument.upgradedForm(of: former), let upgrade = try? SchemaUpgrade(former),
            let other = try? CIBDocument.upgradedForm(of: present)
        else {
            self = .unfit
            return
        }
        let decisions = Self.decisions(read.root)
        var forms = [("as upgraded", upgrade.root)]
        // Who names an old version and uses words of a newer one is read by the newer: old words then mean nothing.
        if (try? CIBDocument.validate(former)) != nil { forms.append(("in the words of today", other.root)) }
        for (form, root) in forms {
            guard let difference = Difference(incumbent: decisions, ours: Self.decisions(root), upTo: .attributes)
            else { continue }
            let warnings = read.warnings + upgrade.warnings
            self = warnings.isEmpty ? .different(form, difference) : .named(warnings)
            return
        }
        self = .equal
    }

    private static func decisions(_ root: XMLElement) -> Decisions {
        let now = WallTime(seconds: root["execution-date"].flatMap { Int64($0) } ?? CIBGenerator.now)
        let output = schedule(
            SchedulerInput(cib: root, now: now, options: SchedulerOptions(collectsScores: true)))
        var decisions = Decisions(output: [], scored: [], graph: output.graph)
        decisions.summary = output.summary.lines.sorted()
        decisions.scores = output.scores.map(\.text).sorted()
        return decisions
    }
}
