package import XMLTree

/// The difference between two CIBs as a list of changes, in Pacemaker's version 2 patch format (`crm_diff`).
package struct CIBPatch: Sendable, Equatable {
    package enum Change: Sendable, Equatable {
        /// Inserts an element at `position` among the children of the element at `path`.
        case create(path: String, position: Int, XMLElement)
        /// Inserts an XML comment at `position` among the children of the element at `path`. Comments count toward
        /// positions, and appear in paths as `comment`.
        case comment(path: String, position: Int, String)
        /// Deletes the element at `path`. `position` is its index among its siblings.
        case delete(path: String, position: Int?)
        /// Moves the element at `path` to `position` among its siblings.
        case move(path: String, position: Int)
        /// Sets and unsets (value `nil`) attributes of the element at `path`.
        case modify(path: String, [Attribute])

        /// Whether only the order of elements changes.
        package var isMove: Bool {
            if case .move = self { true } else { false }
        }
    }

    package struct Attribute: Sendable, Equatable {
        package var name: String
        /// The new value, or `nil` to unset the attribute.
        package var value: String?

        package init(_ name: String, _ value: String?) {
            self.name = name
            self.value = value
        }
    }

    /// The CIB version that the patch applies to, or `nil` if it applies to any.
    package var source: CIBVersion?
    /// The CIB version after the patch.
    package var target: CIBVersion?
    /// The changes in the order they are applied.
    package var changes: [Change]

    package init(source: CIBVersion? = nil, target: CIBVersion? = nil, changes: [Change]) {
        self.source = source
        self.target = target
        self.changes = changes
    }
}
