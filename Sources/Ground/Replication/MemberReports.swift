package import Basics

/// Collects exactly one report (a message of any kind) from each member of a ``GroupView``. All members receive
/// messages in the same order, so the collection becomes complete at the same point in the message stream on every
/// member.
package struct MemberReports<Report: Sendable>: Sendable {
    private let members: [GroupMember]
    private var reports: [GroupMember: Report] = [:]

    /// Starts collecting reports from `members`, which must be in ascending order.
    package init(from members: [GroupMember] = []) { self.members = members }

    package subscript(member: GroupMember) -> Report? { reports[member] }

    /// The reports received so far, in ascending order of member.
    package var all: [(member: GroupMember, report: Report)] {
        members.compactMap { member in reports[member].map { (member, $0) } }
    }

    /// Records a report. A second one from the same member, or one from outside the view, is ignored.
    ///
    /// - Returns: whether this was the last missing report.
    package mutating func add(_ report: Report, from member: GroupMember) -> Bool {
        guard reports[member] == nil, members.contains(member) else { return false }
        reports[member] = report
        return reports.count == members.count
    }
}
