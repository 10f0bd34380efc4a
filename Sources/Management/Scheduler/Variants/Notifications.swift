import Basics
import CIBReading

/// The notifications for one action of a clone with `notify=true`, such as its start. It holds the pseudo-actions that
/// begin and end the pre- and post-notifications, and the `notify_*` variables passed to the agents.
struct NotificationData: Sendable {
    var task: Task
    var pre: ActionIndex?
    var preDone: ActionIndex?
    var post: ActionIndex?
    var postDone: ActionIndex?
    /// The clone instances and their nodes, grouped by current role or upcoming action, for the `notify_*` variables.
    var lists: [NotificationList: [NotificationEntry]] = [:]
    var values: [(name: String, value: String)] = []
    var allowedNodes: [NodeIndex]?
}

enum NotificationList: String, Sendable, CaseIterable {
    case stop, start, demote, promote, active, unpromoted, promoted, inactive
}

struct NotificationEntry: Sendable {
    var resource: ResourceIndex
    var node: NodeIndex?
}

struct CloneNotifications: Sendable {
    var start: NotificationData?
    var stop: NotificationData?
    var promote: NotificationData?
    var demote: NotificationData?
}

// MARK: - Pseudo-actions

extension Planner {
    mutating func planStartStopNotifications(
        _ clone: ResourceIndex, _ start: ActionIndex, _ running: ActionIndex, _ stop: ActionIndex,
        _ stopped: ActionIndex
    ) {
        guard state.resources[clone].flags.contains(.notify) else { return }
        var notifications = plan.notifications[clone] ?? CloneNotifications()
        if notifications.start == nil { notifications.start = notificationPoints(clone, .start, start, running) }
        if notifications.stop == nil {
            notifications.stop = notificationPoints(clone, .stop, stop, stopped)
            orderNotifications(notifications.stop, notifications.start)
        }
        plan.notifications[clone] = notifications
    }

    private mutating func orderNotifications(_ first: NotificationData?, _ then: NotificationData?) {
        if let done = first?.postDone, let pre = then?.pre { plan.order(done, pre, .ordered) }
    }

    mutating func planPromotionPoints(_ clone: ResourceIndex, promoting: Bool, demoting: Bool) {
        let promote = pseudoAction(clone, .promote, optional: !promoting, runnable: true)
        let promoted = pseudoAction(clone, .promoted, optional: !promoting, runnable: true)
        plan.actions[promoted].priority = .infinity
        var notifications = plan.notifications[clone] ?? CloneNotifications()
        let notifies = state.resources[clone].flags.contains(.notify)
        if notifies, notifications.promote == nil {
            notifications.promote = notificationPoints(clone, .promote, promote, promoted)
        }
        let demote = pseudoAction(clone, .demote, optional: !demoting, runnable: true)
        let demoted = pseudoAction(clone, .demoted, optional: !demoting, runnable: true)
        plan.actions[demoted].priority = .infinity
        if notifies, notifications.demote == nil {
            notifications.demote = notificationPoints(clone, .demote, demote, demoted)
            orderNotifications(notifications.stop, notifications.promote)
            orderNotifications(notifications.start, notifications.promote)
            orderNotifications(notifications.demote, notifications.promote)
            orderNotifications(notifications.demote, notifications.start)
            orderNotifications(notifications.demote, notifications.stop)
        }
        plan.notifications[clone] = notifications
    }

    private mutating func notificationPoint(
        _ index: ResourceIndex, _ action: ActionIndex, _ task: Task, _ kind: ActionKey.Notification, _ kindName: String
    ) -> ActionIndex {
        let original = plan.actions[action]
        let point = self.action(
            index, ActionKey(original.task, notification: kind), task, on: nil,
            optional: original.flags.contains(.optional))
        plan.actions[point].flags.insert(.pseudo)
        plan.actions[point].setMeta("notify_key_type", kindName)
        plan.actions[point].setMeta("notify_key_operation", shared.name(of: original.task))
        return point
    }

    private mutating func notificationPoints(
        _ index: ResourceIndex, _ task: Task, _ action: ActionIndex?, _ complete: ActionIndex?
    ) -> NotificationData {
        var data = NotificationData(task: task)
        func describe(_ point: ActionIndex, _ type: String) {
            plan.actions[point].setMeta("notify_type", type)
            plan.actions[point].setMeta("notify_operation", shared.name(of: task))
        }
        if let action {
            let pre = notificationPoint(index, action, .notify, .pre, "pre")
            plan.actions[pre].flags.insert(.runnable)
            describe(pre, "pre")
            let done = notificationPoint(index, action, .notified, .confirmedPre, "confirmed-pre")
            plan.actions[done].flags.insert(.runnable)
            describe(done, "pre")
            plan.order(pre, done, .ordered)
            plan.order(done, action, .ordered)
            (data.pre, data.preDone) = (pre, done)
        }
        if let complete {
            let isRunnable = plan.actions[complete].flags.contains(.runnable)
            let post = notificationPoint(index, complete, .notify, .post, "post")
            let done = notificationPoint(index, complete, .notified, .confirmedPost, "confirmed-post")
            for point in [post, done] {
                plan.actions[point].priority = .infinity
                if isRunnable {
                    plan.actions[point].flags.insert(.runnable)
                } else {
                    plan.actions[point].flags.remove(.runnable)
                }
                describe(point, "post")
            }
            plan.order(complete, post, .firstImpliesThen)
            plan.order(post, done, .firstImpliesThen)
            (data.post, data.postDone) = (post, done)
        }
        if action != nil, let preDone = data.preDone, let post = data.post { plan.order(preDone, post, .ordered) }
        return data
    }

