internal import Glibc
internal import ToolSupport

/// The name and description of a Pacemaker exit status or return code.
///
/// - Source: `crm_error --list --name`, with `--exit` and `--rc`, of Pacemaker 2.1.5; errno(3).
struct ErrorMeaning {
    enum Kind {
        case exitStatus
        case returnCode
        /// A legacy return code: an errno value, or a Pacemaker error numbered from 201.
        case legacy
    }

    /// The symbolic name.
    var name: String
    var description: String

    init(_ number: Int, _ kind: Kind) {
        switch kind {
        case .exitStatus: self.init(exitStatus: number)
        case .returnCode:
            if number < 0 {
                let own = Self.own.first { $0.returnCode == number }
                self.init(name: own.map { "pcmk_rc_" + $0.name } ?? "Unknown", description: own?.description ?? "Error")
            } else {
                self.init(systemError: number)
            }
        case .legacy where number <= Int(Int32.min): self.init(name: "Unknown", description: "Error")
        case .legacy:
            let number = Int(clamping: number.magnitude)
            if let own = Self.own.first(where: { $0.legacy == number }) {
                // This code was added later and is missing from Pacemaker's table of names.
                let isNamed = own.name != "schema_unchanged"
                let name = own.name == "error" ? "generic" : own.name
                self.init(name: isNamed ? "pcmk_err_" + name : "Unknown", description: own.description)
            } else {
                self.init(systemError: number)
            }
        }
    }

    private init(name: String, description: String) {
        self.name = name
        self.description = description
    }

    private init(exitStatus number: Int) {
        if let code = Int32(exactly: number).flatMap(ExitCode.init) {
            self.init(name: code.symbol, description: code.message)
        } else {
            // Shells add 128 to the number of a signal.
            let isSignal = (129..<255).contains(number)
            self.init(
                name: "CRM_EX_UNKNOWN",
                description: isSignal
                    ? "Interrupted by signal" : number == 255 ? ExitCode.failure.message : "Unknown exit status")
        }
    }

    private init(systemError number: Int) {
        guard number != 0 else {
            self.init(name: "pcmk_rc_ok", description: "OK")
            return
        }
        self.init(
            name: Self.systemNames.indices.contains(number) && Self.systemNames[number] != "-"
                ? String(Self.systemNames[number]) : "Unknown",
            description: String(cString: strerror(Int32(clamping: number))))
    }
}

extension ErrorMeaning.Kind {
    /// The codes that have a name, in ascending order.
    var known: [Int] {
        let system = ErrorMeaning.systemNames.indices.filter { $0 == 0 || ErrorMeaning.systemNames[$0] != "-" }
        return switch self {
        case .exitStatus: ExitCode.allCases.map { Int($0.rawValue) }
        case .returnCode: ErrorMeaning.own.map(\.returnCode).sorted() + system
        case .legacy:
            system + ErrorMeaning.own.filter { $0.name != "schema_unchanged" }.compactMap(\.legacy).sorted()
        }
    }
}

