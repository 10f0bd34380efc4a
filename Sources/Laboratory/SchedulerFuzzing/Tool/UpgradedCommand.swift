internal import Basics
internal import CIB
internal import Glibc
internal import Scheduler
package import XMLTree

/// The `upgraded` subcommand. It checks that the scheduler makes the same decisions for three forms of a CIB: the CIB
/// in legacy syntax, the result of upgrading it, and an equivalent CIB written in current syntax.
///
/// The upgrade drops some settings with a warning, which can change the decisions. Such differences are counted
/// separately and are not failures.
struct UpgradedCommand {
    var seeds: ClosedRange<UInt64> = 1...1000
    /// Files to use instead of generated CIBs. Each is used once unchanged, and then with mutations.
    var files: [String] = []
    /// The directory in which to save CIBs that show a difference.
    var keep: String?

    func run() -> Int32 {
        let documents = SeededCIBs(files: files)
        var (equal, different, named, unfit) = (0, 0, 0, 0)
        for seed in seeds {
            guard let cib = documents.document(seed) else { continue }
            var (former, present) = (cib, cib)
            if seed >= UInt64(files.count) {
                var language = LegacySyntaxRewriter(seed: seed)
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
            "\(equal) CIBs match their upgraded form, \(different) differ; \(named) differ after an upgrade warning, "
                + "\(unfit) conform to no schema")
        return different == 0 ? 0 : 1
    }
}

/// The result of comparing the scheduler's decisions for a legacy CIB, its upgraded form and an equivalent current CIB.
package enum UpgradeComparison {
    case equal
    /// The scheduler's decisions differ. The string names the form of the CIB whose decisions differ from those for the
    /// legacy CIB: "as upgraded" or "in current syntax".
    case different(String, Difference)
    /// The scheduler's decisions differ, but the upgrade warned that it dropped settings. The payload is the warnings.
    case named([String])
    /// The CIB does not conform to any schema version.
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
        // A CIB that declares an old schema but uses newer syntax is read with the newer schema, which ignores legacy
        // syntax.
        if (try? CIBDocument.validate(former)) != nil { forms.append(("in current syntax", other.root)) }
        for (form, root) in forms {
            guard let difference = Difference(reference: decisions, ours: Self.decisions(root), upTo: .attributes)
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
