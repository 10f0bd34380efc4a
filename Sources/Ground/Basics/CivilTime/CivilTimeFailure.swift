/// An error in the text of a date, time, duration or period.
package struct CivilTimeFailure: Error, Sendable, Equatable, CustomStringConvertible {
    /// The kind of value that was being parsed.
    package enum Subject: Sendable, Equatable { case date, time, duration, period }

    package var subject: Subject
    /// The complete message, as Pacemaker logs it.
    package var message: String

    init(_ subject: Subject, _ message: String) {
        self.subject = subject
        self.message = message
    }

    package var description: String { message }
}
