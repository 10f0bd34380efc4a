internal import ToolReports

extension Outage {
    /// Describes the outage: its duration and cause, followed by one line per phase.
    package func text(now: Double) -> String {
        let length = isOver ? "for \(Self.seconds(seconds))" : "from then until now (\(Self.seconds(now - begin)))"
        var text = "\(TimeText.local.local(Int64(begin))): \(resource) was down \(length), because \(reason)\n"
        for span in spans where span.seconds >= 0.0005 {
            let length = Self.seconds(span.seconds)
            text +=
                String(repeating: " ", count: max(2, 12 - length.count))
                + "\(length)  until \(words(span.milestone))\n"
        }
        return text
    }

    package var reason: String {
        switch cause {
        case .nodeLost(let node): "\(node) was lost"
        case .failed(let node): "it failed on \(node)"
        case .stopped(let node): "the cluster stopped it on \(node)"
        }
    }

    package func words(_ milestone: Milestone) -> String {
        switch milestone {
        case .noticed: "the failure was detected" + (evidence.map { ": \($0)" } ?? "")
        case .quorate: "quorum was regained"
        case .fenced(let node): "\(node) was fenced"
        case .stopped(let node): "it had stopped on \(node)"
        case .startBegan: "the start operation began"
        case .runs(let node): "it was running on \(node)"
        }
    }

    /// Formats a duration as `1.62 s`, `2 min 5 s` or `3 h 10 min`.
    private static func seconds(_ seconds: Double) -> String {
        let whole = Int(seconds.rounded())
        switch whole {
        case ..<60:
            let hundredths = Int((seconds * 100).rounded())
            return "\(hundredths / 100)." + String(String(100 + hundredths % 100).dropFirst()) + " s"
        case ..<3600: return "\(whole / 60) min \(whole % 60) s"
        default: return "\(whole / 3600) h \(whole / 60 % 60) min"
        }
    }
}
