import Testing

@testable import LibknetTransport

@Suite struct KronosnetLogTests {
    @Test func logParserRecognizesARefusedConnectionOnlyIfThePeerItselfSentTheICMPError() {
        #expect(
            KronosnetLog.refusedHost(in: "Received ICMP error from 10.9.0.2: Connection refused 10.9.0.2") == "10.9.0.2"
        )
        #expect(
            KronosnetLog.refusedHost(in: "Received ICMP error from 10.9.0.1: Connection refused 10.9.0.2") == nil,
            "a router says so")
        #expect(KronosnetLog.refusedHost(in: "Received ICMP error from 10.9.0.1: No route to host 10.9.0.2") == nil)
        #expect(KronosnetLog.refusedHost(in: "Sending ICMP to 10.9.0.2") == nil)
    }
}
