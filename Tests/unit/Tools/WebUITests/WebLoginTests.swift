import JSONText
import Synchronization
import Testing

@testable import WebUI

@Suite struct WebLoginTests {
    @Test func loginSessionEndsOnExpiryOrLogout() {
        var sessions = LoginSessions()
        sessions.open("a", user: WebLogin(user: "alice"), at: 0)
        #expect(sessions.user("a", at: LoginSessions.idleLimit)?.user == "alice")
        #expect(sessions.user("a", at: 2 * LoginSessions.idleLimit)?.user == "alice")
        #expect(sessions.user("a", at: 3 * LoginSessions.idleLimit + 1) == nil)
        #expect(sessions.user("a", at: 0) == nil)
        sessions.open("b", user: WebLogin(user: "bob"), at: 0)
        for time in stride(from: 0, through: LoginSessions.limit, by: 1800) {
            #expect(sessions.user("b", at: time)?.user == "bob")
        }
        #expect(sessions.user("b", at: LoginSessions.limit + 1) == nil)
        sessions.open("c", user: WebLogin(user: "carol"), at: 0)
        sessions.close("c")
        #expect(sessions.user("c", at: 0) == nil)
    }

    @Test func oldestSessionsAreEvictedWhenThereAreTooMany() {
        var sessions = LoginSessions()
        for number in 0..<3000 { sessions.open("\(number)", user: WebLogin(user: "alice"), at: Int64(number) / 100) }
        #expect(sessions.user("2999", at: 30)?.user == "alice")
        #expect(sessions.user("0", at: 30) == nil)
    }

    @Test func repeatedFailedLoginsDoubleTheDelayUpToOneMinute() {
        var throttle = LoginThrottle()
        var waits: [Int64] = []
        for _ in 0..<12 {
            throttle.fail(user: "a", from: "x", at: 100)
            waits.append(throttle.wait(user: "a", from: "x", at: 100))
        }
        #expect(waits == [0, 0, 0, 2, 4, 8, 16, 32, 60, 60, 60, 60])
        #expect(throttle.wait(user: "b", from: "x", at: 130) == 30)
        #expect(throttle.wait(user: "a", from: "x", at: 160) == 0)
        throttle.succeed(user: "b", from: "x")
        #expect(throttle.wait(user: "a", from: "x", at: 100) == 60, "a login as another user resets nothing")
        // After a quarter of an hour a typing error is one again.
        throttle.fail(user: "a", from: "x", at: 2000)
        #expect(throttle.wait(user: "a", from: "x", at: 2000) == 0)
    }

    @Test func failedLoginsFromOneAddressDoNotLockOutOtherAddresses() {
        var throttle = LoginThrottle()
        for _ in 0..<12 { throttle.fail(user: "root", from: "x", at: 100) }
        #expect(throttle.wait(user: "root", from: "y", at: 100) == 0)
        throttle.fail(user: "root", from: "y", at: 100)
        #expect(throttle.wait(user: "root", from: "y", at: 100) == 60, "further addresses get no free guesses")
        throttle.fail(user: "root", from: "x", at: 159)
        #expect(throttle.wait(user: "root", from: "y", at: 160) == 0)
    }

    @Test func serverAtItsConnectionLimitEvictsOnlyUnauthenticatedConnections() {
        var slots = ConnectionSlots(limit: 5, limitPerAddress: 3)
        let entries = zip(Int32(1)..., ["b", "a", "a", "a", "a", "b", "c"]).map { slots.enter($0, from: $1) }
        #expect(entries == [.admitted, .admitted, .admitted, .admitted, .replacing(2), .admitted, .replacing(3)])
        for id in Int32(1)...7 { slots.authenticate(id) }
        #expect(slots.enter(8, from: "d") == .refused)
        slots.leave(1)
        #expect(slots.enter(8, from: "d") == .admitted)
    }
}

@Suite struct WebRouterTests {
    /// Knows alice and her password.
    final class Desk: WebBackend {
        let isLocked = Mutex(false)

