internal import ClusterClient
internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import Explanation
internal import JSONText
internal import Scheduler
internal import ToolReports
internal import WebServer

/// What a page hears that somebody looks at: how things stand, whenever that has changed, and each event of the timeline.
///
/// The daemon says when something happens; nobody asks it while nothing does, and a page that is closed costs it nothing.
struct LiveReport {
    /// A page connects again after so long: then it is looked anew who the user is, and what he may do.
    private static let length = Duration.seconds(600)

    private let desk: ClusterDesk
    private let user: String
    private let stream: WebStream
    /// What was told last, by the name of the event.
    private var told: [String: String] = [:]

    init(_ desk: ClusterDesk, _ user: String, _ stream: WebStream) {
        (self.desk, self.user, self.stream) = (desk, user, stream)
    }

    func run() {
        var report = self
        report.follow()
    }

    /// What takes longer than the status, and waits until nothing more urgent is to be told.
    private enum Afterthought { case plan, past, links }

    private mutating func follow() {
        let end = ContinuousClock.now + Self.length
        tell("user", JSON.string(user).text)
        while stream.isOpen, ContinuousClock.now < end {
            do throws(RequestFailure) {
                var events = try desk.client(for: user).events()
                var news = News()
                while stream.isOpen, ContinuousClock.now < end, !news.isEnd {
                    let isBusy = tellStatus()
                    if news.hasRing { desk.forgetMessaging() }
                    var later: [Afterthought] = (news.hasPlan ? [.plan] : []) + [.past, .links]
                    // What an event tells of is in the document a moment later. While something is done, more is seen than events tell
                    // of: what is waited for, and how long. Links tell nobody when they fail.
                    let patience = Duration.milliseconds(!news.isEmpty ? 60 : isBusy ? 400 : 5000)
                    repeat {
                        if !later.isEmpty { tell(later.removeFirst()) }
                        news = try listen(&events, for: later.isEmpty ? patience : .milliseconds(1))
                    } while news.isEmpty && !news.isEnd && !later.isEmpty
                }
            } catch  where error.code == .forbidden {
                // Who may not hear of events sees what he may see, a little later, and nothing of the past. Ring and links
                // name every node, and come from root's process, which applies no ACLs.
                _ = tellStatus()
                pause(.seconds(2))
            } catch {
                tell("trouble", JSON.string(error.message).text)
                pause(.milliseconds(500))
            }
        }
    }

    /// What was heard at one time.
    private struct News {
        var isEmpty = true
        /// Whether a plan was made, and whether nodes came or went.
        var (hasPlan, hasRing) = (false, false)
        /// The daemon tells no more.
        var isEnd = false
    }

    /// Waits until something happens, and then for a moment until no more does.
    private func listen(_ events: inout EventStream, for limit: Duration) throws(RequestFailure) -> News {
        var (limit, news) = (limit, News())
        // One thing seldom comes alone, and nobody wants to wait for the last.
        for _ in 0..<16 {
            do throws(RequestFailure) {
                guard let event = try events.next(timeout: limit) else {
                    news.isEnd = true
                    return news
                }
                stream.send("happened", event.fields.text)
                news.hasPlan = news.hasPlan || event.name == "transition-computed"
                news.hasRing = news.hasRing || event.name == "ring-formed"
            } catch {
                guard error.code == .timedOut else { throw error }
                if news.isEmpty { stream.touch() }
                return news
            }
            (limit, news.isEmpty) = (.milliseconds(5), false)
        }
        return news
    }

    private mutating func tell(_ thought: Afterthought) {
        switch thought {
        case .plan:
            let session = desk.session(for: user, ClusterDesk.Said())
            guard let input = try? session.schedulerInput(session.connection().document()) else { return }
            stream.send("plan", TransitionPicture(schedule(input).graph, title: "").json.text)
        case .past: tell("outages", JSON.array(desk.timeline.outages().suffix(20).reversed().map(\.json)).text)
        case .links: tell("messaging", desk.messaging().text)
        }
    }

    private func pause(_ time: Duration) {
        desk.session(for: user, ClusterDesk.Said()).facilities.pause(time)
        stream.touch()
    }

    private mutating func tell(_ event: String, _ text: String) {
        guard told[event] != text else { return }
        told[event] = text
        stream.send(event, text)
    }

    /// Tells how things stand, if that has changed.
    ///
    /// - Returns: whether the cluster is at work.
    private mutating func tellStatus() -> Bool {
        let session = desk.session(for: user, ClusterDesk.Said())
        do throws(CommandFailure) {
            let text = try StatusRequest(view: StatusView(), format: .json, commandLine: []).answer(session)
            // It begins with the time of day, which alone is no news.
            let news = text.drop { $0 != "," }.dropFirst().filter { $0 != "\n" }
            // After trouble the page wants to hear that it is over.
            if told.removeValue(forKey: "trouble") != nil { told["status"] = nil }
            tell("status", "{" + news)
            return !news.contains("\"settled\":true")
        } catch {
            tell("trouble", JSON.string(error.message).text)
            return true
        }
    }
}

extension Outage {
    /// For the page: the words are those of `crm history outages`.
    fileprivate var json: JSON {
        .object([
            "resource": .string(resource), "reason": .string(reason), "begin": .number(begin), "over": .bool(isOver),
            "seconds": .number(seconds),
            "spans": .array(
                spans.filter { $0.seconds >= 0.0005 }.map { span in
                    .object(["until": .string(Self.words(span.milestone)), "seconds": .number(span.seconds)])
                }),
        ])
    }
}
