package import APIMessages
package import CommandLineSupport
internal import ToolReports

extension Session {
    /// Asks this node again and again until it is as wanted; `nil` when that takes longer. One that does not answer may still begin to.
    package func activity(within seconds: Int, where isWanted: (NodeStatus) -> Bool) -> NodeStatus? {
        for _ in 0..<seconds * 5 {
            if let activity = try? connection().activity(), isWanted(activity) { return activity }
            facilities.pause(.milliseconds(200))
        }
        return nil
    }

    /// Waits until the cluster has settled, when `--wait` was given: idle, nothing in flight, and so twice in a row.
    ///
    /// On a terminal shows what is going on.
    ///
    /// - Throws: `.timeout`, naming what was still going on.
    package func settle() throws(CommandFailure) {
        guard options.waits, try connection().isLive else { return }
        var quiet = 0
        let interval = Duration.milliseconds(100)
        // The first look may come before the change reached the scheduler.
        facilities.pause(interval)
        for _ in 0..<(options.waitLimit * 10) {
            guard let activity = try connection().activity() else { return }
            quiet = activity.isSettled ? quiet + 1 : 0
            if quiet == 2 {
                console.progress("")
                return
            }
            console.progress(activity.progressText)
            facilities.pause(interval)
            if facilities.interruptions.isWaiting() {
                console.progress("")
                throw CommandFailure(.failure, "interrupted")
            }
        }
        let activity = try connection().activity()
        console.progress("")
        throw CommandFailure(
            .timeout,
            "the cluster did not settle within \(options.waitLimit) s: " + (activity?.progressText ?? ""),
            advice: "The change itself was applied. To check progress, run: \(programName) status")
    }
}
