internal import Basics

/// Checks dates used in rules.
enum DateCheck {
    /// Returns Pacemaker's error message for an invalid date, or `nil` if the date is valid.
    static func refusal(of text: String) -> String? {
        do {
            _ = try CivilTime(reading: text, clock: CivilClock(now: WallTime(seconds: 0)))
            return nil
        } catch {
            return error.message
        }
    }
}
