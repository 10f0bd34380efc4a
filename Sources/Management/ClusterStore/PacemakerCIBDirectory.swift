internal import Accounts
internal import Glibc
package import SystemAccess

/// The directory /var/lib/pacemaker/cib, in which pcs and Ansible read, edit and delete the stored CIB.
///
/// The CIB stays in Lockstep's own directory, so that removing Pacemaker's packages cannot delete it, and each stack has
/// its own copy during a migration. This directory has a link to each file. One link to the whole directory would not do,
/// because `pcs cluster destroy` does not follow it, and pcsd would then still find a cluster.
///
/// Nothing happens on a host without the directory, and Pacemaker's own CIB is never touched. All methods block.
package struct PacemakerCIBDirectory: Sendable {
    private static let (current, digest) = ("cib.xml", "cib.xml.sig")

    private let path: String
    private let store: String
    package let marker: DestroyMarker

    /// - Parameter store: The directory of the `CIBFileStore`.
    package init(path: String, store: String) {
        self.path = path
        self.store = store
        marker = DestroyMarker(in: String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]))
    }

    /// The path of a cib.xml that a tool has created here for the next start, if there is one.
    package var preparedFile: String? {
        linkTarget(path) != store && isOwnFile(Self.current) && !belongsToPacemaker ? "\(path)/\(Self.current)" : nil
    }

    /// Takes over what tools have changed while the daemon was stopped. Call it before the CIB is loaded.
    ///
    /// - Returns: A message for the administrator, if a file was used or ignored.
    package func adoptChanges() throws(SystemCallFailure) -> String? {
        try replaceDirectoryLink()
        let (stored, storedDigest) = ("\(store)/\(Self.current)", "\(store)/\(Self.digest)")
        guard let file = preparedFile else {
            // Deleting the digest is how tools say that they have edited the CIB on purpose.
            if links.contains(Self.current), !links.contains(Self.digest) { unlink(storedDigest) }
            return nil
        }
        // Without links, the tool saw no CIB and began with an empty one, which must not replace the cluster's.
        guard !links.isEmpty || !Directory.names(in: store).contains(where: Self.isShown) else {
            return "\(file) is ignored, because this node already has a CIB in \(store). Delete the file, or use it "
                + "by running: cibadmin --replace --scope configuration --xml-file \(file)"
        }
        let content = try File(file, flags: O_RDONLY | O_NOFOLLOW).readAll(limit: 512 << 20)
        unlink(storedDigest)
        try File.replace(stored, with: content, permissions: .exactly(0o600))
        unlink(file)
        try Directory.sync(containing: file)
        return "using the CIB that was written to \(file) while this node was stopped"
    }

    /// Makes the links match the stored files, and creates the marker.
    package func update() throws(SystemCallFailure) {
        guard Directory.exists(path), linkTarget(path) != store else { return }
        try marker.create()
        guard !belongsToPacemaker, !isOwnFile(Self.current) else { return }
        let (wanted, present) = (Set(Directory.names(in: store).filter(Self.isShown)), links)
        for name in present.subtracting(wanted) { unlink("\(path)/\(name)") }
        // In this order, the digest is never missing beside its file.
        for name in wanted.subtracting(present).sorted(by: >) where symlink("\(store)/\(name)", "\(path)/\(name)") != 0
        {
            throw .latest("cannot create the link \(path)/\(name)")
        }
    }

    /// Removes the links and the marker, for a host that leaves its cluster.
    package func withdraw() throws(SystemCallFailure) {
        try replaceDirectoryLink()
        for name in links { unlink("\(path)/\(name)") }
        marker.remove()
    }

    /// In 1.0.0, the directory was itself a link to the store, which therefore also held the shadow CIBs.
    private func replaceDirectoryLink() throws(SystemCallFailure) {
        guard linkTarget(path) == store else { return }
        unlink(path)
        try Directory.create(path, mode: 0o750)
        if let owner = Account(name: "hacluster") { chown(path, owner.number, owner.primaryGroup) }
        for name in Directory.names(in: store) where name.hasPrefix("shadow.") || name.hasPrefix(".origin.") {
            try File.write(File.read("\(store)/\(name)"), to: "\(path)/\(name)", mode: 0o640)
            unlink("\(store)/\(name)")
        }
    }

    private static func isShown(_ name: String) -> Bool { name == current || name == digest || isBackup(name) }
    private static func isBackup(_ name: String) -> Bool { name.hasPrefix("cib-") && name.hasSuffix(".raw") }

    /// The names of the links to the store.
    private var links: Set<String> {
        Set(Directory.names(in: path).filter { linkTarget("\(path)/\($0)") == "\(store)/\($0)" })
    }

    private func isOwnFile(_ name: String) -> Bool {
        linkTarget("\(path)/\(name)") == nil && File.isRegular("\(path)/\(name)")
    }

    /// Pacemaker writes digests and backups. A tool that prepares a CIB writes neither.
    private var belongsToPacemaker: Bool {
        Directory.names(in: path).contains { ($0 == Self.digest || Self.isBackup($0)) && isOwnFile($0) }
    }
}