extension ErrorMeaning {
    /// The errno names that Pacemaker knows, indexed by number.
    fileprivate static let systemNames = """
        - EPERM ENOENT ESRCH EINTR EIO ENXIO E2BIG ENOEXEC EBADF ECHILD EAGAIN ENOMEM EACCES EFAULT ENOTBLK EBUSY EEXIST EXDEV ENODEV \
        ENOTDIR EISDIR EINVAL ENFILE EMFILE ENOTTY ETXTBSY EFBIG ENOSPC ESPIPE EROFS EMLINK EPIPE EDOM ERANGE EDEADLOCK ENAMETOOLONG \
        ENOLCK ENOSYS ENOTEMPTY ELOOP - ENOMSG EIDRM ECHRNG EL2NSYNC EL3HLT EL3RST - EUNATCH - EL2HLT EBADE EBADR EXFULL - EBADRQC \
        EBADSLT - - ENOSTR ENODATA ETIME ENOSR ENONET ENOPKG EREMOTE ENOLINK - - ECOMM EPROTO EMULTIHOP - EBADMSG EOVERFLOW ENOTUNIQ \
        EBADFD EREMCHG ELIBACC ELIBBAD ELIBSCN ELIBMAX ELIBEXEC EILSEQ ERESTART ESTRPIPE EUSERS ENOTSOCK EDESTADDRREQ EMSGSIZE \
        EPROTOTYPE ENOPROTOOPT EPROTONOSUPPORT ESOCKTNOSUPPORT EOPNOTSUPP EPFNOSUPPORT EAFNOSUPPORT EADDRINUSE EADDRNOTAVAIL ENETDOWN \
        ENETUNREACH ENETRESET ECONNABORTED ECONNRESET ENOBUFS EISCONN ENOTCONN ESHUTDOWN - ETIMEDOUT ECONNREFUSED EHOSTDOWN \
        EHOSTUNREACH EALREADY EINPROGRESS ESTALE EUCLEAN - - EISNAM EREMOTEIO EDQUOT ENOMEDIUM EMEDIUMTYPE ECANCELED ENOKEY \
        EKEYEXPIRED EKEYREVOKED EKEYREJECTED
        """.split(separator: " ")

    /// Pacemaker's own errors. Return codes count down from -1001, and legacy codes count up from 201.
    fileprivate static let own: [(returnCode: Int, legacy: Int?, name: String, description: String)] = [
        (-1001, 201, "error", "Error"),
        (-1002, 217, "unknown_format", "Unknown output format"),
        (-1003, 216, "bad_nvpair", "Bad name/value pair given"),
        (-1004, 215, "already", "Already in requested state"),
        (-1005, 214, "node_unknown", "Node not found"),
        (-1006, 213, "multiple", "Resource active on multiple nodes"),
        (-1007, 212, "cib_corrupt", "Could not parse on-disk configuration"),
        (-1008, 210, "cib_save", "Could not save new configuration to disk"),
        (-1009, 209, "cib_backup", "Could not archive previous configuration"),
        (-1010, 208, "cib_modified", "On-disk configuration was manually modified"),
        (-1011, 207, "diff_resync", "Application of update diff failed, requesting full refresh"),
        (-1012, 206, "diff_failed", "Application of update diff failed"),
        (-1013, 205, "old_data", "Update was older than existing configuration"),
        (-1014, 204, "transform_failed", "Schema transform failed"),
        (-1015, 211, "schema_unchanged", "Schema is already the latest available"),
        (-1016, 203, "schema_validation", "Update does not conform to the configured schema"),
        (-1017, 202, "no_quorum", "Operation requires quorum"),
        (-1018, nil, "ipc_unauthorized", "IPC server is blocked by unauthorized process"),
        (-1019, nil, "ipc_unresponsive", "IPC server is unresponsive"),
        (-1020, nil, "ipc_pid_only", "IPC server process is active but not accepting connections"),
        (-1021, nil, "op_unsatisfied", "Not applicable under current conditions"),
        (-1022, nil, "undetermined", "Result undetermined"),
        (-1023, nil, "before_range", "Result occurs before given range"),
        (-1024, nil, "within_range", "Result occurs within given range"),
        (-1025, nil, "after_range", "Result occurs after given range"),
        (-1026, nil, "no_output", "Output message produced no output"),
        (-1027, nil, "no_input", "Input file not available"),
        (-1028, nil, "underflow", "Value too small to be stored in data type"),
        (-1029, nil, "dot_error", "Error writing dot(1) file"),
        (-1030, nil, "graph_error", "Error writing graph file"),
        (-1031, nil, "invalid_transition", "Cluster simulation produced invalid transition"),
        (-1032, nil, "unpack_error", "Unable to parse CIB XML"),
        (-1033, nil, "duplicate_id", "Two or more XML elements have the same ID"),
    ]
}
