internal import Basics
internal import JSONText
package import ResourceManager

extension ClusterEvent {
    /// The event as a line of the event stream, with its newline.
    package var line: [UInt8] {
        let head = [
            JSON.Member("time", .number(Double(time.seconds) + Double(time.nanoseconds / 1_000_000) / 1000)),
            JSON.Member("event", .string(name)),
        ]
        return Array((JSON.object(head + members).text + "\n").utf8)
    }
}
