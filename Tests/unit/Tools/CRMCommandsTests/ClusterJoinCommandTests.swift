import Basics
import CorosyncConf
import JSONText
import Linux
import Testing

@testable import Setup
@testable import ToolSupport

/// The requirements for a new node to join, and how the cluster decides whether to accept it.
@Suite struct ClusterJoinCommandTests {
    private static let token = InvitationToken(
        secret: InvitationToken.secret(from: Array(1...24)), host: "10.0.0.1")

    @Test func invitationTokenRoundTripsAndIgnoresCaseAndHyphens() throws {
        for (host, port) in [("10.0.0.1", 2224), ("alpha.example.org", 50_000), ("fd00::1", 2224), ("fd00::1", 99)] {
            let token = InvitationToken(secret: Self.token.secret, host: host, port: UInt16(port))
            #expect(try InvitationToken(reading: token.text) == token)
        }
        let check = Self.token.text.dropFirst(28).first ?? "?"
        #expect(Self.token.text == "12345-6789a-bcdef-ghjkm-npqr\(check)@10.0.0.1:7632")
        let typed = Self.token.text.uppercased().replacing("1", with: "l", maxReplacements: 1).replacing("-", with: "")
        #expect(try InvitationToken(reading: typed) == Self.token)
    }

    @Test func invitationTokenWithoutAPortMeansTheStandardPort() throws {
        #expect(try InvitationToken(reading: Self.token.text.replacing(":7632", with: "")).port == 7632)
    }

    @Test func invitationTokenWithOneWrongOrTransposedCharacterIsRejected() throws {
        let text = Self.token.text
        let secret = Array(text.prefix { $0 != "@" })
        let alphabet = InvitationToken.secret(from: Array(0..<32))
        for place in secret.indices where secret[place] != "-" {
            for letter in alphabet where letter != secret[place] {
                var typed = secret
                typed[place] = letter
                #expect(throws: CommandFailure.self) { try InvitationToken(reading: String(typed) + "@10.0.0.1") }
            }
            guard place + 1 < secret.count, secret[place + 1] != "-" else { continue }
            var typed = secret
            typed.swapAt(place, place + 1)
            #expect(throws: CommandFailure.self) { try InvitationToken(reading: String(typed) + "@10.0.0.1") }
        }
    }

    @Test func malformedInvitationTokenIsRejected() {
        let text = Self.token.text
        for wrong in [
            "", "10.0.0.1", "abc@10.0.0.1", text.replacing("e", with: "f"), text + ":0", text + ":http",
            String(text.prefix(30)),
        ] {
            #expect(throws: CommandFailure.self) { try InvitationToken(reading: wrong) }
        }
    }

    private func settings(_ text: String? = nil) throws -> ClusterSettings {
        let text =
            text ?? InitialCorosyncConfiguration(clusterName: "c", nodeName: "alpha", addresses: ["10.0.0.1"]).text
        let (settings, warnings) = try ClusterSettings.parse(text, file: "c")
        #expect(warnings.isEmpty)
        return settings
    }

    private static let home = [
        InterfaceAddress(interface: "eth1", address: "10.0.0.2", prefixLength: 24),
        InterfaceAddress(interface: "eth0", address: "192.0.2.2", prefixLength: 24),
        InterfaceAddress(interface: "eth2", address: "10.1.255.2", prefixLength: 16),
    ]

    private func request(_ name: String, _ addresses: [InterfaceAddress] = home, isChosen: Bool = false) -> JoinRequest
    {
        JoinRequest(name: name, addresses: addresses, isChosen: isChosen)
    }

    @Test func newNodeGetsAnUnusedNodeID() throws {
        var settings = try settings()
        settings.totem.configVersion = 7
        let expected = ClusterFileChange(
            .add(NamedNode(id: NodeID(8), name: "beta"), addresses: ["10.0.0.2"]), basis: settings.nodeListDigest)
        #expect(try Admission(of: request("beta"), to: settings, online: ["alpha"]) == .new(expected))
    }

