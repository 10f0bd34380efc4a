import Agents
import XMLTree

extension AgentReference {
    /// Reads the agent that a resource had when its history began. Returns `nil` if the `lrm_resource` does not specify
    /// one.
    init?(recordedIn entry: XMLElement) {
        guard let standard = entry["class"].flatMap({ AgentStandard(rawValue: $0) }), let type = entry["type"] else {
            return nil
        }
        self.init(standard, provider: entry["provider"], type)
    }
}
