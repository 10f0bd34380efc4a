import Basics
import Testing

@testable import CorosyncConf

/// The keys and values that Corosync 3.1.10, its development branch and pcs have added.
@Suite struct RecentCorosyncOptionsTests {
    private func file(_ totem: String) -> String {
        "totem {\nversion: 2\n\(totem)\n}\nnodelist {\nnode {\nname: a\nring0_addr: 10.0.0.1\nnodeid: 1\n}\n}\n"
    }

    private func totem(_ lines: String) throws -> TotemSettings {
        try ClusterSettings.parse(file(lines), file: "c").settings.totem
    }

    private func warnings(_ lines: String) throws -> [String] {
        try ClusterSettings.parse(file(lines), file: "c").warnings.map(\.message)
    }

    private func value(_ key: String, with lines: String) throws -> MapValue? {
        let settings = try ClusterSettings.parse(file(lines), file: "c").settings
        return ConfigurationMap.initial(settings, text: file(lines), localNode: NodeID(1)).entries.first {
            $0.key == key
        }?.value
    }

    @Test(arguments: [
        ("cs0", 0), ("cs6", 48), ("af11", 10), ("af43", 38), ("ef", 46), ("0x2e", 46), ("010", 8), ("63", 63),
    ])
    func dscpAcceptsClassNamesAndNumbers(text: String, number: Int) throws {
        #expect(try totem("ip_dscp: \(text)").dscp == number)
        #expect(try value("totem.ip_dscp", with: "ip_dscp: \(text)") == .uint8(UInt8(number)))
    }

    @Test(arguments: [
        "ip_dscp: cs8", "ip_dscp: af14", "ip_dscp: 64", "crypto_cipher: aes256-ctr", "secauth: on\ncrypto_hash: none",
    ])
    func invalidDSCPOrCryptoSettingIsRejected(lines: String) {
        #expect(throws: ConfigurationFailure.self) { try totem(lines) }
    }

    @Test func kronosnetCipherNameIsAccepted() throws {
        #expect(try totem("crypto_cipher: aes-192-cbc").crypto.cipher == .aes192)
    }

    @Test func cryptoHashWithoutCryptoCipherCausesWarning() throws {
        #expect(try warnings("crypto_hash: sha512").contains { $0.contains("Corosync 3.1 does not encrypt") })
        #expect(try warnings("crypto_hash: sha512\ncrypto_cipher: none") == warnings(""))
    }

    @Test func cryptoHashNoneDisablesEncryption() throws {
        #expect(try totem("crypto_hash: none").crypto.choice(hasKey: true) == nil)
    }

    @Test func clusterUUIDIsAcceptedAndStoredInCmap() throws {
        #expect(try warnings("cluster_uuid: 5e1f") == warnings(""))
        #expect(try value("totem.cluster_uuid", with: "cluster_uuid: 5e1f") == .string("5e1f"))
    }

    @Test func cmapShowsTheDefaultMcastportWhenUnset() throws {
        #expect(try value("runtime.config.totem.interface.0.mcastport", with: "") == .uint16(5405))
    }
}