        func logIn(_ user: String, password: String, from origin: String) throws(LoginRefusal) -> WebLogin {
            guard user == "alice", password == "sesame" else { throw LoginRefusal("no") }
            return WebLogin(user: user)
        }
        func admits(_ login: WebLogin) -> Bool { !isLocked.withLock { $0 } }
        func answer(_ request: WebRequest, for user: String) -> WebResponse {
            WebResponse(.string(user + request.path))
        }
        func metrics(for request: WebRequest) -> WebResponse { .failure(401, "no") }
    }

    private let desk = Desk()
    private let site: WebRouter
    private static let json = "Content-Type: application/json"

    init() { site = WebRouter(desk) }

    private func ask(_ line: String, _ fields: [String] = [json], _ body: String = "") throws -> WebResponse {
        let words = line.split(separator: " ").map(String.init)
        let header = (["Host: n1:7630"] + fields).map { field in
            (name: String(field.prefix { $0 != ":" }), value: String(field.drop { $0 != ":" }.dropFirst(2)))
        }
        var request = WebRequest(method: words[0], target: words[1], fields: header, origin: "192.0.2.1")
        request.body = Array(body.utf8)
        return site.answer(request)
    }

    private func logIn(_ user: String, _ password: String, _ fields: [String] = [json]) throws -> WebResponse {
        try ask("POST /api/login", fields, "{\"user\":\"\(user)\",\"password\":\"\(password)\"}")
    }

    @Test func apiRequiresValidSessionCookie() throws {
        #expect(try ask("GET /").status == 200)
        #expect(try ask("GET /api/who").status == 401)
        #expect(try ask("GET /api/who", ["Cookie: __Host-lockstep=guess"]).status == 401)
        #expect(try logIn("alice", "guess").status == 403)
        let answer = try logIn("alice", "sesame")
        let field = try #require(answer.fields.first { $0.name == "Set-Cookie" }?.value)
        #expect(field.hasSuffix("; Secure; HttpOnly; SameSite=Strict"))
        let cookie = "Cookie: other=1; " + field.prefix { $0 != ";" }
        #expect(try ask("GET /api/who", [cookie]).body == Array("\"alice/api/who\"".utf8))
        #expect(try ask("POST /api/logout", [cookie, Self.json]).status == 200)
        #expect(try ask("GET /api/who", [cookie]).status == 401)
    }

    @Test(arguments: [false, true]) func sessionAndEventStreamEndOnLogoutOrAccountLock(isLocked: Bool) throws {
        let field = try #require(try logIn("alice", "sesame").fields.first { $0.name == "Set-Cookie" }?.value)
        let cookie = "Cookie: " + field.prefix { $0 != ";" }
        let stream = try ask("GET /api/live", [cookie])
        #expect(stream.isAuthenticated && stream.isStreamAllowed())
        if isLocked {
            desk.isLocked.withLock { $0 = true }
        } else {
            _ = try ask("POST /api/logout", [cookie, Self.json])
        }
        #expect(!stream.isStreamAllowed())
        desk.isLocked.withLock { $0 = false }
        #expect(try ask("GET /api/who", [cookie]).status == 401)
    }

    @Test func crossOriginAndNonJSONPostsAreRejected() throws {
        #expect(try logIn("alice", "sesame", ["Content-Type: text/plain"]).status == 403)
        #expect(try logIn("alice", "sesame", [Self.json, "Origin: https://elsewhere:7630"]).status == 403)
        #expect(try logIn("alice", "sesame", [Self.json, "Origin: https://n1:7630"]).status == 200)
        #expect(try ask("DELETE /api/who").status == 405)
    }

    @Test func loginRejectsMalformedUserNames() throws {
        for name in ["r\u{f6}ot", "", "a b", "a\\u0000", String(repeating: "a", count: 300)] {
            #expect(try logIn(name, "sesame").status == 422)
        }
    }

    @Test func repeatedFailedLoginsAreRateLimited() throws {
        let answers = try (0..<6).map { _ in try logIn("alice", "guess").status }
        #expect(answers == [403, 403, 403, 403, 429, 429])
        #expect(try logIn("alice", "sesame").status == 429)
    }
}
