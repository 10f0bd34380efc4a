internal import Explanation
internal import Scheduler

/// Looks up why resources would not run after a simulated failure.
struct StopReasons {
    private var reasons: [String: [String]] = [:]
    /// For each name of a resource, the position of the top-level resource that contains it.
    private var topLevel: [String: Int] = [:]

    /// - Parameters:
    ///   - input: The cluster after the failure.
    ///   - status: The cluster before it.
    init(_ input: SchedulerInput, _ status: ClusterStatus) {
        for subject in explainAll(input) {
            for name in [subject.name, String(subject.name.prefix { $0 != ":" })] where reasons[name] == nil {
                reasons[name] = subject.brief
            }
        }
        for (position, resource) in status.resources.enumerated() { add(resource, at: position) }
    }

    private mutating func add(_ resource: ResourceCondition, at position: Int) {
        for name in [resource.id, resource.name, resource.configuredID] where topLevel[name] == nil {
            topLevel[name] = position
        }
        for part in resource.parts { add(part, at: position) }
    }

    /// Returns the main reason for a primitive, or for its first instance.
    func first(for name: String) -> String? { reasons[name]?.first }

    /// Whether two resources are the same, or belong to the same group, clone or bundle.
    func shareTopLevel(_ one: String, _ other: String) -> Bool { topLevel[one].map { $0 == topLevel[other] } ?? false }
}
