package import JSONText

/// Something that a node has found out about one of its resources or alerts, and shares with all members.
package struct NodeFinding: Sendable, Equatable {
    /// The raw values are part of the protocol and the local API. A later release may report others.
    package struct Kind: Sendable, Hashable, RawRepresentable {
        package let rawValue: String

        package init(rawValue: String) { self.rawValue = rawValue }

        /// The unit does not exist, is masked or is invalid. For this kind and the next two, the detail is the unit.
        package static let unitMissing = Kind(rawValue: "unit_missing")
        package static let unitEnabled = Kind(rawValue: "unit_enabled")
        /// The unit comes from a generator, which also has it started at boot.
        package static let unitGeneratedForBoot = Kind(rawValue: "unit_generated_for_boot")
        /// The node could not start the resource. The detail can follow the word "because".
        package static let notReady = Kind(rawValue: "not_ready")
        /// The node cannot run `validate-all` as `readiness-check=true` asks. The detail can follow the word "because".
        package static let notValidated = Kind(rawValue: "not_validated")
        /// One of the resource's `required-files`. The detail is its path, a tab, and a summary that is equal for equal
        /// files.
        package static let file = Kind(rawValue: "file")
        /// The interface of an address resource has no carrier. The detail is the interface.
        package static let linkDown = Kind(rawValue: "link_down")
        /// The detail is what the application printed last before its latest failure on the node.
        package static let output = Kind(rawValue: "output")
        /// The result of the resource's health check is being ignored. The detail can follow the word "because".
        package static let healthCheckIgnored = Kind(rawValue: "health_check_ignored")
        /// Like `healthCheckIgnored`, but the check has never passed, so the resource's next start would fail.
        package static let healthCheckNeverPassed = Kind(rawValue: "health_check_never_passed")
        /// The resource's monitor has failed, but the node waits for someone else. The detail can follow "because".
        package static let recoveryDelayed = Kind(rawValue: "recovery_delayed")
        /// The resource has been stopped, but not all of its processes. The detail names them.
        package static let leftRunning = Kind(rawValue: "left_running")
        /// The cluster cannot keep an application or an address safe as it is set up. The detail includes the remedy.
        package static let obstacle = Kind(rawValue: "obstacle")
        /// The detail is a digest of an application's definition, unit, program and named files on the node.
        package static let fingerprint = Kind(rawValue: "fingerprint")
        /// The detail is a path in an application's storage that is named after a host.
        package static let hostNamedData = Kind(rawValue: "host_named_data")
        /// The application is running, or the address is assigned. Only the task `inspect` reports this and the next three.
        package static let running = Kind(rawValue: "running")
        package static let unhealthy = Kind(rawValue: "unhealthy")
        /// The address is the node's own.
        package static let ownAddress = Kind(rawValue: "own_address")
        /// Another host answers at the address, or another node does.
        package static let addressAnswers = Kind(rawValue: "address_answers")
        /// The subject is an alert, and the detail says how it failed.
        package static let alertFailed = Kind(rawValue: "alert_failed")
        /// The subject is a notification whose server has refused a message for good. The detail names the message and the reason.
        package static let messageRefused = Kind(rawValue: "message_refused")
        /// The certificate of the node's web UI needs attention. The subject is empty, and the detail includes the remedy.
        package static let webCertificate = Kind(rawValue: "web_certificate")
    }

    /// The ID of a primitive or an alert.
    package var subject: String
    package var kind: Kind
    package var detail: String

    package init(subject: String, kind: Kind, detail: String) {
        self.subject = subject
        self.kind = kind
        self.detail = detail
    }
}

extension NodeFinding {
    package var json: JSON {
        .object(["subject": .string(subject), "kind": .string(kind.rawValue), "detail": .string(detail)])
    }

    package init?(_ json: JSON) {
        guard let subject = json["subject"]?.string, let kind = json["kind"]?.string,
            let detail = json["detail"]?.string
        else { return nil }
        self.init(subject: subject, kind: Kind(rawValue: kind), detail: detail)
    }

    /// Parses a JSON array of findings. Returns `nil` if the text is anything else.
    package static func list(parsing text: String) -> [NodeFinding]? {
        (try? JSON(parsing: text.utf8))?.array?.compactMap(NodeFinding.init)
    }
}

extension NodeStatus {
    /// Returns the findings of one kind, sorted by node.
    package func findings(_ kind: NodeFinding.Kind) -> [(node: String, subject: String, detail: String)] {
        findings.sorted { $0.key < $1.key }.flatMap { node, all in
            all.filter { $0.kind == kind }.map { (node, $0.subject, $0.detail) }
        }
    }
}
