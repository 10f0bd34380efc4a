internal import APIMessages
internal import Agents
internal import CIBReading
internal import Linux
internal import XMLTree

/// Tells whether data would follow its application to another node.
struct Storage {
    private static let sharedTypes: Set = [
        "nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.ceph-fuse", "fuse.glusterfs", "gfs2", "ocfs2", "lustre",
    ]
    /// Nodes cannot share these, whatever the administrator says.
    private static let systemDirectories: Set = ["/", "/usr", "/var", "/var/lib"]
    private static let privateTypes: Set = ["tmpfs", "overlay"]

    private let catalog: ApplicationCatalog
    private let mounts = Mount.all()
    /// The file systems that the cluster mounts, here or elsewhere.
    private let managed: [(id: String, directory: String)]

    init(_ node: NodeView, _ catalog: ApplicationCatalog) {
        self.catalog = catalog
        managed = catalog.primitives.compactMap { primitive in
            node.mountPoint(of: primitive).map { (primitive.id, $0) }
        }
    }

    var hasManagedMounts: Bool { !managed.isEmpty }

    func findings(about place: DataSearch.Place, of application: Application) -> [NodeFinding] {
        func finding(_ kind: NodeFinding.Kind, _ detail: String) -> [NodeFinding] {
            [NodeFinding(subject: application.id, kind: kind, detail: printable(detail))]
        }
        let isVouchedFor = application.dataPolicy == .shared
        guard let path = place.path else { return finding(isVouchedFor ? .followingData : .localData, place.name) }
        let holders = managed.filter { isPath(path, within: $0.directory) }
        if let id = holders.max(by: { $0.directory.count < $1.directory.count })?.id {
            if catalog.companions(of: application.id).contains(catalog.outermost(id)) {
                return finding(.followingData, place.name)
            }
            return finding(
                .obstacle,
                "\(place.name) is on the file system \(id), which \(application.id) does not follow. Add --needs \(id)")
        }
        let enclosing = mounts.reversed().filter { isPath(path, within: $0.directory) }
        let isShared = enclosing.max { $0.directory.count < $1.directory.count }.map {
            Self.sharedTypes.contains($0.type)
                || isVouchedFor && !Self.systemDirectories.contains($0.directory)
                    && !Self.privateTypes.contains($0.type)
        }
        return finding(isShared == true ? .followingData : .localData, place.name)
    }
}
