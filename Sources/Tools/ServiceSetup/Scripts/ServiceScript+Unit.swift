internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import NodeTasks
internal import ToolSupport

extension ServiceScript {
    /// Returns the script with nginx's unit in place of its agent, if this host has one and no answer is a parameter of the
    /// agent. Certificate hooks and package upgrades reach nginx only through its unit.
    func preferringUnit(_ answers: [String], _ session: Session) -> ServiceScript {
        let names = answers.compactMap { splitPair($0)?.name }
        guard name == "nginx", names.allSatisfy({ $0.contains(":") || ["id", "data", "all-nodes"].contains($0) }),
            hasServiceManager(session), runShellLine("systemctl cat \"$1\" >/dev/null 2>&1", "nginx.service")
        else { return self }
        var script = self
        script.agent = "systemd:nginx"
        script.settings = "op monitor interval=10s"
        return script
    }
}
