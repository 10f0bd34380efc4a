import Testing
import XCTest

/// The entry point of the unit tests. SwiftPM finds this file by its name.
///
/// Without it, SwiftPM would search an index of the sources for XCTest cases, of which there are none. That index takes
/// time to make, and the compiler's cache does not keep it.
@main enum UnitTests {
    static func main() async {
        if CommandLine.arguments.contains("swift-testing") { await Testing.__swiftPMEntryPoint() as Never }
        XCTMain([]) as Never
    }
}
