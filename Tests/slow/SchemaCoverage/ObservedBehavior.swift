import APIMessages
import Agents
import Basics
import CIB
import Fencing
import ResourceManager
import Scheduler
import TransitionGraph
import XMLTree

/// Observes how a cluster behaves with a configuration. If two CIBs behave identically, their difference has no effect.
enum ObservedBehavior {
    /// What the scheduler plans, read as the daemon reads it.
    struct Plan: Equatable {
        var graph: TransitionGraph
        var summary: TransitionSummary
        var recheckAt: WallTime?
    }

    /// What the executor and the controller obey when an action tells them.
    private static let obeyed: Set = ["interval", "timeout", "start-delay"]

    /// Whether two plans differ in more than that agents are told the word.
    static func differ(_ first: Plan, _ second: Plan, saying word: String) -> Bool {
        func told(_ plan: Plan) -> Plan {
            var plan = plan
            // Others are repeated for those who keep a graph: the controller has its options from the configuration.
            plan.graph.settings.removeAll { !["batch-limit", "migration-limit"].contains($0.name) }
            if obeyed.contains(word) { return plan }
            for index in plan.graph.actions.indices {
                plan.graph.actions[index].attributes.removeAll { $0.name == metaName(word) }
            }
            return plan
        }
        return first != second && told(first) != told(second)
    }

    static func differ(
        _ first: [ResourceManagerNode.Effect], _ second: [ResourceManagerNode.Effect], saying word: String
    ) -> Bool {
        func told(_ effects: [ResourceManagerNode.Effect]) -> [ResourceManagerNode.Effect] {
            effects.map { effect in
                guard case .runAgent(let run, var invocation) = effect else { return effect }
                invocation.environment.removeAll { $0.name == "OCF_RESKEY_" + metaName(word) }
                return .runAgent(run, invocation)
            }
        }
        return first != second && told(first) != told(second)
    }

    private static func metaName(_ word: String) -> String {
        "CRM_meta_" + String(word.map { $0 == "-" ? "_" : $0 })
    }

    static let now = WallTime(seconds: 1_777_975_200)

    static func plan(of cib: XMLElement) throws -> Plan {
        let document = try CIBDocument(cib)
        let output = schedule(SchedulerInput(cib: NormalizedConfiguration(document).snapshot(of: document), now: now))
        return Plan(graph: output.graph, summary: output.summary, recheckAt: output.recheckAt)
    }

    /// What a node answers to users with rights of their own.
    static func answers(of cib: XMLElement) throws -> [ResourceManagerNode.Effect] {
        try tell(cib, 1) { cluster in
            for subject in [ACLSubject(user: "ann"), ACLSubject(user: "eve", groups: ["operators"])] {
                ask(cluster, subject)
            }
            cluster.run(.seconds(1))
        }
    }

    /// What is told to alert agents while a service and a node fail, and attributes change.
    static func news(of cib: XMLElement) throws -> [ResourceManagerNode.Effect] {
        try tell(cib, 2) { cluster in
            for name in ["level", "other"] {
                cluster.request(
                    1, .setAttribute(NodeAttributeChange(node: "n1", name: name, value: "1", lifetime: .reboot)))
            }
            cluster.run(.seconds(1))
            cluster.crash(2)
            cluster.run(.seconds(5))
        }
    }

    /// What is done to fence each of three nodes once.
    static func fencingActions(of cib: XMLElement) throws -> [ResourceManagerNode.Effect] {
        try tell(cib, 3) { cluster in
            for node in 1...3 {
                cluster.request(node % 3 + 1, .fence(node: "n\(node)", action: .reboot))
                cluster.run(.seconds(2))
                cluster.start(node)
                cluster.run(.seconds(2))
            }
        }
    }

