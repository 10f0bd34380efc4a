internal import CIBReading
internal import JSONText
internal import SystemAccess

/// Returns the lines that podman prints, or `nil` if it fails. They include its warnings.
private func podman(_ arguments: String...) -> [String]? {
    systemCommand("podman", arguments).flatMap { $0.status == 0 ? $0.lines : nil }
}

/// A container of root's podman.
struct ContainerInspection {
    let name: String
    private let json: JSON

    /// Returns `nil` if there is no such container, or after a `failure`.
    init?(_ name: String) {
        guard let lines = podman("container", "inspect", "--", name)?.drop(while: { $0 != "[" }),
            let end = lines.firstIndex(of: "]"),
            let json = (try? JSON(parsing: lines[...end].joined().utf8))?.array?.first
        else { return nil }
        (self.name, self.json) = (name, json)
    }

    /// Returns why a container could not be inspected, or `nil` if it or podman does not exist.
    static func failure(toInspect name: String) -> String? {
        let answer = systemCommand("podman", ["container", "exists", "--", name])
        // Podman also exits with status 1 if it cannot read its configuration.
        guard findProgram("podman") != nil, answer?.status != 1 || podman("ps", "--quiet") == nil else { return nil }
        return "podman cannot tell about the container \(name)\(answer?.lines.last.map { " (\($0))" } ?? ""). "
            + "To see why, run there: podman container inspect \(name)"
    }

    var isRunning: Bool { json["State"]?["Running"] == .bool(true) }

    /// Why the cluster must not stop and start it, with the remedy.
    var obstacle: String? {
        if json["HostConfig"]?["AutoRemove"] == .bool(true) {
            return "podman deletes the container \(name) and its anonymous volumes when it stops. Save its data, and "
                + "create it again without --rm"
        }
        guard ![nil, "", "no"].contains(json["HostConfig"]?["RestartPolicy"]?["Name"]?.string) else { return nil }
        return
            "podman restarts the container \(name) by itself, so it could run on two nodes. Create it again without --restart"
    }

    private var mounts: [ContainerMount] {
        (json["Mounts"]?.array ?? []).map {
            ContainerMount(
                source: ($0["Name"] ?? $0["Source"])?.string, target: $0["Destination"]?.string ?? "",
                keepsData: $0["RW"] == .bool(true))
        }
    }

    func addData(to search: inout DataSearch) {
        for mount in mounts { mount.add(to: &search) }
        for path in ownFiles { search.add(DataSearch.Place(name: "\(path) inside the container", path: "/")) }
    }

    /// The files that the container has created outside its volumes.
    var ownFiles: [String] {
        let lines = podman("container", "diff", "--", name) ?? []
        let added = lines.filter { $0.hasPrefix("A /") }.map { String($0.dropFirst(2)) }
        let (parents, others) = (Set(added.map(parentDirectory)), mounts.map(\.target) + ["/etc"])
        return added.sorted().filter { path in
            !parents.contains(path) && !DataSearch.isTransient(path)
                && !others.contains { isPath(path, within: $0) || isPath($0, within: path) }
        }
    }
}

/// An image from which the agent creates a container at each start. Each stop removes that with `podman rm -v`.
struct ImageInspection {
    let mounts: [ContainerMount]
    private let name: String
    private let options: [Substring]

    init(_ image: String, container name: String, options: String) {
        let format = "--format={{range $path, $_ := .Config.Volumes}}{{println $path}}{{end}}"
        let declared = (podman("image", "inspect", format, "--", image) ?? []).filter { $0.hasPrefix("/") }
        mounts = ContainerMount.all(in: options, imageVolumes: declared)
        (self.name, self.options) = (name, options.split { $0 == " " || $0 == "=" })
    }

