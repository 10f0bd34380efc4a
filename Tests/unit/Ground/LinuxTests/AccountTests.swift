import Testing

@testable import Linux

/// Account lookups. Only root is certain to exist on every host.
@Suite struct AccountTests {
    @Test func rootAccountIsFoundByNameAndByUID() throws {
        let root = try #require(Account(number: 0))
        #expect(root.name == "root" && root == Account(name: "root"))
        #expect(root.groups.contains(root.primaryGroup))
        #expect(Account.groupNumber(named: "root") == 0)
    }

    /// `/etc/group` lists no members for root's own group.
    @Test func primaryGroupIsNotListedAsSupplementaryMembership() throws {
        #expect(try #require(Account(number: 0)).memberships.contains("root") == false)
    }

    @Test func lookupOfUnknownUserOrGroupReturnsNil() {
        #expect(Account(number: 4_000_000_000) == nil && Account(name: "no such user") == nil)
        #expect(Account.groupNumber(named: "no such group") == nil)
    }
}