    @Test func joinIsRefusedWhenTheNodeNameOrAddressIsInvalidOrInUse() throws {
        let settings = try settings()
        #expect(throws: JoinRefusal.self) { try Admission(of: request("alpha"), to: settings, online: ["alpha"]) }
        #expect(throws: JoinRefusal.self) { try Admission(of: request("alpha"), to: settings, online: []) }
        #expect(throws: JoinRefusal.self) { try Admission(of: request("localhost"), to: settings, online: ["alpha"]) }
        #expect(throws: JoinRefusal.self) { try Admission(of: request("a b"), to: settings, online: ["alpha"]) }
        let taken = [InterfaceAddress(interface: "eth0", address: "10.0.0.1", prefixLength: 24)]
        #expect(throws: JoinRefusal.self) { try Admission(of: request("beta", taken), to: settings, online: ["alpha"]) }
        // The same machine after an attempt that was interrupted.
        #expect(try Admission(of: request("alpha", taken), to: settings, online: []) == .known)
        var witnessed = settings
        witnessed.witness = WitnessSettings(location: .directory("/mnt/witness"), id: "pair")
        #expect(throws: JoinRefusal.self) { try Admission(of: request("alpha", taken), to: witnessed, online: []) }
    }

    @Test func joiningNodeNeedsOneAddressForEachCorosyncLink() throws {
        let text = InitialCorosyncConfiguration(
            clusterName: "c", nodeName: "alpha", addresses: ["10.0.0.1", "10.1.0.1"]
        ).text
        let settings = try settings(text)
        func addresses(_ request: JoinRequest) throws -> [String]? {
            guard case .new(let change) = try Admission(of: request, to: settings, online: ["alpha"]),
                case .add(_, let addresses) = change.step
            else { return nil }
            return addresses
        }
        #expect(try addresses(request("beta")) == ["10.0.0.2", "10.1.255.2"])
        #expect(try addresses(request("beta", Array(Self.home[1...]), isChosen: true)) == ["192.0.2.2", "10.1.255.2"])
        #expect(throws: JoinRefusal.self) { try addresses(request("beta", [Self.home[0]], isChosen: true)) }
        #expect(throws: JoinRefusal.self) { try addresses(request("beta", Array(Self.home[..<2]))) }
    }

    @Test(arguments: ["cluster init", "cluster join x@10.0.0.1", "cluster join -c alpha"])
    func initAndJoinFailOnExistingClusterNode(_ line: String) throws {
        let outcome = try run(line, on: TestCluster())
        #expect(outcome.status == ExitCode.exists.rawValue)
        #expect(outcome.errors.contains("is already the cluster node"), "\(outcome.errors)")
    }

    @Test(arguments: ["init -M", "init -A 10.0.0.9", "join -w /dev/watchdog"])
    func unsupportedInitAndJoinOptionsFailInsteadOfBeingIgnored(_ line: String) throws {
        let outcome = try run("cluster " + line, on: TestCluster())
        #expect(outcome.status == ExitCode.unavailable.rawValue)
    }

    @Test func joinRequestsAndRepliesRoundTripThroughJSON() throws {
        let request = request("beta")
        #expect(try JoinRequest(request.json) == request)
        let files = NodeFiles(configuration: "totem {\n}\n", key: [0, 255, 16], remoteKey: nil)
        for answer in [JoinAnswer.offer(files, clock: 5), .welcome, .refusal("no")] {
            #expect(JoinAnswer(answer.json) == answer)
        }
        #expect(JoinAnswer(.object([:])) == nil)
        #expect(throws: JoinRefusal.self) { try JoinRequest(.object(["protocol": .integer(99)])) }
    }

    @Test func nodeAddressIsDetectedUnlessTheUserSpecifiesInterfaces() throws {
        let usual = try AddressSelection().chosen(from: Self.home, usual: "192.0.2.2")
        #expect(usual.map(\.address) == ["192.0.2.2"])
        #expect(try AddressSelection().chosen(from: Self.home, usual: nil).map(\.address) == ["10.0.0.2"])
        let selection = AddressSelection(interfaces: ["eth2", "eth0"])
        #expect(try selection.chosen(from: Self.home, usual: nil).map(\.address) == ["10.1.255.2", "192.0.2.2"])
        #expect(throws: CommandFailure.self) {
            try AddressSelection(interfaces: ["x"]).chosen(from: Self.home, usual: nil)
        }
        #expect(throws: CommandFailure.self) {
            try AddressSelection(addresses: ["1.2.3.4"]).chosen(from: Self.home, usual: nil)
        }
        #expect(throws: CommandFailure.self) {
            try AddressSelection(wantsIPv6: true).chosen(from: Self.home, usual: nil)
        }
    }
}
