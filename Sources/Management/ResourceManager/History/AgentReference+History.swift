import Agents
import XMLTree

extension AgentReference {
    /// Reads the agent recorded in an `lrm_resource` element. Returns `nil` if the element has no valid class or no
    /// type.
    init?(recordedIn entry: XMLElement) {
        guard let standard = entry["class"].flatMap({ AgentStandard(rawValue: $0) }), let type = entry["type"] else {
            return nil
        }
        self.init(standard, provider: entry["provider"], type)
    }
}
