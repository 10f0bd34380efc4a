internal import Basics
internal import CIB
internal import Glibc
internal import Linux
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Runs the scheduler on every CIB in a directory, in reverse name order, and reports the CPU time for each.
func profile(_ directory: String, _ options: SimulateOptions, _ output: inout ToolOutput) {
    guard Directory.exists(directory) else { return }
    output.begin("Timings", XMLElement("timings"))
    defer { output.end() }
    let paths = Directory.regularFiles(in: directory).filter { $0.hasSuffix(".xml") && !$0.hasPrefix(directory + "/.") }
    for path in paths.reversed() {
        do throws(InputFailure) {
            let document = CIBDocument.upgradedRoot(of: try readInput(.file(path)))
            let start = clock()
            for _ in 0..<max(0, options.repetitions) { schedule(document, options, &output) }
            let seconds = Double(clock() - start) / Double(CLOCKS_PER_SEC)
            output.item(
                "Testing \(path) ... \(decimal(seconds, places: 2)) secs",
                XMLElement("timing", ["file": path, "duration": decimal(seconds, places: 6)]))
        } catch {
            complain(error.message)
        }
    }
}

private func schedule(_ document: XMLElement, _ options: SimulateOptions, _ output: inout ToolOutput) {
    let clock = EffectiveClock(document, options, Int64(time(nil)), saysOriginal: false, &output)
    var choices = SchedulerOptions(collectsScores: options.showsScores)
    choices.collectsUtilization = options.showsUtilization
    let result = schedule(SchedulerInput(cib: document, at: CivilClock(local: clock.now), options: choices))
    for entry in result.scores { output.item(entry.text, entry.element) }
}

/// Formats a number of seconds with the given number of decimal places.
private func decimal(_ seconds: Double, places: Int) -> String {
    let scale = places == 2 ? 100.0 : 1_000_000.0
    let scaled = Int64((seconds * scale).rounded())
    let fraction = String(scaled % Int64(scale))
    return "\(scaled / Int64(scale))." + fraction.leftPadded(to: places, with: "0")
}
