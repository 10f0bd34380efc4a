package import XMLTree

/// Shrinks a CIB to a small test case. It removes one element at a time, largest first, and keeps each removal if the
/// CIB still shows the behavior of interest (as tested by a predicate).
package struct Reducer {
    private static let frame: Set<String> = [
        "configuration", "status", "crm_config", "nodes", "resources", "constraints",
    ]

    private let isInteresting: (XMLElement) -> Bool
    /// How many more reduced CIBs may be tested before the reducer gives up.
    private var budget: Int

    package init(budget: Int = 600, while isInteresting: @escaping (XMLElement) -> Bool) {
        self.isInteresting = isInteresting
        self.budget = budget
    }

    package mutating func reduce(_ document: XMLElement) -> XMLElement {
        var best = document
        var hasShrunk = true
        while hasShrunk {
            hasShrunk = false
            // Work backwards, so that a removal does not invalidate the remaining paths.
            for path in Self.places(in: best).reversed() {
                guard budget > 0 else { return best }
                budget -= 1
                var candidate = best
                Self.remove(path[...], from: &candidate)
                guard isInteresting(candidate) else { continue }
                best = candidate
                hasShrunk = true
            }
        }
        return best
    }

    private static func remove(_ path: ArraySlice<Int>, from element: inout XMLElement) {
        guard let first = path.first, element.children.indices.contains(first) else { return }
        if path.count == 1 {
            element.children.remove(at: first)
        } else {
            remove(path.dropFirst(), from: &element.children[first])
        }
    }

    /// Returns the paths of all removable elements, with children before their parents.
    private static func places(in element: XMLElement, at path: [Int] = []) -> [[Int]] {
        element.children.enumerated().flatMap { position, child in
            let place = path + [position]
            let below = places(in: child, at: place)
            return frame.contains(child.name) ? below : below.isEmpty ? [place] : below + [place]
        }
    }
}
