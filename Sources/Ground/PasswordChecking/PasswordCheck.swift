internal import Glibc
internal import LibraryLoading

/// Asks the machine whether a password is right, as its logins do: by PAM, loaded when it is first wanted.
///
/// May take seconds, and modules of other people run in this process: a process of its own, with root's rights, is the place for it.
package struct PasswordCheck {
    /// What `/etc/pam.d` calls the program that asks; without such a file PAM goes by `other`.
    package var service: String

    package init(service: String) { self.service = service }

    /// - Parameter origin: the address of the machine where the user sits: what PAM's modules log.
    /// - Returns: the user's name as the machine has it.
    /// - Throws: why the user is not let in, in PAM's words.
    package func user(named name: String, password: String, from origin: String) throws(PasswordFailure) -> String {
        try ask(name, password: password, from: origin)
    }

    /// Checks that an account could log in now, without asking for its password: that it has not expired, for example.
    ///
    /// - Throws: why it could not, in PAM's words.
    package func checkAccount(named name: String, from origin: String) throws(PasswordFailure) {
        _ = try ask(name, password: nil, from: origin)
    }

    /// The password hash of a user in shadow(5); `nil` when there is none, or this process may not read it. Not thread-safe.
    package static func storedHash(of name: String) -> String? {
        // Swift's Glibc leaves shadow.h out. `struct spwd` begins with two strings: the name and the hash.
        typealias LookUp = @convention(c) (UnsafePointer<CChar>) -> UnsafePointer<UnsafePointer<CChar>?>?
        guard let library = try? SharedLibrary("libc.so.6", need: "logins need the C library"),
            let lookUp: LookUp = try? library.function("getspnam")
        else { return nil }
        return lookUp(name)?[1].map { String(cString: $0) }
    }

    private func ask(_ name: String, password: String?, from origin: String) throws(PasswordFailure) -> String {
        let functions: PAMFunctions
        do { functions = try PAMFunctions() } catch { throw PasswordFailure(description: error.description) }
        var conversation = Conversation(answer: { number, messages, answers, password in
            PasswordCheck.answer(
                number, messages?.assumingMemoryBound(to: UnsafePointer<PAMMessage>?.self),
                answers?.assumingMemoryBound(to: UnsafeMutablePointer<PAMAnswer>?.self), password)
        })
        let secret = password.flatMap { strdup($0) }
        defer {
            if let secret { explicit_bzero(secret, strlen(secret)) }
            free(secret)
        }
        conversation.data = UnsafeMutableRawPointer(secret)
        var made: OpaquePointer?
        guard functions.start(service, name, &conversation, &made) == 0, let handle = made else {
            throw PasswordFailure(description: "PAM cannot be asked")
        }
        var code: Int32 = 0
        defer { _ = functions.end(handle, code) }
        func check(_ step: Int32) throws(PasswordFailure) {
            code = step
            guard step != 0 else { return }
            throw PasswordFailure(description: functions.message(handle, step).map { String(cString: $0) } ?? "refused")
        }
        // Of security/_pam_types.h: PAM_RHOST; PAM_SILENT and PAM_DISALLOW_NULL_AUTHTOK; PAM_USER.
        _ = functions.setItem(handle, 4, origin)
        if password != nil { try check(functions.authenticate(handle, 0x8001)) }
        try check(functions.checkAccount(handle, 0x8001))
        var found: UnsafeRawPointer?
        try check(functions.item(handle, 2, &found))
        return found.map { String(cString: $0.assumingMemoryBound(to: CChar.self)) } ?? name
    }

    /// Gives the password to whoever asks without showing what is typed, and nothing to all else. Memory is PAM's to free.
    private static func answer(
        _ number: Int32, _ messages: UnsafePointer<UnsafePointer<PAMMessage>?>?,
        _ answers: UnsafeMutablePointer<UnsafeMutablePointer<PAMAnswer>?>?, _ password: UnsafeMutableRawPointer?
    ) -> Int32 {
        let failure: Int32 = 19
        guard (1...32).contains(number), let messages, let answers, let password,
            let memory = calloc(Int(number), MemoryLayout<PAMAnswer>.stride)
        else { return failure }
        let list = memory.bindMemory(to: PAMAnswer.self, capacity: Int(number))
        for index in 0..<Int(number) where messages[index]?.pointee.style == 1 {
            list[index].text = strdup(password.assumingMemoryBound(to: CChar.self))
        }
        answers.pointee = list
        return 0
    }
}

/// Why somebody is not let in.
package struct PasswordFailure: Error, Sendable, CustomStringConvertible {
    package let description: String
}

/// `struct pam_message`, `pam_response` and `pam_conv` of security/_pam_types.h.
private struct PAMMessage {
    var style: Int32 = 0
    var text: UnsafePointer<CChar>?
}

private struct PAMAnswer {
    var text: UnsafeMutablePointer<CChar>?
    var code: Int32 = 0
}

private struct Conversation {
    typealias Answer =
        @convention(c) (
            Int32, UnsafeRawPointer?, UnsafeMutableRawPointer?, UnsafeMutableRawPointer?
        ) -> Int32
    var answer: Answer
    var data: UnsafeMutableRawPointer?
}

private struct PAMFunctions {
    let start:
        @convention(c) (
            UnsafePointer<CChar>, UnsafePointer<CChar>, UnsafeRawPointer, UnsafeMutablePointer<OpaquePointer?>
        ) -> Int32
    let end: @convention(c) (OpaquePointer, Int32) -> Int32
    let authenticate: @convention(c) (OpaquePointer, Int32) -> Int32
    let checkAccount: @convention(c) (OpaquePointer, Int32) -> Int32
    let setItem: @convention(c) (OpaquePointer, Int32, UnsafePointer<CChar>) -> Int32
    let item: @convention(c) (OpaquePointer, Int32, UnsafeMutablePointer<UnsafeRawPointer?>) -> Int32
    let message: @convention(c) (OpaquePointer, Int32) -> UnsafePointer<CChar>?

    init() throws(LibraryFailure) {
        let library = try SharedLibrary("libpam.so.0", need: "logins need PAM (package libpam0g)")
        start = try library.function("pam_start")
        end = try library.function("pam_end")
        authenticate = try library.function("pam_authenticate")
        checkAccount = try library.function("pam_acct_mgmt")
        setItem = try library.function("pam_set_item")
        item = try library.function("pam_get_item")
        message = try library.function("pam_strerror")
    }
}
