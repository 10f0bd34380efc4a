internal import CPAM
internal import Glibc

/// Checks passwords and accounts through PAM, which is loaded on first use.
///
/// A check can take seconds and runs third-party modules, so run it in a separate process with root privileges.
package struct PasswordCheck {
    /// The name of the service file in `/etc/pam.d`. If the file does not exist, PAM uses `other`.
    package var service: String

    package init(service: String) { self.service = service }

    /// Authenticates a user.
    ///
    /// - Parameter origin: the client's IP address, which PAM modules log.
    /// - Returns: the canonical user name.
    /// - Throws: PAM's reason for the refusal.
    package func user(named name: String, password: String, from origin: String) throws(PasswordFailure) -> String {
        try ask(name, password: password, from: origin)
    }

    /// Checks, without a password, that an account is allowed to log in now: for example, that it has not expired.
    ///
    /// - Throws: PAM's reason for the refusal.
    package func checkAccount(named name: String, from origin: String) throws(PasswordFailure) {
        _ = try ask(name, password: nil, from: origin)
    }

    /// Returns a user's password hash from shadow(5), or `nil` if there is none or this process may not read it. Not thread-safe.
    package static func storedHash(of name: String) -> String? {
        getspnam(name)?.pointee.sp_pwdp.map { String(cString: $0) }
    }

    private func ask(_ name: String, password: String?, from origin: String) throws(PasswordFailure) -> String {
        if let reason = lockstep_load_pam() {
            throw PasswordFailure(description: "logins require PAM (package libpam0g): \(String(cString: reason))")
        }
        let secret = password.flatMap { strdup($0) }
        defer {
            if let secret { explicit_bzero(secret, strlen(secret)) }
            free(secret)
        }
        var conversation = pam_conv(conv: { PasswordCheck.answer($0, $1, $2, $3) }, appdata_ptr: secret)
        var started: OpaquePointer?
        guard pam_start(service, name, &conversation, &started) == PAM_SUCCESS, let handle = started else {
            throw PasswordFailure(description: "could not initialize PAM")
        }
        var code = PAM_SUCCESS
        defer { _ = pam_end(handle, code) }
        func check(_ step: Int32) throws(PasswordFailure) {
            code = step
            guard step != PAM_SUCCESS else { return }
            throw PasswordFailure(description: pam_strerror(handle, step).map { String(cString: $0) } ?? "refused")
        }
        let flags = Int32(PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK)
        _ = pam_set_item(handle, PAM_RHOST, origin)
        if password != nil { try check(pam_authenticate(handle, flags)) }
        try check(pam_acct_mgmt(handle, flags))
        var found: UnsafeRawPointer?
        try check(pam_get_item(handle, PAM_USER, &found))
        return found.map { String(cString: $0.assumingMemoryBound(to: CChar.self)) } ?? name
    }

    /// The PAM conversation function. It answers each prompt that asks for input without echo with the password, and
    /// leaves all other prompts unanswered. PAM frees the answers.
    private static func answer(
        _ count: Int32, _ messages: UnsafeMutablePointer<UnsafePointer<pam_message>?>?,
        _ answers: UnsafeMutablePointer<UnsafeMutablePointer<pam_response>?>?, _ password: UnsafeMutableRawPointer?
    ) -> Int32 {
        guard (1...PAM_MAX_NUM_MSG).contains(count), let messages, let answers, let password,
            let memory = calloc(Int(count), MemoryLayout<pam_response>.stride)
        else { return PAM_CONV_ERR }
        let list = memory.bindMemory(to: pam_response.self, capacity: Int(count))
        for index in 0..<Int(count) where messages[index]?.pointee.msg_style == PAM_PROMPT_ECHO_OFF {
            list[index].resp = strdup(password.assumingMemoryBound(to: CChar.self))
        }
        answers.pointee = list
        return PAM_SUCCESS
    }
}

/// The reason why a login was refused.
package struct PasswordFailure: Error, Sendable, CustomStringConvertible {
    package let description: String
}
