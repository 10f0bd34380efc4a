internal import Glibc
internal import JSONText
internal import Synchronization

/// The back end of the web UI, which authenticates users and answers their API requests.
package protocol WebBackend: Sendable {
    /// Authenticates a user.
    ///
    /// - Throws: the message for the user, which must not reveal whether the password was correct.
    func logIn(_ user: String, password: String, from origin: String) throws(LoginRefusal) -> WebLogin
    /// Returns whether a logged-in user is still authorized.
    func admits(_ login: WebLogin) -> Bool
    /// Answers a request for a path under `/api/`.
    func answer(_ request: WebRequest, for user: String) -> WebResponse
    /// Returns the Prometheus metrics, if the request has the correct bearer token.
    func metrics(for request: WebRequest) -> WebResponse
}

/// The reason why a login was refused.
package struct LoginRefusal: Error, Sendable {
    package var message: String
    package init(_ message: String) { self.message = message }
}

/// Routes requests: serves the static files, handles login and logout, and passes authenticated requests to the back
/// end.
package final class WebRouter: Sendable {
    private static let cookie = "__Host-lockstep"
    /// The limits on concurrent password checks, in total and per client address. Each check is a process that can take
    /// seconds.
    private static let (checkLimit, checkLimitPerAddress) = (16, 2)

    private struct LoginState {
        var sessions = LoginSessions()
        var throttle = LoginThrottle()
        /// The client address of each password check in progress.
        var checks: [String] = []
    }

    private let desk: any WebBackend
    private let door = Mutex(LoginState())

    package init(_ desk: any WebBackend) { self.desk = desk }

    package func answer(_ request: WebRequest) -> WebResponse {
        if request.method == "GET", let file = PageFiles.response(for: request.path) { return file }
        switch (request.method, request.path) {
        case ("GET", "/metrics"):
            var answer = desk.metrics(for: request)
            answer.isAuthenticated = answer.status == 200
            return answer
        case ("GET", _), ("POST", _): break
        default: return .failure(405, "only GET and POST requests are supported")
        }
        guard request.path.hasPrefix("/api/") else { return .failure(404, "page not found") }
        guard request.method == "GET" || request.isSameOrigin else {
            return .failure(403, "a POST request must contain JSON and must not come from another site")
        }
        if request.path == "/api/login" { return logIn(request) }
        let secret = request.cookie(Self.cookie) ?? ""
        guard let user = user(secret) else { return .failure(401, "you are not logged in") }
        guard request.path != "/api/logout" else {
            door.withLock { $0.sessions.close(secret) }
            return setting("", for: 0, in: WebResponse(.object([:])))
        }
        var answer = desk.answer(request, for: user)
        answer.isAuthenticated = true
        answer.isStreamAllowed = { [self] in self.user(secret) != nil }
        return answer
    }

    /// Returns the user of a session. If the account is no longer authorized, the session ends permanently.
    private func user(_ secret: String) -> String? {
        guard let login = door.withLock({ $0.sessions.user(secret, at: Self.now) }) else { return nil }
        if desk.admits(login) { return login.user }
        door.withLock { $0.sessions.close(secret) }
        return nil
    }

    private func logIn(_ request: WebRequest) -> WebResponse {
        guard request.method == "POST", let body = request.json, let name = body["user"]?.string,
            let password = body["password"]?.string, (1...256).contains(name.utf8.count), password.utf8.count <= 1024,
            // The local API accepts only visible ASCII characters in a user name, and strips all others.
            name.utf8.allSatisfy({ 0x21...0x7E ~= $0 }), !password.utf8.contains(0)
        else { return .failure(422, "the request does not contain a valid user name and password") }
        let origin = request.origin
        let wait = door.withLock { door -> Int64 in
            let wait = door.throttle.wait(user: name, from: origin, at: Self.now)
            guard wait == 0 else { return wait }
            let own = door.checks.count { $0 == origin }
            guard door.checks.count < Self.checkLimit, own < Self.checkLimitPerAddress else { return 1 }
            door.checks.append(origin)
            return 0
        }
        guard wait == 0 else { return .failure(429, "Too many login attempts. Try again in \(wait) s") }
        defer {
            door.withLock { door in
                if let index = door.checks.firstIndex(of: origin) { door.checks.remove(at: index) }
            }
        }
        do {
            let login = try desk.logIn(name, password: password, from: origin)
            var generator = SystemRandomNumberGenerator()
            let secret = (0..<4).map { _ in String(generator.next(), radix: 36) }.joined(separator: ".")
            door.withLock { door in
                door.throttle.succeed(user: name, from: origin)
                door.sessions.open(secret, user: login, at: Self.now)
            }
            return setting(secret, for: LoginSessions.limit, in: WebResponse(.object(["user": .string(login.user)])))
        } catch {
            door.withLock { $0.throttle.fail(user: name, from: origin, at: Self.now) }
            return .failure(403, error.message)
        }
    }

    private func setting(_ secret: String, for seconds: Int64, in answer: WebResponse) -> WebResponse {
        var answer = answer
        answer.fields.append(
            ("Set-Cookie", "\(Self.cookie)=\(secret); Path=/; Max-Age=\(seconds); Secure; HttpOnly; SameSite=Strict"))
        return answer
    }

    private static var now: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return Int64(time.tv_sec)
    }
}
