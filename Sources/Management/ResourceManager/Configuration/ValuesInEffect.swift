internal import ClusterTypes
import Scheduler
import XMLTree

/// Merges several sets of name-value pairs, such as `meta_attributes` elements, into one dictionary.
///
/// If a name occurs in several sets, its value is taken from:
///
/// 1. the set whose ID is `first`;
/// 2. otherwise, the set with the highest score;
/// 3. among sets with equal scores, the last one.
///
/// - Parameter isInEffect: Returns whether a rule is satisfied now. A set whose rule is not satisfied is ignored.
/// - Source: Pacemaker Explained, "Using Rules to Control Resource Options".
func valuesInEffect(
    in sets: [XMLElement], first: String? = nil, isInEffect: (XMLElement) -> Bool
) -> [String: String] {
    let ranked = sets.enumerated().map { place, set in
        (
            set: set, isFirst: first != nil && set.id == first, score: TextValue.score(set["score"]) ?? .zero,
            place: place
        )
    }.sorted { left, right in
        if left.isFirst != right.isFirst { return left.isFirst }
        return left.score == right.score ? left.place > right.place : left.score > right.score
    }
    var values: [String: String] = [:]
    for set in ranked.map(\.set) where set.child("rule").map(isInEffect) ?? true {
        for pair in set.children {
            guard let name = pair["name"], let value = pair["value"], values[name] == nil else { continue }
            values[name] = value
        }
    }
    return values
}
