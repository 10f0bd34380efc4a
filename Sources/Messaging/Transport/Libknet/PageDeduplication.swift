internal import CKronosnet
internal import CLinux
internal import Glibc

/// Reduces memory use by sharing the identical pages of a large allocation.
///
/// A libknet handle is a single 34 MB block, mostly a table of two million socket entries that are identical except for
/// the few in use. Those pages are replaced with copy-on-write mappings of one in-memory file with the same content,
/// which is invisible to libknet.
enum PageDeduplication {
    private static let pageSize = Int(getpagesize())
    /// The number of pages (1 MB in total) in the in-memory file that is mapped repeatedly over the identical pages. A
    /// smaller file would need more mappings, and a larger one more memory.
    private static let shared = max(1, (1 << 20) / pageSize)

    /// Finds the longest run of identical pages in a malloc(3) block, and replaces them with copy-on-write mappings of
    /// one shared file. Does nothing if the run is short.
    ///
    /// Call this before locking memory, and while no thread is writing to those pages. If it fails, the only
    /// consequence is that no memory is saved.
    static func share(in block: UnsafeMutableRawPointer) {
        let offset = (pageSize - Int(bitPattern: block) % pageSize) % pageSize
        let start = block + offset
        let count = (malloc_usable_size(block) - offset) / pageSize
        let run = longestRun(start, count)
        // Skip the first and last pages, which are next to other data that may be changing.
        let inside = run.dropFirst().dropLast()
        guard inside.count >= 2 * shared else { return }
        let file = lockstep_memory_file("equal-pages")
        guard file >= 0 else { return }
        defer { close(file) }
        for _ in 0..<shared where write(file, start + inside.lowerBound * pageSize, pageSize) != pageSize { return }
        for first in stride(from: inside.lowerBound, to: inside.upperBound, by: shared) {
            let length = min(shared, inside.upperBound - first) * pageSize
            _ = mmap(start + first * pageSize, length, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_FIXED, file, 0)
        }
    }

    private static func longestRun(_ start: UnsafeMutableRawPointer, _ count: Int) -> Range<Int> {
        var longest = 0..<0
        var first = 0
        for page in 1...max(1, count) {
            let isEqual =
                page < count && memcmp(start + page * pageSize, start + first * pageSize, pageSize) == 0
            if isEqual { continue }
            if page - first > longest.count { longest = first..<min(page, count) }
            first = page
        }
        return longest
    }
}
