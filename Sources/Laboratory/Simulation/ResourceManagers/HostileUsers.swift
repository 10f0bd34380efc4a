internal import APIMessages
internal import Basics
internal import CIB
internal import Fencing
internal import XMLTree

/// Two simulated users in the `haclient` group who try every kind of request, to test the ACLs. The user `reader` may
/// read everything except one password. The user `guest` has no ACL at all.
struct HostileUsers {
    static let password = "open-sesame"

    /// A separate generator, so that these users do not affect the rest of a run.
    var generator: SeededGenerator

    /// The edits that add the ACLs and the password to a configuration.
    static var rules: [CIBOperation] {
        [
            """
            <cluster_property_set id="access"><nvpair id="access-on" name="enable-acl" value="true"/>\
            <nvpair id="access-passwd" name="passwd" value="\(password)"/></cluster_property_set>
            """,
            """
            <acl_role id="reading"><acl_permission id="reading-all" kind="read" xpath="/cib"/>\
            <acl_permission id="reading-passwd" kind="deny" reference="access-passwd"/></acl_role>
            """,
            #"<acl_target id="reader"><role id="reading"/></acl_target>"#,
        ].compactMap { try? XMLElement(parsing: $0) }.map { .create($0) }
    }

    mutating func client() -> ClientIdentity {
        let user = pick(["reader", "guest"])
        var client = ClientIdentity(
            user: user, client: "simulator", subject: ACLSubject(user: user, groups: ["haclient"]))
        client.hasGroups = true
        return client
    }

    mutating func request(nodes: [String]) -> ClientRequest {
        let node = pick(nodes + ["elsewhere"])
        switch generator.below(4) {
        case 0: return .changeCIB((0...generator.below(3)).map { _ in edit() }, expectedVersion: nil)
        case 1: return .setAttribute(attribute(of: node))
        case 2:
            let xpath = pick([nil, "//nvpair", "//*[@value='\(Self.password)']", "//*[@id='access-passwd']/.."])
            return pick([
                .queryCIB(xpath: xpath), .status, .attributes, .fencingHistory, .fencingConfiguration, .followEvents,
                .awaitCIB(after: .initial), .checkSize(bytes: 1 << 20),
            ])
        default:
            return pick([
                .cleanup(resource: nil, node: nil), .refresh(resource: "r1", node: node), .shutDown,
                .reportFailure(resource: "r1", node: node), .fence(node: node, action: .reboot),
                .confirmFenced(node: node),
                .forgetFencing(node: nil), .checkDevice("fence", target: node, from: node), .shareSecrets,
                .setSecret(resource: "r1", parameter: "passwd", value: "x"),
                .registerFencing(.fenceDevice("f", agent: "fence_sim")),
                .changeFiles(ClusterFileChange(.setName("taken"), basis: 0)),
            ])
        }
    }

    private mutating func edit() -> CIBOperation {
        let guess = pick([Self.password, "wrong"])
        let place = "/cib/configuration/crm_config/cluster_property_set[@id='access']/nvpair[@id='access-passwd']"
        let nested = (0..<pick([0, 3, 40])).reduce(XMLElement("a")) { inner, _ in XMLElement("a", children: [inner]) }
        return pick([
            .create(nested, in: .section(.status)), .bump, .erase, .upgrade(),
            .create(XMLElement("tag", ["id": "t"], children: [XMLElement("obj_ref", ["id": "r1"])])),
            .modify(XMLElement("nvpair", ["id": "access-passwd", "value": guess])),
            .modify(XMLElement("nvpair", ["id": "access-on", "value": "false"])),
            .patch(CIBPatch(changes: [.modify(path: place, [.init("value", guess)])])),
            .deleteMatching(xpath: "//nothing", all: true), .deleteMatching(xpath: "//lrm", all: true),
            .replace(XMLElement("resources")), .delete(XMLElement("primitive", ["id": "fence"])),
        ])
    }

    private mutating func attribute(of node: String) -> NodeAttributeChange {
        var change = NodeAttributeChange(
            node: node, name: pick(["standby", "terminate", "absent", String(repeating: "a", count: 5000)]),
            value: pick([nil, "true"]), lifetime: pick([.reboot, .reboot, .forever]))
        guard change.lifetime == .reboot else { return change }
        change.part = pick([.value, .value, .delay, .both, .refresh])
        change.delay = pick([nil, .seconds(1)])
        change.isPrivate = generator.chance(0.3)
        change.allowsUnknownNode = generator.chance(0.5)
        return change
    }

    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice { generator.pick(choices) }
}
