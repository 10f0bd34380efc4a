import Testing

/// Runs the tests that are slow in a debug build. It takes `swift test`'s options, such as `--filter`.
///
/// This is a program instead of a test target, because `swift test -c release` would compile every module again.
@main enum SlowTests {
    static func main() async { await Testing.__swiftPMEntryPoint() as Never }
}
