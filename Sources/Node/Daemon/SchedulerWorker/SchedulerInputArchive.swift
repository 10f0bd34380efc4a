internal import BZip2
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import Synchronization
internal import XMLTree

/// Saves the most recent scheduler inputs as compressed files, so that past transitions can be explained. Its methods
/// block on the disk, so `InputArchiver` runs them on a separate thread.
struct SchedulerInputArchive {
    private struct Entry {
        var number: UInt64
        var path: String
        var size: Int
    }

    private let directory: String
    private let sizeLimit: Int
    /// The saved scheduler inputs of each series (`pe-input`, `pe-warn` and `pe-error`), in ascending order.
    private var kept: [SchedulerInputSeries: [Entry]] = [:]

    /// Opens the archive in `directory`, and finds the scheduler inputs that are already saved there.
    ///
    /// - Parameter sizeLimit: the maximum disk space for each series, such as `pe-input`, in bytes. The newest input is
    ///   kept even if it alone exceeds this.
    init(directory: String, sizeLimit: Int = 100 << 20) {
        self.directory = directory
        self.sizeLimit = sizeLimit
        for name in Directory.names(in: directory) {
            guard let (series, number) = SchedulerInputName.parse(name), number < .max else { continue }
            var status = stat()
            let path = "\(directory)/\(name)"
            let size = stat(path, &status) == 0 ? Int(status.st_size) : 0
            kept[series, default: []].append(Entry(number: number, path: path, size: size))
        }
        for series in kept.keys { kept[series]?.sort { $0.number < $1.number } }
    }

    /// The highest saved input number, or `nil` if there is none.
    var lastNumber: UInt64? { kept.values.compactMap(\.last?.number).max() }

    /// Saves a scheduler input, and deletes the oldest inputs of its series that exceed the limits.
    ///
    /// - Parameter limit: how many inputs of the series to keep, including this one. A negative value keeps all,
    ///   regardless of size.
    mutating func keep(
        _ document: XMLElement, number: UInt64, series: SchedulerInputSeries, limit: Int, at now: WallTime
    ) {
        var entries = kept[series] ?? []
        let path = SchedulerInputName.path(in: directory, series: series, number: number)
        if limit != 0, let size = write(document, to: path, at: now) {
            entries.append(Entry(number: number, path: path, size: size))
        }
        var total = entries.reduce(0) { $0 + $1.size }
        while limit >= 0, entries.count > limit || (total > sizeLimit && entries.count > 1) {
            let oldest = entries.removeFirst()
            unlink(oldest.path)
            total -= oldest.size
        }
        kept[series] = entries
    }

    /// Writes one input. Returns the file size, or `nil` on failure.
    private func write(_ document: XMLElement, to path: String, at now: WallTime) -> Int? {
        var document = document
        document["execution-date"] = String(now.seconds)
        var text: [UInt8] = []
        document.write(to: &text, indentation: nil)
        // The worst-case output size, according to the bzip2 manual.
        guard let bytes = compressBZip2(text, limit: text.count + text.count / 100 + 600) else { return nil }
        return (try? File.replace(path, with: bytes, isDurable: false)).map { bytes.count }
    }
}

/// A `SchedulerInputArchive` on its own thread, so that the next scheduler run never waits for the disk.
///
/// New inputs are dropped while `backlogLimit` inputs are waiting to be written.
final class InputArchiver: Sendable {
    private static let backlogLimit = 16

    private let directory: String
    private let queue: WorkQueue
    /// The archive, which only the queue's thread uses. It is `nil` until that thread has read the directory.
    private let archive = Mutex<SchedulerInputArchive?>(nil)

    init(directory: String) throws(SystemCallFailure) {
        self.directory = directory
        queue = try WorkQueue(name: "input archive", limit: Self.backlogLimit)
    }

    /// Saves a scheduler input in the background. The parameters are those of `SchedulerInputArchive.keep`.
    func keep(_ document: XMLElement, number: UInt64, series: SchedulerInputSeries, limit: Int, at now: WallTime) {
        queue.submit { [self] in
            archive.withLock { archive in
                if archive == nil { archive = SchedulerInputArchive(directory: directory) }
                archive?.keep(document, number: number, series: series, limit: limit, at: now)
            }
        }
    }
}
