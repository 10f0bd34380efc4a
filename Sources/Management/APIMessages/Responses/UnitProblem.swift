internal import JSONText

/// A mistake in how the systemd unit of a resource is installed on a node.
package struct UnitProblem: Sendable, Equatable {
    /// The ID of the primitive.
    package var resource: String
    /// The unit's full name.
    package var unit: String
    /// `missing`, `enabled` or `generated_for_boot`. A later release may report others.
    package var kind: String

    package init(resource: String, unit: String, kind: String) {
        self.resource = resource
        self.unit = unit
        self.kind = kind
    }
}

extension UnitProblem {
    var json: JSON { .object(["resource": .string(resource), "unit": .string(unit), "kind": .string(kind)]) }

    init?(_ json: JSON) {
        guard let resource = json["resource"]?.string, let unit = json["unit"]?.string, let kind = json["kind"]?.string
        else { return nil }
        self.init(resource: resource, unit: unit, kind: kind)
    }
}
