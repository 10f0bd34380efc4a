import Basics
import Testing

@testable import CRMShell
@testable import CommandSession

@Suite struct HelpTests {
    @Test func helpOverviewAndTopicsMatchGoldenFiles() throws {
        let cluster = try TestCluster()
        try expectGolden(try run("help", on: cluster).output, "help.txt")
        try expectGolden(try run("help resource", on: cluster).output, "help-resource.txt")
        try expectGolden(try run("help configure primitive", on: cluster).output, "help-configure-primitive.txt")
        try expectGolden(try run("status --help", on: cluster).output, "help-status.txt")
    }

    @Test func helpFitsIn80ColumnsWithOneExamplePerLine() throws {
        let cluster = try TestCluster()
        let topics = commandLevels.flatMap { level in level.commands.map { level.name + " " + $0.name } }
        let others = plainCommands.filter { !$0.isHidden }.map(\.name)
        for topic in topics + others {
            let lines = try run("help \(topic)", on: cluster, isTerminal: true).output.split(separator: "\n")
            let isExample = { (line: Substring) in
                line.hasPrefix("  ")
                    && ["crm ", "lockstep "].contains(where: line.drop(while: \.isWhitespace).hasPrefix)
            }
            #expect(lines.allSatisfy { $0.count <= 80 || isExample($0) }, "\(topic)")
            #expect(!lines.contains { $0.contains(" crm ") && $0.hasPrefix("crm ") }, "\(topic): examples on one line")
        }
        #expect(
            try run("help cluster init", on: cluster, isTerminal: true).output.contains(
                "\n  crm cluster init -N beta\n"))
    }

    @Test func everyCommandIsListedOnceUnderATask() {
        let stray = HostedProgram("stray", "Belongs to no task") { _ in 0 }
        let sections = HelpSection.all(hosted: [stray])
        let names = commandLevels.map(\.name) + plainCommands.filter { !$0.isHidden }.map(\.name) + ["stray"]
        #expect(sections.flatMap(\.entries).map(\.name).sorted() == names.sorted())
        #expect(sections.first?.entries.first?.name == "status")
        let ungrouped = sections.filter { $0.title == HelpSection.remainder }.flatMap(\.entries).map(\.name)
        #expect(ungrouped == ["stray"], "add the new command to HelpSection.tasks")
    }

    @Test func longExampleStaysOnOneLine() throws {
        let text = try run("help configure primitive", on: TestCluster(), isTerminal: true).output
        let example = "crm configure primitive vip IPaddr2 params ip=10.0.0.10 cidr_netmask=24 op monitor interval=10s"
        #expect(text.contains(example))
    }

    @Test func spellingSuggestionsAreChosenByEditDistance() {
        #expect(nearest(to: "resorce", among: ["resource", "node"]) == ["resource"])
        #expect(nearest(to: "sotp", among: ["stop", "start"]) == ["stop"])
        #expect(nearest(to: "xyz", among: ["stop", "start"]).isEmpty)
        #expect(nearest(to: "Stonith-Enabeld", among: ["stonith-action", "stonith-enabled"]) == ["stonith-enabled"])
        #expect(nearest(to: "cart", among: ["card", "car", "bart", "cart-x", "start"]) == ["card", "car", "bart"])
        #expect(editDistance("", "abc") == 3)
        #expect(editDistance("kitten", "sitting") == 3)
        #expect(editDistance("kitten", "sitting", upTo: 2) == nil)
        #expect(editDistance("abcd", "badc", upTo: 2) == 2)
    }
}
