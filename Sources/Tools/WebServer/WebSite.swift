internal import ClusterTypes
internal import Glibc
internal import JSONText
internal import Synchronization

/// What a site knows and does behind the login.
package protocol WebDesk: Sendable {
    /// - Throws: what the user is told, which must not reveal whether the password was right.
    func logIn(_ user: String, password: String, from origin: String) throws(LoginRefusal) -> WebLogin
    /// Whether a user who is logged in may still use the site.
    func admits(_ login: WebLogin) -> Bool
    /// Answers a request for something below `/api/`.
    func answer(_ request: WebRequest, for user: String) -> WebAnswer
    /// Figures for a monitoring system that shows the right word.
    func metrics(for request: WebRequest) -> WebAnswer
}

/// Why somebody is not logged in.
package struct LoginRefusal: Error, Sendable {
    package var message: String
    package init(_ message: String) { self.message = message }
}

/// The page, the login, and the way to what is behind it.
package final class WebSite: Sendable {
    private static let cookie = "__Host-lockstep"
    /// Password checks at a time: each is a process that may take seconds. In all, and for one address.
    private static let (checkLimit, checkLimitEach) = (16, 2)

    private struct Door {
        var sessions = LoginSessions()
        var pace = LoginPace()
        /// The address of each password check under way.
        var checks: [String] = []
    }

    private let desk: any WebDesk
    private let door = Mutex(Door())

    package init(_ desk: any WebDesk) { self.desk = desk }

    package func answer(_ request: WebRequest) -> WebAnswer {
        switch (request.method, request.path) {
        case ("GET", "/"): return WebAnswer(type: "text/html; charset=utf-8", body: PackageResources.page_html)
        case ("GET", "/page.css"): return WebAnswer(type: "text/css; charset=utf-8", body: PackageResources.page_css)
        case ("GET", "/page.js"):
            return WebAnswer(type: "text/javascript; charset=utf-8", body: PackageResources.page_js)
        case ("GET", "/metrics"):
            var answer = desk.metrics(for: request)
            answer.isAuthenticated = answer.status == 200
            return answer
        case ("GET", _), ("POST", _): break
        default: return .failure(405, "only GET and POST are known here")
        }
        guard request.path.hasPrefix("/api/") else { return .failure(404, "there is no such page") }
        guard request.method == "GET" || request.isFromOwnPage else {
            return .failure(403, "only the page of this server may change something")
        }
        if request.path == "/api/login" { return logIn(request) }
        let secret = request.cookie(Self.cookie) ?? ""
        guard let user = user(secret) else { return .failure(401, "log in first") }
        guard request.path != "/api/logout" else {
            door.withLock { $0.sessions.close(secret) }
            return setting("", for: 0, in: WebAnswer(.object([:])))
        }
        var answer = desk.answer(request, for: user)
        answer.isAuthenticated = true
        answer.isStreamAllowed = { [self] in self.user(secret) != nil }
        return answer
    }

    /// The user of a session. A session whose account may no longer log in ends for good.
    private func user(_ secret: String) -> String? {
        guard let login = door.withLock({ $0.sessions.user(secret, at: Self.now) }) else { return nil }
        if desk.admits(login) { return login.user }
        door.withLock { $0.sessions.close(secret) }
        return nil
    }

    private func logIn(_ request: WebRequest) -> WebAnswer {
        guard request.method == "POST", let body = request.json, let name = body["user"]?.string,
            let password = body["password"]?.string, (1...256).contains(name.utf8.count), password.utf8.count <= 1024,
            // The local API takes names in this form, and cuts out what else there is.
            name.utf8.allSatisfy({ 0x21...0x7E ~= $0 }), !password.utf8.contains(0)
        else { return .failure(422, "expected a user and a password") }
        let origin = request.origin
        let wait = door.withLock { door -> Int64 in
            let wait = door.pace.wait(user: name, from: origin, at: Self.now)
            guard wait == 0 else { return wait }
            let own = door.checks.count { $0 == origin }
            guard door.checks.count < Self.checkLimit, own < Self.checkLimitEach else { return 1 }
            door.checks.append(origin)
            return 0
        }
        guard wait == 0 else { return .failure(429, "Too many attempts: try again in \(wait) s") }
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
                door.pace.succeed(user: name, from: origin)
                door.sessions.open(secret, user: login, at: Self.now)
            }
            return setting(secret, for: LoginSessions.limit, in: WebAnswer(.object(["user": .string(login.user)])))
        } catch {
            door.withLock { $0.pace.fail(user: name, from: origin, at: Self.now) }
            return .failure(403, error.message)
        }
    }

    private func setting(_ secret: String, for seconds: Int64, in answer: WebAnswer) -> WebAnswer {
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
