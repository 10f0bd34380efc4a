internal import APIClient
internal import Agents
internal import Basics
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import Glibc
internal import ToolSupport
internal import XMLTree

// After a node failure, DLM grants no locks until its helper dlm_stonith has confirmed that the node was fenced. A
// broken helper goes unnoticed until then.

extension ConfigurationDraft {
    /// Returns the reasons why DLM could not fence from this host, if a resource runs DLM.
    var dlmWarnings: [String] {
        let user = resourceIDs.first { id in
            guard let element = resource(id), element.name == "primitive", let agent = agent(of: element) else {
                return false
            }
            return agent.standard == .ocf ? agent.type == "controld" : ["dlm", "dlm.service"].contains(agent.type)
        }
        guard let user else { return [] }
        let consequence = "\(user): DLM cannot fence, so GFS2 and lvmlockd will freeze when a node fails: "
        var reasons: [String] = []
        if !ConfigurationReader(configuration).isFencingEnabled { reasons.append("stonith-enabled is false") }
        if let library = missingFencingLibrary() {
            reasons.append(
                "dlm_stonith cannot load \(library) on this node. Install the package that has it, or lockstep-compat.")
        }
        return reasons.map { consequence + $0 }
    }
}

/// Returns the soname of Pacemaker's fencing library if dlm_stonith is installed but cannot load it.
///
/// The program passes the name to dlopen, so neither its ELF header nor its package lists the library.
private func missingFencingLibrary() -> String? {
    guard let program = try? readFile("/usr/sbin/dlm_stonith"),
        let start = program[...].firstIndex(ofText: "libstonithd.so.")
    else { return nil }
    let library = String(decoding: program[start...].prefix { $0 != 0 }, as: UTF8.self)
    return dlopen(library, RTLD_LAZY) == nil ? library : nil
}
