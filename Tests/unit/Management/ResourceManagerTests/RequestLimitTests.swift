import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import Testing
import XMLTree

/// Limits on the state that a client can make all nodes store. A rejected request is not sent to other nodes.
@Suite struct RequestLimitTests {
    private let cluster = TestCluster(2)
    private let large = String(repeating: "x", count: 60_000)

    init() {
        for node in 1...2 { cluster.start(node) }
        cluster.run(.seconds(2))
    }

    /// The message of a refusal, which must not have reached the other node.
    private func refusal(_ request: ClientRequest) -> String? {
        var sent = 0
        cluster.observer = { if case .messaging = $0 { sent += 1 } }
        let id = cluster.request(1, request)
        cluster.run(.milliseconds(10))
        guard case .refused(let failure) = cluster.response(1, id) else { return nil }
        #expect(sent == 0)
        return failure.message
    }

    private func attribute(_ name: String, _ value: String?, node: String = "n1", isPrivate: Bool = false)
        -> ClientRequest
    {
        var change = NodeAttributeChange(node: node, name: name, value: value, lifetime: .reboot)
        (change.isPrivate, change.allowsUnknownNode) = (isPrivate, true)
        return .setAttribute(change)
    }

    @Test(
        arguments: [
            ("ocf", "instance_attributes", 1, 140_000, "p0 of r has 140002 bytes"),
            ("ocf", "meta_attributes", 1, 140_000, "p0 of r has"),
            ("ocf", "instance_attributes", 10, 120_000, "the settings of r have"),
            ("ocf", "instance_attributes", 1, 120_000, nil), ("systemd", "meta_attributes", 1, 140_000, nil),
        ] as [(String, String, Int, Int, String?)])
    func settingsThatNoAgentCanReceiveAreRefused(standard: String, set: String, count: Int, size: Int, error: String?) {
        let pairs = (0..<count).map {
            XMLElement("nvpair", ["id": "p\($0)", "name": "p\($0)", "value": String(repeating: "x", count: size)])
        }
        var resource = XMLElement("primitive", ["id": "r", "class": standard, "type": "Dummy"])
        if standard == "ocf" { resource["provider"] = "lockstep" }
        resource.children = [XMLElement(set, ["id": "set"], children: pairs)]
        let message = refusal(.changeCIB([.create(resource, in: .section(.resources))], expectedVersion: nil))
        #expect(error.map { message?.hasPrefix($0) == true } ?? (message == nil), "\(message ?? "")")
    }

    @Test func attributeThatXMLCannotHoldIsRejectedButCanBeRemoved() {
        #expect(refusal(attribute("a", "\u{1B}[0m"))?.contains("U+001B") == true)
        #expect(refusal(attribute("a\u{1}", "1"))?.contains("U+0001") == true)
        #expect(refusal(attribute("a\u{1}", nil)) == nil)
        #expect(refusal(attribute("a", "one\r\n\ttwo")) == nil)
    }

    @Test func apiRequestWithOverlongNameOrValueIsRejected() {
        for request in [
            attribute(large, nil), attribute("a", large + large), .fence(node: large, action: .off),
            .forgetFencing(node: large),
            .setSecret(resource: "r", parameter: "p", value: large + large),
            .setSecret(resource: large, parameter: "p", value: ""),
        ] {
            #expect(refusal(request)?.contains("over the limit") == true)
        }
    }

    @Test(arguments: [("n1", true), ("n1", false), ("unknown", false)])
    func totalSizeOfNodeAttributesIsLimited(node: String, isPrivate: Bool) {
        let message = (0..<200).lazy.compactMap {
            refusal(attribute("a\($0)", large, node: node, isPrivate: isPrivate))
        }.first { _ in true }
        #expect(message?.contains("limit") == true)
        #expect(refusal(attribute("a0", nil, node: node)) == nil)
        #expect(refusal(attribute("b", "1", node: node, isPrivate: isPrivate)) == nil)
    }

    @Test func totalSizeOfRegisteredFenceDevicesIsLimited() {
        let messages = (0..<18).map {
            refusal(.registerFencing(.fenceDevice("f\($0)", agent: "a", parameters: [("p", large)])))
        }
        #expect(messages.first == .some(nil) && messages[17]?.contains("limit") == true)
    }

    @Test func invalidCIBChangeIsRejectedBeforeItIsSentToOtherNodes() {
        #expect(refusal(.changeCIB([.create(XMLElement("a"), in: .section(.resources))], expectedVersion: nil)) != nil)
    }

    @Test func cibChangeMayDependOnAnEarlierChangeStillInFlight() {
        let ids = [
            CIBOperation.create(XMLElement("cluster_property_set", ["id": "o"])),
            .create(XMLElement("nvpair", ["id": "p", "name": "a", "value": "1"]), in: .xpath("//*[@id='o']")),
        ].map { cluster.request(1, .changeCIB([$0], expectedVersion: nil)) }
        cluster.run(.seconds(1))
        #expect(ids.allSatisfy { if case .changed = cluster.response(1, $0) { true } else { false } })
    }
}
