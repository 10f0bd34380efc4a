/// Verifies that every deliberate defect is detected, and prints the time for each, which grows if it has become rare.
enum SelfTests {
    /// Returns the exit status.
    static func run(jobCount: Int) async -> Int32 {
        let (searches, models) = (DefectSearch.all, DefectiveMergeModel.all)
        let places = IndexDispenser(UInt64(searches.count + models.count))
        return await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<jobCount {
                group.addTask { @concurrent in
                    var hasMissed = false
                    while let place = places.next().map(Int.init) {
                        let start = ContinuousClock.now
                        let (defect, isDetected) =
                            place < searches.count ? check(searches[place]) : check(models[place - searches.count])
                        let seconds = (ContinuousClock.now - start).components.seconds
                        print("\(isDetected ? "detected" : "FAILED to detect") in \(seconds) s: \(defect)")
                        if !isDetected { hasMissed = true }
                    }
                    return hasMissed
                }
            }
            return await group.contains(true) ? 1 : 0
        }
    }

    private static func check(_ search: DefectSearch) -> (defect: String, isDetected: Bool) {
        let seed = search.detectingSeed()
        let details = search.checks.map(\.rawValue).joined(separator: " or ") + (seed.map { ", seed \($0)" } ?? "")
        return ("\(search.defect.rawValue) (\(details))", seed != nil)
    }

    private static func check(_ model: DefectiveMergeModel) -> (defect: String, isDetected: Bool) {
        (model.defect, model.isDetected())
    }
}
