package import Agents

/// Where agents are looked up: the machine's folders, or a list in tests.
package protocol AgentSource: AnyObject {
    /// The agents of this machine.
    var catalogue: AgentCatalog { get }
    /// What the agent says about itself, `nil` when it is not here or does not answer.
    func metadata(of agent: AgentReference) -> AgentMetadata?
    /// The same in its own words.
    func metadataText(of agent: AgentReference) -> String?
    /// Whether the agent obeys `trace_ra`; `nil` when it is not here.
    func writesTraces(_ agent: AgentReference) -> Bool?
    /// Runs an agent of class ocf or stonith here, for an action that changes nothing: `validate-all`, or `monitor` of a fence device.
    ///
    /// - Returns: what it prints, also as errors; `nil` when it is not here or does not end in time.
    func ask(_ agent: AgentReference, _ action: String, parameters: [(name: String, value: String)]) -> ProgramOutput?
    /// Has a service do something here and now, past any cluster; `nil` when its agent is not here, or does not end in time.
    ///
    /// - Parameter variables: what its environment has besides what every agent gets; `OCF_RESKEY_CRM_meta_timeout` holds.
    func operate(
        _ agent: AgentReference, _ operation: String, variables: [(name: String, value: String)]
    ) -> ProgramOutput?
}

/// What a program that was run has printed, and its exit status.
package struct ProgramOutput: Sendable {
    package var status: Int32
    package var text: [UInt8]

    package init(status: Int32, text: [UInt8]) {
        self.status = status
        self.text = text
    }

    /// The reason that an agent has given in it; `nil` for none.
    package var exitReason: String? {
        let reason = AgentOutcome(.exited(status), errorOutput: String(decoding: text, as: UTF8.self)).exitReason
        return reason.isEmpty ? nil : reason
    }
}
