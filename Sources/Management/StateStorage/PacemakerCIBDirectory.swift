internal import CIB
internal import Glibc
package import Linux
internal import XMLTree

/// The directory /var/lib/pacemaker/cib, in which pcs and Ansible read, edit and delete the stored CIB.
///
/// The CIB stays in Lockstep's own directory, so that removing Pacemaker's packages cannot delete it, and each stack has
/// its own copy during a migration. This directory has links to the digest and the backups, and a copy of cib.xml, because
/// `pcs config backup` would archive a link. One link to the whole directory would not do either: `pcs cluster destroy`
/// does not follow it, and pcsd would then still find a cluster.
///
/// Nothing happens on a host without the directory, and Pacemaker's own CIB is never touched. All methods block.
package struct PacemakerCIBDirectory: Sendable {
    private static let (current, digest) = ("cib.xml", "cib.xml.sig")

    private let path: String
    private let store: String
    private let owner = Account(name: "hacluster")
    package let marker: DestroyMarker

    /// - Parameter store: The directory of the `CIBFileStore`.
    package init(path: String, store: String) {
        self.path = path
        self.store = store
        marker = DestroyMarker(in: String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]))
    }

    private var file: String { "\(path)/\(Self.current)" }
    private var stored: String { "\(store)/\(Self.current)" }

    /// The path of cib.xml if a tool has created or edited it for the next start. Tools say so by deleting its digest.
    package var preparedFile: String? {
        guard linkTarget(path) != store, !belongsToPacemaker else { return nil }
        return isOwnFile(Self.current) && !links.contains(Self.digest) ? file : nil
    }

    /// Takes over what tools have changed while the daemon was stopped. Call it before the CIB is loaded.
    ///
    /// - Returns: A message for the administrator, if a file was used or ignored.
    package func adoptChanges() throws(SystemCallFailure) -> String? {
        try replaceDirectoryLink()
        guard preparedFile != nil else {
            guard links.contains(Self.digest), let copy = try? File.read(file), let original = try? File.read(stored),
                copy != original
            else { return nil }
            return "\(file) differs from \(stored), and is replaced. After an edit by hand, delete \(file).sig"
        }
        // Without links, the tool saw no CIB and began with an empty one, which must not replace the cluster's.
        guard !links.isEmpty || !Directory.names(in: store).contains(where: { $0 == Self.current || Self.isBackup($0) })
        else {
            return "\(file) is ignored, because this node already has a CIB in \(store). Delete the file, or use it "
                + "by running: cibadmin --replace --scope configuration --xml-file \(file)"
        }
        let content = try File(file, flags: O_RDONLY | O_NOFOLLOW).readAll(limit: 512 << 20)
        guard let root = try? XMLElement(parsing: content), (try? CIBDocument(root)) != nil else {
            try File.rename(file, to: file + ".damaged")
            return "\(file) is not a CIB, and was renamed to cib.xml.damaged"
        }
        unlink(stored + ".sig")
        try File.replace(stored, with: content, permissions: .exactly(0o600))
        try replaceStoredFile(stored + ".sig", with: storageDigest(of: root))
        unlink(file)
        try Directory.sync(containing: file)
        return "using the CIB that was written to \(file)"
    }

    /// Makes the copy and the links match the stored files, and creates the marker.
    package func update() throws(SystemCallFailure) {
        guard Directory.exists(path), linkTarget(path) != store else { return }
        try marker.create()
        let present = links
        guard !belongsToPacemaker, !(present.isEmpty && isOwnFile(Self.current)) else { return }
        guard let content = try readStoredFile(stored) else { return removeFiles() }
        // The lineage ensures that a link remains when a tool deletes the digest.
        let wanted = Set(Directory.names(in: store).filter(Self.isBackup) + [Self.digest, "cib.lineage"])
        // The digest comes first, because a copy without it would count as an edit.
        for name in wanted.subtracting(present).sorted(by: >) {
            guard symlink("\(store)/\(name)", "\(path)/\(name)") == 0 else {
                throw .latest("cannot create the link \(path)/\(name)")
            }
        }
        for name in present.subtracting(wanted) { unlink("\(path)/\(name)") }
        do { try File.replace(file, with: content, permissions: .exactly(0o600)) } catch {
            // An edit of the outdated copy would undo the later changes.
            removeFiles()
            throw error
        }
        if let owner { lchown(file, owner.number, owner.primaryGroup) }
    }

    /// Removes the copy, the links and the marker, for a host that leaves its cluster.
    package func withdraw() throws(SystemCallFailure) {
        try replaceDirectoryLink()
        removeFiles()
        marker.remove()
    }

    private func removeFiles() {
        let present = links
        if present.contains(Self.digest), !belongsToPacemaker { unlink(file) }
        for name in present { unlink("\(path)/\(name)") }
    }

    /// In 1.0.0, the directory was itself a link to the store, which therefore also held the shadow CIBs.
    private func replaceDirectoryLink() throws(SystemCallFailure) {
        guard linkTarget(path) == store else { return }
        unlink(path)
        try Directory.create(path, mode: 0o750)
        if let owner { chown(path, owner.number, owner.primaryGroup) }
        for name in Directory.names(in: store) where name.hasPrefix("shadow.") || name.hasPrefix(".origin.") {
            try File.write(File.read("\(store)/\(name)"), to: "\(path)/\(name)", mode: 0o640)
            unlink("\(store)/\(name)")
        }
    }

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