    /// Returns what a stop would delete, and what else rules the container out, with the remedies.
    func obstacles(policy: DataPolicy) -> [String] {
        var found = mounts.compactMap { $0.obstacle(application: name) }
        if options.contains("--restart") {
            found.append("only the cluster may restart the container. Remove --restart from --run-options")
        }
        if options.contains("--volumes-from") {
            found.append("--volumes-from hides where the data is. Name each volume with -v")
        }
        let container = ContainerInspection(name)
        if container == nil, let failure = ContainerInspection.failure(toInspect: name) { return [failure] }
        let remedy = "Give it a volume in --run-options, or accept that with --data disposable"
        if policy != .disposable, let files = container?.ownFiles, !files.isEmpty {
            found.append(
                "each stop deletes the container, and with it \(dataSummary(files)). Move that out of the container. \(remedy)"
            )
        } else if [.local, .shared].contains(policy), !mounts.contains(where: \.keepsData) {
            found.append("each stop deletes the container with all that it has written. \(remedy)")
        }
        return found
    }
}

/// A volume, bind mount or tmpfs of a container.
///
/// - Source: podman-run(1).
struct ContainerMount: Equatable {
    /// A path on the host, or the name of a volume. It is `nil` for an anonymous volume.
    var source: String?
    var target: String
    /// Whether it is writable, and not in memory.
    var keepsData = true

    /// Returns what `podman run` would mount.
    static func all(in options: String, imageVolumes: [String]) -> [ContainerMount] {
        var (mounts, declared) = ([ContainerMount](), imageVolumes.map(normalizedPath))
        let words = options.split(whereSeparator: \.isWhitespace).flatMap { word -> [Substring] in
            if word.hasPrefix("-v"), word.count > 2 { return ["-v", word.dropFirst(2).drop { $0 == "=" }] }
            return word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1) : [word]
        }
        for (option, value) in zip(words, words.dropFirst()) {
            let parts = value.split(separator: ":").map(String.init)
            switch option {
            case "-v", "--volume":
                let isReadOnly = parts.count > 2 && parts[2].split(separator: ",").contains("ro")
                mounts.append(
                    parts.count > 1
                        ? Self(source: parts[0], target: parts[1], keepsData: !isReadOnly) : Self(target: String(value))
                )
            case "--tmpfs": mounts.append(Self(target: parts.first ?? "", keepsData: false))
            case "--mount": mounts.append(parse(mount: value))
            case "--image-volume" where ["tmpfs", "ignore"].contains(value): declared = []
            default: break
            }
        }
        let targets = mounts.map { normalizedPath($0.target) }
        return mounts + declared.filter { !targets.contains($0) }.map { Self(target: $0) }
    }

    private static func parse(mount: Substring) -> ContainerMount {
        let pairs = mount.split(separator: ",").map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        func value(_ names: String?...) -> String? { pairs.first { names.contains($0.first) }?.last }
        return Self(
            source: value("source", "src"), target: value("target", "destination", "dest", "dst") ?? "",
            keepsData: ["bind", "volume", nil].contains(value("type"))
                && [nil, "false"].contains(value("ro", "readonly")))
    }

    /// Returns an objection to an anonymous volume.
    func obstacle(application: String) -> String? {
        guard source == nil, keepsData else { return nil }
        let name = "\(application)-\(target.split(separator: "/").last ?? "data")"
        return "\(target) is in an anonymous volume, which each stop of the container would delete. "
            + "Name the volume in --run-options: -v \(name):\(target)"
    }

    func add(to search: inout DataSearch) {
        guard keepsData, let source, !DataSearch.isTransient(target) else { return }
        if source.hasPrefix("/") { return search.add(declared: source) }
        let answer = podman("volume", "inspect", "--format={{.Driver}} {{len .Options}} {{.Mountpoint}}", "--", source)
        let fields = answer?.last?.split(separator: " ", maxSplits: 2) ?? ["local", "0", "/"]
        // With a driver or options, it can be anywhere.
        let path = fields.starts(with: ["local", "0"]) ? fields.last.map(String.init) : nil
        search.add(DataSearch.Place(name: "the volume \(source.count == 64 ? "at \(target)" : source)", path: path))
    }
}
