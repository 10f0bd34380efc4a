internal import CRMSyntax
package import XMLTree

extension XMLElement {
    /// The `target-role` that this resource sets itself, without those of its parents, its template or the defaults.
    package var ownTargetRole: String? { values(in: "meta_attributes").first { $0.name == "target-role" }?.value }

    /// Whether `ownTargetRole` is `Stopped`, in any spelling.
    package var isSetToStopped: Bool { ownTargetRole?.lowercased() == "stopped" }
}
