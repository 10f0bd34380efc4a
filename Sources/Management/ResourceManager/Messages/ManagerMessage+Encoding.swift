internal import APIMessages
internal import Agents
import Basics
import CIB
import Executor
import Fencing
import Replication
import XMLTree

extension ManagerMessage {
    func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        switch self {
        case .hello(let hello):
            writer.write(Kind.hello.rawValue)
            hello.write(to: &writer, version: version)
        case .execute(let order):
            writer.write(Kind.execute.rawValue)
            order.write(to: &writer)
        case .reported(let report):
            writer.write(Kind.reported.rawValue)
            report.write(to: &writer)
            writer.write(report.isCounted)
        case .forget(let resource, let node):
            writer.write(Kind.forget.rawValue)
            writer.write(resource)
            writer.write(node.stateID)
        case .shutDown(let node):
            writer.write(Kind.shutDown.rawValue)
            writer.write(node.rawValue)
        case .departing(let notice):
            writer.write(Kind.departing.rawValue)
            writer.write(notice.stage == .final)
            writer.writeList(notice.leftRunning) { $0.write($1) }
            writer.writeList(notice.unrecorded) { $0.write($1) }
        case .activity(let announcement):
            writer.write(Kind.activity.rawValue)
            announcement.write(to: &writer)
        case .facts(let element):
            writer.write(Kind.facts.rawValue)
            writer.write(element)
        case .deletedResources(let element):
            writer.write(Kind.deletedResources.rawValue)
            writer.write(element)
        case .retriesPlanned(let retries):
            writer.write(Kind.retriesPlanned.rawValue)
            writer.writeList(retries) { writer, retry in
                writer.write(retry.resource)
                writer.write(retry.wait)
            }
        case .reloadService(let reload):
            writer.write(Kind.reloadService.rawValue)
            writer.write(reload.resource)
            writer.write(reload.node.rawValue)
            writer.write(reload.key)
        case .serviceReloaded(let key, let failure):
            writer.write(Kind.serviceReloaded.rawValue)
            writer.write(key)
            writer.write(failure)
        case .reconsider(let reason):
            writer.write(Kind.reconsider.rawValue)
            writer.write(reason)
        case .load(let level):
            writer.write(Kind.load.rawValue)
            writer.write(level.rawValue)
        case .clock(let time):
            writer.write(Kind.clock.rawValue)
            writer.write(time.seconds)
        case .paused(let pause):
            writer.write(Kind.paused.rawValue)
            writer.write(pause.node.rawValue)
            writer.write(pause.kind == .stall)
            writer.write(pause.duration)
        case .witnessProblem(let problem):
            writer.write(Kind.witnessProblem.rawValue)
            writer.write(problem)
        case .enabledAtBoot(let isEnabled):
            writer.write(Kind.enabledAtBoot.rawValue)
            writer.write(isEnabled)
        case .defects(let defects):
            writer.write(Kind.defects.rawValue)
            writer.write(UInt32(clamping: defects.invariantViolations))
            for time in [defects.daemonCrashTime, defects.schedulerCrashTime] { writer.write(time ?? 0) }
        case .findings(let source, let findings):
            writer.write(Kind.findings.rawValue)
            writer.write(source)
            writer.writeList(findings) { writer, finding in
                for text in [finding.subject, finding.kind.rawValue, finding.detail] { writer.write(text) }
            }
        case .runTask(let task, let node, let number):
            writer.write(Kind.runTask.rawValue)
            writer.write(task.kind.rawValue)
            writer.writeList(task.arguments) { $0.write($1) }
            writer.write(task.input)
            writer.write(node.rawValue)
            writer.write(number)
        case .taskFinished(let origin, let number, let isSuccess, let text):
            writer.write(Kind.taskFinished.rawValue)
            writer.write(origin.rawValue)
            writer.write(number)
            writer.write(isSuccess)
            writer.write(text)
        case .notification(let step):
            writer.write(Kind.notification.rawValue)
            step.write(to: &writer)
        case .attribute(let order):
            writer.write(Kind.attribute.rawValue)
            order.write(to: &writer)
        case .attributeNoted(let note, let number):
            writer.write(Kind.attributeNoted.rawValue)
            note.write(to: &writer)
            writer.write(number)
        case .fencingRegistered(let element, let number):
            writer.write(Kind.fencingRegistered.rawValue)
            writer.write(element)
            writer.write(number)
        case .fencingWanted(let request, let isConfirmation):
            writer.write(Kind.fencingWanted.rawValue)
            request.write(to: &writer)
            writer.write(isConfirmation)
        case .fencingStepRequested(let step, let executor):
            writer.write(Kind.fencingStepRequested.rawValue)
            step.write(to: &writer)
            writer.write(executor)
        case .fencingStepFinished(let id, let result):
            writer.write(Kind.fencingStepFinished.rawValue)
            id.write(to: &writer)
            result.write(to: &writer)
        case .fencingEvidence(let report):
            writer.write(Kind.fencingEvidence.rawValue)
            report.write(to: &writer)
        case .fencingFinished(let outcome):
            writer.write(Kind.fencingFinished.rawValue)
            outcome.write(to: &writer)
        case .fencingForgotten(let target):
            writer.write(Kind.fencingForgotten.rawValue)
            writer.write(target)
        case .deviceCheckRequested(let check):
            writer.write(Kind.deviceCheckRequested.rawValue)
            check.write(to: &writer)
        case .deviceChecked(let check, let complaint):
            writer.write(Kind.deviceChecked.rawValue)
            check.write(to: &writer)
            writer.write(complaint)
        case .secret(let secret, let number):
            writer.write(Kind.secret.rawValue)
            writer.write(secret.resource)
            writer.write(secret.parameter)
            writer.write(secret.value)
            writer.write(secret.changed.seconds)
            writer.write(secret.changed.nanoseconds)
            writer.write(number)
        case .changeFiles(let order):
            writer.write(Kind.changeFiles.rawValue)
            order.write(to: &writer)
        case .changedFiles(let order, let refusal):
            writer.write(Kind.changedFiles.rawValue)
            order.write(to: &writer)
            writer.write(refusal)
        }
    }

    /// The first byte of a message. The numbers are part of the protocol: add new cases at the end.
    enum Kind: UInt8 {
        case hello = 1
        case execute, reported, forget, shutDown, activity, reconsider
        case fencingWanted, fencingStepRequested, fencingStepFinished, fencingFinished
        case attribute, fencingForgotten, secret, load, changeFiles, changedFiles
        case deviceCheckRequested, deviceChecked, clock, attributeNoted, fencingRegistered
        case paused, witnessProblem, enabledAtBoot, departing, defects, findings
        case retriesPlanned, reloadService, serviceReloaded, fencingEvidence, runTask, taskFinished
        case notification, deletedResources, facts
    }
}