    /// Schedules post-stop notifications to the surviving instances for a stop that is implied by fencing.
    mutating func notifyAfterFencing(_ stop: ActionIndex, _ index: ResourceIndex, _ fencing: ActionIndex) {
        var data = notificationPoints(index, .stop, nil, fencing)
        collect(index, withActivity: false, &data)
        data.values.append(("notify_stop_resource", state.resources[index].id))
        if let node = plan.actions[stop].node { data.values.append(("notify_stop_uname", state.nodes[node].name)) }
        addNotifyActions(state.resources[index].root, data)
    }
}

// MARK: - Notification data and recipients

extension Planner {
    mutating func planNotifications(_ clone: ResourceIndex) {
        guard let notifications = plan.notifications[clone] else { return }
        for data in [notifications.start, notifications.stop, notifications.promote, notifications.demote] {
            guard var data else { continue }
            collect(clone, withActivity: true, &data)
            addValues(clone, &data)
            addNotifyActions(clone, data)
        }
    }

    private func collect(_ index: ResourceIndex, withActivity: Bool, _ data: inout NotificationData) {
        if data.allowedNodes == nil { data.allowedNodes = state.nodeOrder.filter { placement[index, $0].isCandidate } }
        let resource = state.resources[index]
        let working = placement[index]
        guard children(of: index).isEmpty else {
            for child in children(of: index) { collect(child, withActivity: withActivity, &data) }
            return
        }
        let entry = NotificationEntry(resource: index, node: resource.activeNodes.first)
        func add(_ list: NotificationList, _ entry: NotificationEntry) {
            data.lists[list, default: []].insert(entry, at: 0)
        }
        switch working.currentRole {
        case .stopped: add(.inactive, entry)
        case .started: add(.active, entry)
        case .unpromoted:
            add(.unpromoted, entry)
            add(.active, entry)
        case .promoted:
            add(.promoted, entry)
            add(.active, entry)
        case .unknown: break
        }
        guard withActivity else { return }
        for index in plan.actions(of: index) {
            let action = plan.actions[index]
            guard !action.flags.contains(.optional), let node = action.node, let owner = action.resource else {
                continue
            }
            let isLost = action.task == .stop && placement[node].flags.contains(.unclean)
            if !isLost, !action.flags.contains(.runnable) { continue }
            let entry = NotificationEntry(resource: owner, node: node)
            switch action.task {
            case .start: add(.start, entry)
            case .stop: add(.stop, entry)
            case .promote: add(.promote, entry)
            case .demote: add(.demote, entry)
            default: break
            }
        }
    }

    /// Formats entries as the values of a `notify_*_resource` and a `notify_*_uname` variable. Both are space-separated
    /// and sorted by resource ID, and each resource appears once. If `needsNode` is true, entries without a node are
    /// skipped.
    private func variableValues(_ entries: [NotificationEntry], needsNode: Bool) -> (resources: String, nodes: String) {
        let sorted = entries.mergeSorted { left, right in
            let (a, b) = (state.resources[left.resource].id, state.resources[right.resource].id)
            if a != b { return a.utf8.lexicographicallyPrecedes(b.utf8) ? -1 : 1 }
            guard let x = left.node else { return right.node == nil ? 0 : 1 }
            guard let y = right.node else { return -1 }
            let (first, second) = (state.nodes[x].id, state.nodes[y].id)
            return first == second ? 0 : first.utf8.lexicographicallyPrecedes(second.utf8) ? -1 : 1
        }
        var resources: [String] = []
        var nodes: [String] = []
        for entry in sorted {
            if needsNode, entry.node == nil { continue }
            let id = state.resources[entry.resource].id
            if resources.last == id { continue }
            resources.append(id)
            if let node = entry.node { nodes.append(state.nodes[node].name) }
        }
        return (
            resources.isEmpty ? " " : resources.joined(separator: " "),
            nodes.isEmpty ? " " : nodes.joined(separator: " ")
        )
    }