    /// What is asked of fence devices that have to say themselves whom they can fence, and fail at times.
    static func deviceCalls(of cib: XMLElement) throws -> [ResourceManagerNode.Effect] {
        try tell(cib, 3) { cluster in
            var attempts = 0
            cluster.fenceBehavior = { _ in
                attempts += 1
                return attempts.isMultiple(of: 2) ? (0, .seconds(2)) : (1, .milliseconds(20))
            }
            cluster.run(.seconds(15))
            for action in [FencingAction.on, .off, .reboot] {
                cluster.fenceAnswer = action == .on ? 1 : 0
                for node in [2, 3] { cluster.request(1, .fence(node: "n\(node)", action: action)) }
                cluster.run(.seconds(20))
                for node in [2, 3] { cluster.start(node) }
                cluster.run(.seconds(10))
            }
        }
    }

    /// What three nodes do while nodes are lost and return, and fence devices and agents fail.
    static func troubles(of cib: XMLElement) throws -> [ResourceManagerNode.Effect] {
        var isStubborn = false
        return try tell(cib, 3) { cluster in
            cluster.behavior = { _, _, operation in isStubborn && operation == "stop" ? (0, .seconds(40)) : nil }
            // The first attempts to fence fail, so that all devices have their turn.
            var attempts = 0
            cluster.fenceBehavior = { _ in
                attempts += 1
                return attempts < 4 ? (1, .milliseconds(20)) : (0, .seconds(2))
            }
            for node in 1...3 { cluster.give(node, .loadMeasured(3)) }
            for node in 1...3 { cluster.lose("a", on: node) }
            cluster.run(.seconds(15))
            cluster.crash(3)
            cluster.run(.seconds(25))
            cluster.start(3)
            cluster.run(.seconds(10))
            isStubborn = true
            cluster.shutDown(2)
            cluster.run(.seconds(45))
        }
    }

    /// What nodes that start with a document do then: agents and alerts with all that they are told, timers, answers, ends.
    private static func tell(
        _ cib: XMLElement, _ count: Int, _ events: (TestCluster) -> Void
    ) throws -> [ResourceManagerNode.Effect] {
        let document = try CIBDocument(cib)
        let cluster = TestCluster(count)
        var effects: [ResourceManagerNode.Effect] = []
        cluster.observer = { effect in
            // An answer repeats attributes of the CIB whether or not they mean anything: only what is answered counts.
            if case .respond(let request, .elements(let elements)) = effect {
                effects.append(.respond(request, .elements(elements.map { XMLElement($0.name) })))
            } else if isTelling(effect) {
                effects.append(effect)
            }
        }
        cluster.metadata = metadata
        for node in 1...count { cluster.start(node, document: document) }
        cluster.run(.seconds(5))
        events(cluster)
        return effects
    }

    private static func ask(_ cluster: TestCluster, _ subject: ACLSubject) {
        for xpath in ["//nvpair[@name='passwd']", "//rsc_location", "//primitive", "//acls"] {
            cluster.request(1, .queryCIB(xpath: xpath), by: subject)
        }
        let changes = [
            "<rsc_location id='l-a' node='n2'/>", "<rsc_location id='l-a' score='90'/>",
            "<nvpair id='a-c' value='blue'/>",
        ]
        for change in changes.compactMap({ try? XMLElement(parsing: $0) }) {
            cluster.request(1, .changeCIB([.modify(change)], expectedVersion: nil), by: subject)
        }
    }

    private static func isTelling(_ effect: ResourceManagerNode.Effect) -> Bool {
        switch effect {
        case .messaging, .cancel, .store, .computeSchedule, .publish, .report: false
        default: true
        }
    }

    private static let metadata = """
        <resource-agent name="service" version="1.1"><version>1.1</version><parameters><parameter name="colour" reloadable="1">\
        <content type="string"/></parameter></parameters><actions><action name="start" timeout="20s"/><action name="stop" \
        timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/><action name="reload-agent" timeout="20s"/></actions>\
        </resource-agent>
        """
}
