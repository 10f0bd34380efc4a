internal import Agents
import Scheduler
import XMLTree

extension FailedAction {
    /// Describes the failure as a sentence or, in detailed views, in technical form.
    func line(_ view: StatusView, _ clock: TimeText) -> String {
        view.showsDetails || view.wording == .newest ? technicalLine(view, clock) : sentence(view, clock)
    }

    private func sentence(_ view: StatusView, _ clock: TimeText) -> String {
        let isProbe = name.task == "monitor" && name.interval == 0
        var text = name.resource + " "
        if name.interval > 0 { text += readableInterval(name.interval) + "-interval " }
        text += "\(isProbe ? "probe" : name.task) on \(node) "
        let reason = filled(exitReason)
        if status == .done {
            text += "returned '\(view.emphasis(view.words(code), .bad))'" + (reason.map { " (\($0))" } ?? "")
        } else {
            text += "could not be executed (\(view.emphasis(statusWords, .bad))\(reason.map { ": " + $0 } ?? ""))"
        }
        if let changed { text += " at \(clock.local(changed))" }
        if let duration = filled(duration).flatMap({ UInt32($0) }), duration > 0 {
            text += " after \(readableInterval(duration))"
        }
        return text
    }

    private func technicalLine(_ view: StatusView, _ clock: TimeText) -> String {
        var text = "\(key) on \(node) '\(view.words(code))' (\(code.rawValue)): "
        text += "call=\(filled(call) ?? "unknown"), status='\(statusWords)'"
        if let reason = filled(exitReason) { text += ", exitreason='\(reason)'" }
        if let changed { text += ", last-rc-change='\(clock.local(changed))'" }
        if let queued = filled(queued) { text += ", queued=\(queued)ms" }
        if let duration = filled(duration) { text += ", exec=\(duration)ms" }
        return text
    }

    func element(_ view: StatusView, _ clock: TimeText) -> XMLElement {
        var element = XMLElement(
            "failure",
            [
                hasKey ? "op_key" : "id": key, "node": node, "exitstatus": view.words(code),
                "exitreason": exitReason ?? "none", "exitcode": String(code.rawValue), "call": call,
                "status": statusWords,
            ])
        guard let changed, changed > 0 else { return element }
        element["last-rc-change"] = clock.zoned(changed)
        element["queued"] = queued
        element["exec"] = duration
        element["interval"] = interval ?? "0"
        element["task"] = operation
        return element
    }

    private var statusWords: String { status?.description ?? "UNKNOWN!" }

    private func filled(_ text: String?) -> String? { text.flatMap { $0.isEmpty ? nil : $0 } }
}

/// Formats an interval such as `1h30m`, `10s`, `1.500s` or `20ms`. An interval of exactly one unit uses the next
/// smaller unit, so one minute is `60s`.
///
/// - Parameter milliseconds: at least 1.
func readableInterval(_ milliseconds: UInt32) -> String {
    var rest = milliseconds
    var text = ""
    for (unit, length) in [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000)] as [(String, UInt32)]
    where rest > length {
        text += "\(rest / length)\(unit)"
        rest %= length
    }
    if rest > 1000 {
        let fraction = rest % 1000
        return text + "\(rest / 1000)" + (fraction > 0 ? "." + String(String(1000 + fraction).dropFirst()) : "") + "s"
    }
    return rest > 0 ? text + "\(rest)ms" : text
}
