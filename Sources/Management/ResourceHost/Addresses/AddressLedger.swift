/// Records which address assignments belong to which resource. It does no I/O.
///
/// An assignment belongs to a resource if it appeared during the resource's start. A resource that was started by
/// another program, such as Pacemaker, adopts the assignment that its monitor finds, unless that could be the host's own.
struct AddressLedger: Sendable, Equatable {
    private var owned: [String: Set<AssignedAddress>] = [:]

    /// Returns those of the present assignments that belong to a resource.
    func assignments(of operation: AddressAgentCall, among present: [PresentAddress]) -> [PresentAddress] {
        present.filter { owned[operation.resource]?.contains($0.assignment) == true }
    }

    /// Forgets the resource's assignments that are gone, so that it does not own one that an administrator adds later.
    mutating func keep(_ present: [PresentAddress], of operation: AddressAgentCall) {
        let remaining = assignments(of: operation, among: present).map(\.assignment)
        owned[operation.resource] = remaining.isEmpty ? nil : Set(remaining)
    }

    /// Records a start, even a failed one, with the assignments of its address before and after it.
    mutating func started(_ operation: AddressAgentCall, before: [PresentAddress], after: [PresentAddress]) {
        for new in candidates(of: operation, among: after)
        where !before.contains(where: { $0.assignment == new.assignment }) {
            // The assignment is new, so any other record of it is out of date.
            owned = owned.mapValues { $0.subtracting([new.assignment]) }.filter { !$0.value.isEmpty }
            owned[operation.resource, default: []].insert(new.assignment)
        }
    }

    /// Records that the agent considers the resource running.
    mutating func foundRunning(_ operation: AddressAgentCall, present: [PresentAddress]) {
        let candidates = candidates(of: operation, among: present)
        guard owned[operation.resource] == nil, candidates.count == 1, !candidates[0].isFirst else { return }
        owned[operation.resource] = [candidates[0].assignment]
    }

    private func candidates(of operation: AddressAgentCall, among present: [PresentAddress]) -> [PresentAddress] {
        present.filter { $0.link == operation.link ?? $0.link }
    }
}

extension AddressLedger {
    /// One line for each assignment: the interface's index, the address, the prefix length and the resource.
    var text: String {
        owned.flatMap { resource, assignments in
            assignments.map { "\($0.interfaceIndex) \($0.address) \($0.prefixLength) \(resource)\n" }
        }.sorted().joined()
    }

    /// Parses `text`, skipping invalid lines.
    init(text: String) {
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 3).map(String.init)
            guard words.count == 4, let index = UInt32(words[0]), let length = UInt8(words[2]) else { continue }
            owned[words[3], default: []].insert(
                AssignedAddress(interfaceIndex: index, address: words[1], prefixLength: length))
        }
    }
}