extension Hello {
    fileprivate func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        writer.write(incarnation)
        writer.write(joined.representative.rawValue)
        writer.write(joined.sequence)
        writer.write(isController)
        writer.write(name)
        writer.write(processors)
        writer.writeList(attributes) { writer, entry in entry.write(to: &writer) }
        writer.write(startsInStandby != nil)
        writer.write(startsInStandby ?? false)
        writer.writeUnusedList()
        writer.writeList(notes) { writer, note in note.write(to: &writer) }
        writer.writeList(registered) { writer, element in writer.write(element) }
        writer.writeList(fencing.operations) { writer, operation in operation.write(to: &writer) }
        writer.writeUnusedList()
        writer.writeList(fencing.messages) { writer, message in message.write(to: &writer, version: version) }
        writer.writeList(proofs) { writer, proof in
            writer.write(proof.node.rawValue)
            writer.write(proof.text)
        }
        writer.writeList(remoteAttributes) { writer, entry in entry.write(to: &writer) }
        writer.write(witnessProblem)
        writer.write(details != nil)
        details?.write(to: &writer)
        writer.writeList(fencing.holdings) { writer, holding in holding.write(to: &writer) }
        writer.writeList(fencing.history) { writer, outcome in
            outcome.write(to: &writer)
            writer.write(outcome.wasTargetGone)
            writer.write(outcome.isFencingTest)
        }
        writer.writeList(actions) { writer, entry in
            entry.order.write(to: &writer)
            writer.write(entry.controller.rawValue)
        }
        writer.write(crashReport)
        if crashReport != nil { writer.write(downNodes) }
    }
}

extension ByteWriter {
    /// Fills the place of a list that protocol version 4 has, and that no receiver uses.
    fileprivate mutating func writeUnusedList() { writeList([UInt8]()) { $0.write($1) } }
}

extension OperationKey {
    fileprivate func write(to writer: inout ByteWriter) {
        writer.write(resource)
        writer.write(operation)
        writer.write(interval)
    }
}

extension ActionRequest {
    fileprivate func write(to writer: inout ByteWriter) {
        writer.write(node.rawValue)
        writer.write(remote)
        writer.write(transition)
        writer.write(action)
        writer.write(request.resource)
        writer.write(request.agent.standard.rawValue)
        writer.write(request.agent.provider ?? "")
        writer.write(request.agent.type)
        writer.write(request.operation)
        writer.write(request.transitionKey)
        writer.writeList(request.attributes) { writer, attribute in
            writer.write(attribute.name)
            writer.write(attribute.value)
        }
        writer.write(cancels != nil)
        cancels?.write(to: &writer)
        writer.write(request.shutdownLock != nil)
        if let since = request.shutdownLock { writer.write(since) }
    }
}

extension ActionReport {
    fileprivate func write(to writer: inout ByteWriter) {
        writer.write(node.rawValue)
        writer.write(remote)
        writer.write(transitionKey)
        key.write(to: &writer)
        writer.write(status.rawValue)
        writer.write(code.rawValue)
        writer.write(expectedCode.rawValue)
        writer.write(exitReason)
        writer.write(ignoresFailure)
        writer.write(isCancellation)
    }
}

extension ActivityAnnouncement {
    fileprivate func write(to writer: inout ByteWriter) {
        switch activity {
        case .idle: writer.write(UInt8(0))
        case .computing: writer.write(UInt8(1))
        case .transition(let id, let completed, let actions):
            writer.write(UInt8(2))
            for number in [id, completed, actions] { writer.write(Int64(number)) }
        }
        writer.write(version.adminEpoch)
        writer.write(version.epoch)
        writer.write(version.updates)
        writer.write(requestCount)
    }
}
