import Testing
import XMLTree

@testable import CIB

/// XML comments in the configuration survive edits to the surrounding elements.
@Suite struct CommentTests {
    private let document = cib(
        resources: """
            <!--web--><primitive id="a" class="lsb" type="x"><!--inside--><meta_attributes id="m"/></primitive>
            <!--shop--><primitive id="b" class="lsb" type="y"/><!--end-->
            """)

    private func resources(after operations: CIBOperation...) throws -> String {
        var changed = document
        for operation in operations { try changed.make(operation) }
        return try #require(changed.section(.resources)).compact()
    }

    @Test func xmlCommentsSurviveEditsToSiblingElements() throws {
        let b = "<primitive id=\"b\" class=\"lsb\" type=\"y\"/>"
        #expect(
            try resources(
                after: .replace(xml("<primitive id='a' class='lsb' type='z'/>"), in: .section(.resources)),
                .create(xml("<primitive id='c' class='lsb' type='z'/>"), in: .section(.resources)))
                == "<resources><!--web--><primitive id=\"a\" class=\"lsb\" type=\"z\"/><!--shop-->\(b)<!--end-->"
                + "<primitive id=\"c\" class=\"lsb\" type=\"z\"/></resources>")
        #expect(
            try resources(after: .delete(xml("<primitive id='a'/>"), in: .section(.resources)))
                == "<resources><!--web--><!--shop-->\(b)<!--end--></resources>")
    }

    @Test func modifyAddsNewCommentsWithoutDuplicatingExistingOnes() throws {
        let update = xml("<primitive id='a'><!--inside--><!--new--><meta_attributes id='m'/></primitive>")
        let text = try resources(after: .modify(update, in: .section(.resources)))
        #expect(text.contains("<!--inside--><meta_attributes id=\"m\"/><!--new--></primitive>"))
    }

    @Test(arguments: [
        "", "<!--end--><!--shop--><!--web-->", "<primitive id='b' class='lsb' type='y'/><!--web-->",
        "<!--web--><primitive id='n' class='lsb' type='x'/><!--new--><primitive id='a' class='lsb' type='z'/>",
        "<!--shop--><primitive id='b' class='lsb' type='y'/><!--web--><primitive id='a' class='lsb' type='x'><!--2--></primitive>",
    ])
    func patchBetweenTwoCIBsReproducesTheirComments(_ text: String) throws {
        let other = cib(resources: text)
        for (from, to) in [(document, other), (other, document)] {
            let patch = try CIBPatch(CIBPatch(from: from, to: to).xml)
            var changed = from
            var trace = EditTrace()
            try changed.apply(CIBPatch(changes: patch.changes), &trace)
            #expect(changed.configuration == to.configuration)
            #expect(trace.changedConfiguration)
        }
    }
}
