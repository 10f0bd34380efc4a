extension NodeFinding.Kind {
    /// The node is a virtual machine. The subject and the detail are empty.
    package static let virtualMachine = NodeFinding.Kind(rawValue: "virtual_machine")
}

extension NodeStatus {
    /// The members that are virtual machines, sorted.
    package var virtualMachines: [String] { findings(.virtualMachine).map(\.node) }
}
