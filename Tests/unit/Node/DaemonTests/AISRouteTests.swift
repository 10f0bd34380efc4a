import AISClient
import AISServices
import APIMessages
import Testing

@testable import Daemon

func route(_ method: String, _ path: String, body: String = "") throws(RouteFailure) -> AISRoute {
    try AISRoute(method: method, target: "/v1/ais" + path, body: Array(body.utf8))
}

@Suite struct AISRouteTests {
    @Test func lockAndCheckpointURLsAreDecodedIntoRequests() throws {
        func section(_ action: SectionRequest.Action) -> AISRoute {
            .checkpoint(SectionRequest(action, AISName("a/b")))
        }
        for listing in Listing.allCases { #expect(try route("GET", "/" + listing.rawValue) == .list(listing)) }
        #expect(try route("GET", "/locks/x") == .query(AISName("x")))
        #expect(try route("GET", "/locks/x?watch=true") == .watch(AISName("x")))
        let lock = NamedLockRequest(name: AISName("x"), lockID: 1, mode: .shared, timeout: 500_000_000, label: "a b")
        #expect(try route("POST", "/locks/x?shared=true&wait=0.5&label=a+b") == .acquire(lock))
        #expect(try route("GET", "/checkpoints/a%2Fb?after=%00") == section(.list(after: [0])))
        #expect(try route("DELETE", "/checkpoints/a%2Fb") == section(.unlink))
        #expect(try route("GET", "/checkpoints/a%2Fb/default-section") == section(.get([])))
        #expect(try route("DELETE", "/checkpoints/a%2Fb/sections/%00%ff") == section(.delete([0, 255])))
        let put = try route("PUT", "/checkpoints/a%2Fb/sections/1?if-equal=", body: "2")
        #expect(put == section(.put([0x31], data: [0x32], .ifEqual([]))))
    }

    @Test(arguments: [
        ("GET", "", 404), ("GET", "/other", 404), ("GET", "/checkpoints/c/other/s", 404), ("GET", "/locks/%4", 400),
        ("GET", "/locks/", 400), ("POST", "/locks", 405), ("HEAD", "/locks/x", 405), ("PUT", "/checkpoints/c", 405),
        ("POST", "/locks/x?wait=nan", 422), ("POST", "/locks/x?wait=-1", 422), ("POST", "/locks/x?wait=1e30", 422),
        ("PUT", "/checkpoints/c/sections/s?if-equals=1", 422), ("PUT", "/checkpoints/c/sections/s?if-absent", 422),
        ("PUT", "/checkpoints/c/sections/s?if-absent=true&if-equal=1", 422),
        ("DELETE", "/checkpoints/c/sections/s?if-equal=1", 422),
    ])
    func invalidRequestIsRejectedWithTheAppropriateHTTPStatus(method: String, path: String, status: Int) {
        let failure = #expect(throws: RouteFailure.self) { try route(method, path) }
        #expect(failure?.status == status)
    }
}
