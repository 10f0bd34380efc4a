internal import Glibc
internal import Linux
internal import ToolSupport

extension ToolHost {
    /// Returns this host's terminal, files and clock.
    ///
    /// - Parameter clusterCIB: fetches the cluster's CIB.
    package static func local(
        clusterCIB: @escaping () -> Result<[UInt8], ToolCIBFailure>
    ) -> ToolHost {
        ToolHost(
            program: processArguments().first ?? "", console: .plain(),
            save: { text, path in (try? File.write(Array(text.utf8), to: path)) != nil },
            read: { try? File.input($0).readAll() }, clusterCIB: clusterCIB,
            clock: {
                var now = time(nil)
                var local = tm()
                localtime_r(&now, &local)
                // Round to whole minutes, as UTC offsets are written.
                return (Int64(now), Int64(local.tm_gmtoff) / 60 * 60)
            }, apiVersion: { .installed })
    }
}
