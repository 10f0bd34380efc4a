package import Agents
package import XMLTree

/// The history of one resource on one node.
package struct RecordedResource: Sendable, Equatable {
    package private(set) var element: XMLElement

    package init(_ element: XMLElement) { self.element = element }

    package init(id: String, agent: AgentReference?, entries: [RecordedOperation] = []) {
        element = XMLElement(
            kind: .resource,
            ["id": id, "type": agent?.type, "class": agent?.standard.rawValue, "provider": agent?.provider],
            children: entries.map(\.element))
    }

    /// Creates an empty history for an agent that need not be valid, as `crm_simulate` writes it.
    package init(id: String, standard: String, provider: String?, type: String) {
        element = XMLElement(kind: .resource, ["id": id, "class": standard, "provider": provider, "type": type])
    }

    /// It has an instance number if the resource is part of a unique clone, and is `nil` if the element is malformed.
    package var id: String? { element.isKind(.resource) ? element.id : nil }

    package var agent: AgentReference? { AgentReference(of: element) }

    package var isFenceDevice: Bool { element["class"] == "stonith" }

    /// Whether it is the connection to a remote node.
    package var isConnection: Bool { element["provider"] == "pacemaker" && element["type"] == "remote" }

    /// The resource inside which it has run.
    package var launcher: String? { element["container"] }

    /// Since when `shutdown-lock` has kept the resource for this node, in seconds since the epoch. Zero ends a lock.
    package var shutdownLock: Int64? {
        get { TextValue.time(element["shutdown-lock"]) }
        set { element["shutdown-lock"] = newValue.map { String($0) } }
    }

    package var isShutdownLocked: Bool { shutdownLock ?? 0 != 0 }

    /// Whether a probe has yet to confirm the history; see `UnverifiedHistory`.
    package var isUnverified: Bool {
        get { element["unverified"] == "true" }
        set { element["unverified"] = String(newValue) }
    }

    // MARK: - Entries

    /// The entries in document order, which says nothing about their age.
    package var entries: [RecordedOperation] {
        get { element.children.compactMap(RecordedOperation.init) }
        set { element.children = newValue.map(\.element) }
    }

    package var hasEntries: Bool { !element.children.isEmpty }

    /// The entries in the order of their age, with all that follows from them.
    package var operations: OperationHistory { OperationHistory(entries) }

    /// The entry of the latest failure, which may have been recovered.
    package var lastFailure: RecordedOperation? { entries.first(where: \.isLastFailure) }

    /// The highest call ID, or 0 if there is none.
    package var lastCall: Int32 { entries.lastCall }

    /// Edits the entry with this ID, which is added if there is none.
    package mutating func editEntry(_ id: String, _ edit: (inout RecordedOperation) -> Void) {
        element.withChild(StatusElement.operation.rawValue, id: id) { element in
            guard var entry = RecordedOperation(element) else { return }
            edit(&entry)
            element = entry.element
        }
    }

    static func edit(_ element: inout XMLElement, _ body: (inout RecordedResource) -> Void) {
        var resource = RecordedResource(element)
        body(&resource)
        element = resource.element
    }
}

/// The histories of a node's resources. Taking them from the node copies nothing.
package struct RecordedResources: RandomAccessCollection, Sendable, Equatable {
    let elements: [XMLElement]

    package init(elements: [XMLElement] = []) { self.elements = elements }

    package var startIndex: Int { 0 }
    package var endIndex: Int { elements.count }
    package subscript(position: Int) -> RecordedResource { RecordedResource(elements[position]) }

    package var ids: [String] { compactMap(\.id) }
}

/// A resource that may be active on a node, according to the history there and without regard to the configuration.
package struct ActiveResource: Sendable {
    package let id: String
    package let isFenceDevice: Bool
    package let isConnection: Bool
    private let operations: OperationHistory

    init?(_ resource: RecordedResource) {
        let operations = resource.operations
        guard let id = resource.id, operations.mayBeActive else { return nil }
        self.id = id
        self.operations = operations
        isFenceDevice = resource.isFenceDevice
        isConnection = resource.isConnection
    }

    package var mayBePromoted: Bool { operations.mayBePromoted }

    /// Whether it has failed and has not been recovered, or does not seem to run.
    package var hasFailed: Bool { operations.unrecoveredFailure != nil || operations.lastAction?.hold == .unseen }
}

extension AgentReference {
    /// Reads the agent of a primitive, a template or a history. Returns `nil` if it has no valid class or no type.
    package init?(of entry: XMLElement) {
        guard let standard = entry["class"].flatMap({ AgentStandard(rawValue: $0) }), let type = entry["type"] else {
            return nil
        }
        self.init(standard, provider: entry["provider"], type)
    }
}

/// History from before a time in which the cluster was not looking: the node was away, or the resource in maintenance.
/// The scheduler confirms it with a probe before it acts on the resource, or on any that is related to it.
package enum UnverifiedHistory {
    /// The attribute of such a probe in the transition graph. Its value is a `Subject`.
    package static let probeAttribute = "CRM_meta_verifies"

    package enum Subject: String, Sendable {
        case configured
        /// The probe has no parameters of its own, because the resource is gone from the configuration.
        case deleted
    }
}
