internal import ClusterTypes

/// A test of whether a running service does its job, which is added to its starts and recurring monitors.
///
/// - Source: docs/how-to/applications.md, "Health checks".
package struct HealthCheck: Sendable, Equatable {
    package enum Target: Sendable, Equatable {
        /// An HTTP or HTTPS URL, which must answer with a status from 200 to 399.
        case url(String)
        /// A port that must accept a connection.
        case tcp(host: String, port: UInt16)
        /// A shell command that must exit with status 0.
        case command(String)

        /// The accepted forms, for error messages.
        package static let forms = "an http:// or https:// URL, tcp://HOST:PORT, or a command with an absolute path"

        /// Parses a value of the meta-attribute `health-check`. A command needs an absolute path, so that a misspelled URL
        /// is not taken for a command that always fails.
        package init?(_ text: String) {
            if text.hasPrefix("/") {
                self = .command(text)
            } else if text.contains(where: \.isWhitespace) {
                return nil
            } else if ["http://", "https://"].contains(where: { text.hasPrefix($0) && text.count > $0.count }) {
                self = .url(text)
            } else {
                let place = text.dropFirst("tcp://".count)
                guard text.hasPrefix("tcp://"), let colon = place.lastIndex(of: ":"), colon > place.startIndex,
                    let port = UInt16(place[colon...].dropFirst()), port > 0
                else { return nil }
                self = .tcp(host: place[..<colon].filter { $0 != "[" && $0 != "]" }, port: port)
            }
        }
    }

    /// The operation meta-attribute of a start that says how many milliseconds its health check may add.
    package static let allowanceAttribute = "health_allowance"

    /// The value of `health-check`, which is a valid `Target`.
    package let target: String
    package let timeout: Duration
    /// How long the service may fail the check after it was started.
    package let startup: Duration
    /// How many checks in a row must pass before the service is healthy, from 1 to 100.
    package let rise: Int
    /// How many checks in a row must fail before it is not, from 1 to 100.
    package let fall: Int

    /// Reads a resource's meta-attributes. Returns `nil` if they have no valid `health-check`.
    package init?(meta: [String: String]) {
        guard let target = meta["health-check"], Target(target) != nil else { return nil }
        func time(_ name: String) -> Duration {
            let time = OptionTable.resourceMeta.value(name, in: meta).flatMap { Duration(timeText: $0) } ?? .zero
            return min(max(time, .milliseconds(100)), .seconds(86400))
        }
        func count(_ name: String) -> Int {
            min(max(OptionTable.resourceMeta.value(name, in: meta).flatMap { Int($0) } ?? 1, 1), 100)
        }
        self.target = target
        (timeout, startup) = (time("health-timeout"), time("health-startup"))
        (rise, fall) = (count("health-rise"), count("health-fall"))
    }

    /// The longest time that the program which runs the check may need to see it pass `rise` times.
    package var programTimeout: Duration { (timeout + .seconds(1)) * rise + .seconds(10) }
}
