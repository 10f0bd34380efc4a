package import Basics
internal import CIBReading
package import XMLTree

/// All that a running cluster knows: its CIB, and the facts beyond it.
///
/// The DC and every tool ask the scheduler through `schedulerCIB`, so they cannot ask different questions.
package struct ClusterPicture: Sendable {
    package let document: CIBDocument
    package let facts: ControllerFacts
    private let configuration: NormalizedConfiguration

    /// - Parameter configuration: That of `document`, if the caller has it already.
    package init(_ document: CIBDocument, _ facts: ControllerFacts, configuration: NormalizedConfiguration? = nil) {
        self.document = document
        self.facts = facts
        self.configuration = configuration ?? NormalizedConfiguration(document)
    }

    /// Returns the scheduler's input. It is an ordinary CIB, so a saved copy gives the same decision, and Pacemaker's tools read it.
    package func schedulerCIB(at clock: CivilClock) -> XMLElement {
        var cib = configuration.snapshot(of: document)
        facts.apply(to: &cib) { reader(at: clock).options }
        return cib
    }

    /// Returns the picture that the cluster would have if a change resulted in this CIB.
    package func changed(to proposed: CIBDocument, at clock: CivilClock) -> ClusterPicture {
        let next = ClusterPicture(
            proposed, facts, configuration: NormalizedConfiguration(proposed, after: configuration))
        guard next.configuration.plain.section(.resources) != configuration.plain.section(.resources) else {
            return next
        }
        var facts = facts
        facts.deleted.resourcesChanged(
            from: reader(at: clock), to: next.reader(at: clock),
            isConfigured: ResourceDependencies(configuration: next.configuration.document.configuration).knows)
        return ClusterPicture(proposed, facts, configuration: next.configuration)
    }

    private func reader(at clock: CivilClock) -> ConfigurationReader {
        ConfigurationReader(configuration.plain.configuration, in: document.root, clock: clock)
    }
}
