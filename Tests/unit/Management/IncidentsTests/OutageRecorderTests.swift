import Incidents
import Testing

@Suite struct OutageRecorderTests {
    @Test(arguments: [nil, "n2"]) func stopProvesNoOutageWhileAnotherInstanceIsOutOfReach(unfencedNode: String?) {
        var (recorder, reading) = (OutageRecorder(), ServiceReading())
        reading.unfencedNode = unfencedNode
        var last: OutageEvent?
        for (second, state) in [ServiceReading.State.started, .stopped, .started].enumerated() {
            reading.states["n1"] = state
            last = recorder.observe("web", reading, at: .init(now: Double(second), wallTime: 0))
        }
        #expect(last?.outage.certainty == (unfencedNode == nil ? .exact : .unconfirmed))
    }
}