    private mutating func addValues(_ clone: ResourceIndex, _ data: inout NotificationData) {
        var isRequired = false
        for list in NotificationList.allCases {
            let entries = data.lists[list] ?? []
            let variableValues = variableValues(entries, needsNode: list != .inactive)
            data.values.append(("notify_\(list.rawValue)_resource", variableValues.resources))
            if list != .inactive { data.values.append(("notify_\(list.rawValue)_uname", variableValues.nodes)) }
            let former = list == .unpromoted ? "slave" : list == .promoted ? "master" : nil
            if let former {
                data.values.append(("notify_\(former)_resource", variableValues.resources))
                data.values.append(("notify_\(former)_uname", variableValues.nodes))
            }
            if !entries.isEmpty, list.rawValue == shared.name(of: data.task) { isRequired = true }
        }
        data.values.append(("notify_available_uname", names(data.allowedNodes ?? [])))
        let isOnHost = state.resources[clone].meta["container-attribute-target"] == "host"
        if isOnHost { data.values.append(("notify_all_hosts", hostNames())) }
        data.values.append(("notify_all_uname", names(state.nodeOrder)))
        guard isRequired else { return }
        for point in [data.pre, data.preDone, data.post, data.postDone] {
            if let point { plan.actions[point].flags.remove(.optional) }
        }
    }

    private func names(_ nodes: [NodeIndex]) -> String {
        nodes.isEmpty ? " " : nodes.map { state.nodes[$0].name }.joined(separator: " ")
    }

    private func hostNames() -> String {
        names(
            state.nodeOrder.map { node in
                guard let launcher = state.guestLauncher(of: node), !state.resources[launcher].activeNodes.isEmpty
                else {
                    return node
                }
                return currentNode(of: launcher) ?? node
            })
    }

    private mutating func addVariables(_ action: ActionIndex, _ data: NotificationData) {
        for (name, value) in data.values { plan.actions[action].setMeta(name, value) }
    }

    private mutating func addNotifyActions(_ index: ResourceIndex, _ data: NotificationData) {
        guard children(of: index).isEmpty else {
            for child in children(of: index) { addNotifyActions(child, data) }
            return
        }
        for action in plan.actions(of: index)
        where !plan.actions[action].flags.contains(.optional) && plan.actions[action].node != nil {
            if [.start, .stop, .promote, .demote].contains(plan.actions[action].task) { addVariables(action, data) }
        }
        switch data.task {
        case .start where data.lists[.start]?.isEmpty != false: return
        case .promote where data.lists[.promote]?.isEmpty != false: return
        case .demote where data.lists[.demote]?.isEmpty != false: return
        default: break
        }
        if data.task == .stop || data.task == .demote {
            notifyStopOrDemote(index, data)
        } else if data.task == .start || data.task == .promote {
            notifyStartOrPromote(index, data)
        }
    }

    private mutating func notifyStopOrDemote(_ index: ResourceIndex, _ data: NotificationData) {
        guard placement[index].currentRole != .stopped else { return }
        let stop = plan.newest(index, .stop)
        for node in state.resources[index].activeNodes {
            if let stop, plan.actions[stop].flags.contains(.pseudo),
                !placement[node].flags.isDisjoint(with: [.unclean, .remoteReset])
            {
                continue
            }
            _ = notifyAction(index, node, data.pre, data.preDone, data)
            let isStopOptional = stop.map { plan.actions[$0].flags.contains(.optional) } ?? true
            if data.task == .demote || isStopOptional { addPostNotification(index, node, data) }
        }
    }

    private mutating func notifyStartOrPromote(_ index: ResourceIndex, _ data: NotificationData) {
        guard placement[index].nextRole != .stopped else { return }
        let start = plan.newest(index, .start)
        if let start, let node = plan.actions[start].node, let connection = state.nodes[node].connection,
            let remoteStart = plan.newest(connection, .start), !plan.actions[remoteStart].flags.contains(.runnable)
        {
            return
        }
        guard let node = placement[index].assignedNode else { return }
        let isStartOptional = start.map { plan.actions[$0].flags.contains(.optional) } ?? true
        if data.task != .start || isStartOptional { _ = notifyAction(index, node, data.pre, data.preDone, data) }
        addPostNotification(index, node, data)
    }

    private mutating func notifyAction(
        _ index: ResourceIndex, _ node: NodeIndex, _ point: ActionIndex?, _ done: ActionIndex?, _ data: NotificationData
    ) -> ActionIndex? {
        guard let point, let done, placement[node].flags.contains(.online),
            plan.actions[point].flags.contains(.runnable)
        else { return nil }
        let type = plan.actions[point].metaValue("notify_type") ?? ""
        let operation = shared.task(named: plan.actions[point].metaValue("notify_operation") ?? "")
        let notify = action(
            index, ActionKey(operation, notification: type == "pre" ? .pre : .post), plan.actions[point].task, on: node,
            optional: plan.actions[point].flags.contains(.optional))
        for entry in plan.actions[point].meta { plan.actions[notify].addMeta(entry.name, entry.value) }
        addVariables(notify, data)
        plan.order(point, notify, .ordered)
        plan.order(notify, done, .ordered)
        return notify
    }

    private mutating func addPostNotification(_ index: ResourceIndex, _ node: NodeIndex, _ data: NotificationData) {
        if let notify = notifyAction(index, node, data.post, data.postDone, data) {
            plan.actions[notify].priority = .infinity
        }
        guard let done = data.postDone else { return }
        for action in plan.actions(of: index)
        where plan.actions[action].isRecurring && plan.actions[action].task != .cancel {
            plan.order(done, action, .ordered)
        }
    }
}
