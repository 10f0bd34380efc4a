import Agents
import Foundation
import Linux
import ResourceHost
import Testing

@Suite struct HostNamedDataTests {
    private func withDirectory(_ body: (String) throws -> Void) throws {
        let top = FileManager.default.temporaryDirectory.path + "/lockstep-data-\(UUID())"
        try FileManager.default.createDirectory(atPath: top, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: top) }
        try body(top)
    }

    @Test(
        arguments: [
            ("mnesia/rabbit@n1/messages", "mnesia/rabbit@n1"), ("queue-N2.db", "queue-N2.db"), ("n10/plan1", nil),
            ("mysql/n1.pid", nil), ("n1-bin.000001", nil), ("n1.log.1", nil), ("ann/cur/17.M2P3.n1:2,S", nil),
        ] as [(String, String?)])
    func dataThatIsNamedAfterAHostIsFound(file: String, found: String?) throws {
        try withDirectory { top in
            try Directory.create(parentDirectory(of: "\(top)/data/\(file)"), mode: 0o755, parentMode: 0o755)
            try File.write([1], to: "\(top)/data/\(file)")
            #expect(
                HostNamedData(names: ["n1", "n2"]).first(under: [top + "/data"]) == found.map { "\(top)/data/\($0)" })
        }
    }

    @Test func startIsRefusedOnlyForDataThatIsNamedAfterTheFormerHost() throws {
        try withDirectory { top in
            try File.write([1], to: top + "/queue@n1")
            var start = AgentInvocation(executables: [], arguments: [], environment: [], timeout: .seconds(1))
            start.requiredMounts = [top]
            for (host, isRefused) in [("n1.example.com", true), ("n2", false), (nil, false)] as [(String?, Bool)] {
                start.formerHost = host
                #expect((start.refusalForHostNamedData != nil) == isRefused)
            }
        }
    }
}
