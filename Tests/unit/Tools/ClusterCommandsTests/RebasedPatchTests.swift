import CIB
import Testing

@testable import ClusterCommands

/// Merging two edits of the same configuration: independent changes are kept, identical ones are applied once, and
/// conflicts are reported.
@Suite struct RebasedPatchTests {
    private let a = #"<primitive id="a" class="lsb" type="x"/>"#
    private let b = #"<primitive id="b" class="lsb" type="y"/>"#

    private func patch(_ resources: String) throws -> CIBPatch {
        func document(_ resources: String) throws -> CIBDocument {
            try CIBDocument(
                parsing: Array("<cib><configuration><resources>\(resources)</resources></configuration></cib>".utf8))
        }
        return CIBPatch(from: try document(a + b), to: try document(resources)).configurationOnly
    }

    @Test func rebasingCIBPatchReportsConflictsOnlyForIncompatibleChanges() throws {
        let place = "/cib/configuration/resources/primitive[@id='a']"
        let withoutA = try patch(b)
        let changedA = try patch(a.replacing("x", with: "new") + b)
        let changedB = try patch(a + b.replacing("y", with: "new"))
        let addition = try patch(a + b + #"<primitive id="c" class="lsb" type="z"/>"#)
        for same in [withoutA, changedA, addition] {
            let (rest, conflicts) = same.rebased(onto: same)
            #expect(rest.changes.isEmpty && conflicts.isEmpty)
        }
        #expect(withoutA.rebased(onto: changedB).conflicts == [])
        #expect(addition.rebased(onto: withoutA).rest == addition)
        #expect(withoutA.rebased(onto: changedA).conflicts == [place])
        #expect(changedA.rebased(onto: withoutA).conflicts == [place])
        #expect(changedA.rebased(onto: try patch(a.replacing("x", with: "other") + b)).conflicts == [place])
        // Another attribute of the same element is another thing.
        #expect(
            changedA.rebased(onto: try patch(a.replacing("/>", with: " description=\"d\"/>") + b)).conflicts == [])
    }
}
