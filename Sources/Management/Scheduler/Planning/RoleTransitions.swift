/// The action that takes a resource from one role to the next.
enum RoleChange { case stop, start, promote, demote }

/// The steps by which a resource changes its role, such as Stopped to Unpromoted to Promoted. One table gives the next
/// role on the way to a target role, and the other gives the action for that step.
///
/// - Source: Pacemaker Explained, roles of promotable clones.
enum RoleTransitions {
    private static let steps: [[Role]] = [
        // towards unknown, stopped, started, unpromoted, promoted
        [.unknown, .stopped, .stopped, .stopped, .stopped],  // from unknown
        [.stopped, .stopped, .started, .unpromoted, .unpromoted],  // from stopped
        [.stopped, .stopped, .started, .unpromoted, .promoted],  // from started
        [.stopped, .stopped, .stopped, .unpromoted, .promoted],  // from unpromoted
        [.stopped, .unpromoted, .unpromoted, .unpromoted, .promoted],  // from promoted
    ]

    private static let changes: [[RoleChange?]] = [
        // to unknown, stopped, started, unpromoted, promoted
        [nil, .stop, nil, nil, nil],  // from unknown
        [nil, nil, .start, .start, nil],  // from stopped
        [nil, .stop, nil, nil, .promote],  // from started
        [nil, .stop, .stop, nil, .promote],  // from unpromoted
        [nil, .demote, .demote, .demote, nil],  // from promoted
    ]

    static func step(from role: Role, towards goal: Role) -> Role { steps[Int(role.rawValue)][Int(goal.rawValue)] }

    /// Returns the action that takes a resource from `role` directly to `next`, or `nil` if there is none.
    static func change(from role: Role, to next: Role) -> RoleChange? {
        changes[Int(role.rawValue)][Int(next.rawValue)]
    }
}
