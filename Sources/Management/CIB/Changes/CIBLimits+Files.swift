internal import Basics
internal import CIBReading
package import XMLTree

// A cluster checks each change as it arrives. These functions apply the same checks to what has not passed through a
// cluster: a file, or a change that is about to be written as XML. None of them may be used on a replicated change.
extension CIBLimits {
    /// Checks that a cluster would accept what a CIB contains, apart from the operation history.
    ///
    /// - Parameter asOneChange: Whether the configuration must also be within the work limits of a single change, as
    ///   for a file that is to be loaded. A cluster can grow beyond those in several changes.
    /// - Complexity: Linear in the size of the CIB without its operation history.
    /// - Throws: `.malformed`, naming the limit that is exceeded.
    package static func check(cib root: XMLElement, asOneChange: Bool = false) throws(CIBFailure) {
        _ = try ExpandedCIBSize.size(of: root)
        var content = root
        if let status = content.childIndex("status") {
            for state in content.children[status].children.indices {
                content.children[status].children[state].children.removeAll { $0.isKind(.history) }
            }
        }
        var budget = asOneChange ? WorkBudget(forRequestOn: CIBDocument().root, isRestricted: false) : .unlimited
        try check(content, ancestors: 0, &budget)
        try checkCharacters(in: content)
        guard let configuration = root.child("configuration") else { return }
        if asOneChange { return try checkValidationWork(of: configuration, isRestricted: false) }
        // The whole file is validated at once, also a section that a cluster has built in several changes.
        for section in configuration.children where validationWork(of: section) > validationLimit {
            throw tooWide(section)
        }
        try checkWidth(of: configuration)
    }

    /// Checks only that a CIB is small enough to be evaluated, as a cluster does with the one that it already has.
    ///
    /// - Parameter before: The CIB before an edit. As in a cluster, one that was already too large may shrink.
    package static func checkSize(of root: XMLElement, madeFrom before: XMLElement = XMLElement("cib"))
        throws(CIBFailure)
    {
        try ExpandedCIBSize.check(root, madeFrom: before)
        guard let configuration = root.child("configuration") else { return }
        do { try checkWidth(of: configuration) } catch {
            guard (try? checkWidth(of: before.child("configuration") ?? before)) == nil else { throw error }
        }
    }

    /// Checks that XML can hold the text that these edits would store. Writing it would replace what it cannot hold.
    package static func checkCharacters(in operations: [CIBOperation]) throws(CIBFailure) {
        for operation in operations {
            switch operation {
            case .create(let element, _), .modify(let element, _, _), .replace(let element, _, _):
                try checkCharacters(in: element)
            case .patch(let patch): try checkCharacters(in: patch.xml)
            case .delete, .deleteMatching, .erase, .bump, .upgrade: break
            }
        }
    }

    /// Checks that a request could carry a text as XML.
    ///
    /// - Parameter what: Names the text in the message, which does not quote it.
    package static func checkCharacters(of text: String, _ what: @autoclosure () -> String) throws(CIBFailure) {
        if CombiningMarks.areExcessive(in: text) { throw CIBFailure(.malformed, CombiningMarks.complaint) }
        guard let scalar = XMLText.forbiddenCharacter(in: text) else { return }
        let name = scalar.codePointText
        throw CIBFailure(.malformed, "\(what()) contains the character \(name), which the CIB's XML cannot hold")
    }

    private static func checkCharacters(in element: XMLElement) throws(CIBFailure) {
        do throws(CIBFailure) {
            for attribute in element.attributes {
                try checkCharacters(of: attribute.value, "the \(attribute.name) of \(element.title)")
            }
            try checkCharacters(of: element.text, "the text of \(element.title)")
            for comment in element.comments { try checkCharacters(of: comment, "a comment in \(element.title)") }
        } catch {
            throw CIBFailure(error.code, error.message, line: Int(element.line))
        }
        for child in element.children { try checkCharacters(in: child) }
    }

    /// Rejects an element that no sequence of changes could have built. Only the elements of a list section are
    /// validated separately, so only such a section can grow beyond the work limit for validation.
    private static func checkWidth(of element: XMLElement) throws(CIBFailure) {
        if !XMLElement.listSections.contains(element.name), validationWork(of: element) > validationLimit {
            throw tooWide(element)
        }
        for child in element.children { try checkWidth(of: child) }
    }
}
