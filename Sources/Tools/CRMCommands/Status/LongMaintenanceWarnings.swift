internal import Basics
internal import CIB
internal import CommandSession
internal import CorosyncConf
internal import Scheduler
internal import StateStorage
internal import ToolSupport
internal import XMLTree

/// The cluster, a node or a resource that is in maintenance mode.
struct Maintenance: Hashable {
    /// `The cluster`, or the name of a node or a resource.
    private let subject: String
    /// The command that ends maintenance mode, without the program name.
    private let remedy: String

    private static func all(in status: ClusterStatus) -> [Maintenance] {
        if status.summary.options.isInMaintenance {
            return [Maintenance(subject: "The cluster", remedy: "maintenance off")]
        }
        return status.nodes.filter(\.isInMaintenance).map {
            Maintenance(subject: $0.name, remedy: "node ready \($0.name)")
        }
            + status.resources.flatMap(outermost).uniqued
    }

    /// Returns the outermost resources in maintenance mode. Children inherit the setting, so it must be cleared there.
    private static func outermost(_ resource: ResourceCondition) -> [Maintenance] {
        guard Bool(flagText: resource.meta["maintenance"] ?? "") == true else {
            return resource.parts.flatMap(outermost)
        }
        return [Maintenance(subject: resource.configuredID, remedy: "maintenance off \(resource.configuredID)")]
    }

    /// Returns a warning for everything that has been in maintenance mode for a day or more, according to the CIB
    /// versions saved on this node. Only root can read those.
    static func warnings(_ present: ClusterSnapshot, root: String?, programName: String) -> [String] {
        let all = Maintenance.all(in: present.status)
        guard !all.isEmpty else { return [] }
        let store = CIBFileStore(directory: NodeDirectory(root: root).cib)
        var ongoing = Set(all)
        var ages: [Maintenance: Int64] = [:]
        for number in store.copies.reversed() where !ongoing.isEmpty {
            guard let copy = store.copy(number), let time = store.timeOfCopy(number) else { break }
            var input = present.input
            input.cib.withChild("configuration") { $0 = NormalizedConfiguration(copy).document.configuration }
            ongoing.formIntersection(Maintenance.all(in: readClusterStatus(input)))
            for maintenance in ongoing { ages[maintenance] = input.now.seconds - Int64(time) }
        }
        return all.compactMap { maintenance in
            guard let age = ages[maintenance], age >= 86_400 else { return nil }
            return
                "\(maintenance.subject) has been in maintenance mode for \(approximateDuration(age)), so failures are not detected. To end it, run: "
                + "\(programName) \(maintenance.remedy)"
        }
    }
}
