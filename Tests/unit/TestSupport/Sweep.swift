/// Returns all cases of a seed loop or sweep in an optimized build, and only the first in a debug build.
///
/// A file that calls this needs a link in Tests/slow/Shared, so that the optimized tests run the other cases.
package func sweep<Case>(_ cases: some Collection<Case>) -> [Case] {
    var count = cases.count
    // Only a debug build evaluates assertions.
    assert({ count = 1 }() == ())
    return Array(cases.prefix(count))
}
