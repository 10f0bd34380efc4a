import Glibc
import Testing

@testable import ToolSupport

/// Writing to a terminal or pipe whose reader has gone.
@Suite struct StandardStreamsTests {
    /// Otherwise a service that a restart has stopped would stay so: this test would end the process.
    @Test func commandSurvivesWritingToFullOrClosedPipe() throws {
        signal(SIGPIPE, SIG_IGN)
        var ends: [Int32] = [0, 0]
        #expect(pipe(&ends) == 0)
        defer { close(ends[1]) }
        let streams = StandardStreams(writeTimeout: 0)
        streams.hold()
        streams.write("heard", to: ends[1])
        var buffer = [UInt8](repeating: 0, count: 5)
        #expect(read(ends[0], &buffer, 5) == 5 && buffer == Array("heard".utf8))
        // A reader that hangs: the pipe is full, and writing must not wait forever.
        streams.write(String(repeating: "x", count: 4096 * 64), to: ends[1])
        streams.write("more", to: ends[1])
        close(ends[0])
        streams.hold()
        streams.write("unheard", to: ends[1])
        streams.release()
    }
}
