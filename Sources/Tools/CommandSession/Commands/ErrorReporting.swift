internal import Basics
internal import ToolSupport

/// Runs `body`, prints any error, and returns the exit status.
package func report(_ session: Session, _ body: () throws -> Void) -> Int32 {
    do {
        try body()
        return ExitCode.ok.rawValue
    } catch let end as ProgramExit {
        return end.status
    } catch let failure as CommandFailure {
        let message = (session.servesCrmshScript ? failure.crmshMessage : nil) ?? failure.message
        for line in message.textLines(keepingEmpty: true) {
            session.console.error(String(line))
        }
        if let advice = failure.advice { session.console.hint(advice) }
        return failure.code.rawValue
    } catch {
        session.console.error(String(describing: error))
        return ExitCode.software.rawValue
    }
}
