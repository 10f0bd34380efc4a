import APIMessages
import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

/// Finds what a resource manager keeps about deleted resources. A real daemon's heap is too noisy to show a few names.
@Suite struct GrowthTests {
    /// Returns the paths of the properties in which a string contains `text`.
    private func places(of text: String, in value: Any, at path: String = "") -> Set<String> {
        if let string = value as? String ?? (value as? XMLElement)?.compact() {
            return string.contains(text) ? [path] : []
        }
        if value is [UInt8] { return [] }
        return Mirror(reflecting: value).children.reduce(into: []) {
            $0.formUnion(places(of: text, in: $1.value, at: path + ($1.label.map { "." + $0 } ?? "")))
        }
    }

    @Test func deletedResourcesAreForgotten() throws {
        let cluster = try TestCluster.withRemoteNode()
        for (name, node) in [
            ("former-1", "n1"), ("former-2", "n2"), ("former-3", "r1"), ("later-1", "n1"), ("later-2", "r1"),
        ] {
            let resource = """
                <primitive id='\(name)' class='ocf' provider='pacemaker' type='Dummy'><meta_attributes id='m'>\
                <nvpair id='m1' name='leftover-processes' value='keep'/></meta_attributes>\
                <operations><op id='op' name='monitor' interval='1s'/></operations></primitive>
                """
            try cluster.configure(1, resource, in: .resources)
            try cluster.configure(
                1, "<rsc_location id='l' rsc='\(name)' node='\(node)' score='INFINITY'/>", in: .constraints)
            cluster.run(.seconds(3))
            for number in 1...2 { cluster.lose(name, on: number) }
            cluster.remotes[TestRemote.address]?.active.remove(name)
            cluster.run(.seconds(10))
            #expect(!places(of: name, in: cluster[1]).isEmpty)
            let deletion = CIBOperation.deleteMatching(
                xpath: "/cib/configuration//*[@id='l' or @id='\(name)']", all: true)
            cluster.request(1, .changeCIB([deletion], expectedVersion: nil))
            cluster.run(.seconds(700))
        }
        for number in 1...2 { #expect(places(of: "former-", in: cluster[number]) == []) }
    }

    @Test func oldDeletionsOfPrivateAttributesAndSecretsAreForgotten() throws {
        let cluster = try pairWithWeb()
        for name in ["former"] + (0...101).map({ "later\($0)" }) {
            for value in ["1", nil] {
                var change = NodeAttributeChange(node: "n1", name: name, value: value, lifetime: .reboot)
                change.isPrivate = true
                cluster.request(1, .setAttribute(change))
                cluster.request(1, .setSecret(resource: "web", parameter: name, value: value))
                cluster.run(.milliseconds(10))
            }
        }
        #expect(places(of: "former", in: cluster[2]) == [] && places(of: "later101", in: cluster[2]) != [])
    }
}
