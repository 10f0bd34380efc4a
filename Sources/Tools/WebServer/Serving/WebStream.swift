internal import TLSSessions

/// The way to a page that follows what happens. Confined to one thread.
package final class WebStream {
    private let session: PatientSession
    private let isAllowed: () -> Bool
    /// Whether the client is still connected and still authorized.
    package private(set) var isOpen = true

    init(_ session: PatientSession, isAllowed: @escaping () -> Bool) {
        self.isAllowed = isAllowed
        self.session = session
        // A page that loses the connection comes again after so many milliseconds.
        write("retry: 300\n\n")
    }

    /// Sends an event.
    ///
    /// - Parameter data: without line breaks.
    package func send(_ event: String, _ data: String) { write("event: \(event)\ndata: \(data)\n\n") }

    /// Finds out whether somebody still listens.
    package func touch() { write(":\n\n") }

    private func write(_ text: String) {
        isOpen = isOpen && isAllowed()
        guard isOpen else { return }
        do { try session.send(Array(text.utf8), within: .seconds(10)) } catch { isOpen = false }
    }
}
