import AccessControl
import Testing
import XMLTree

@Suite struct RedactionTests {
    @Test(arguments: ["ipmi_password", "snmp_priv_passwd", "PASSWORD", "secret_key", "api_key", "Token", "community"])
    func valueOfSensitiveParameterIsRedactedWhereverItAppears(name: String) throws {
        var root = try XMLElement(
            parsing: """
                <cib><nvpair name="\(name)" value="sword fish"/><nvpair name="port" value="623"/>
                <nvpair name="options" value="user=me,\(name)=other"/><lrm_rsc_op exit-reason="sword fish is wrong"/></cib>
                """)
        var redaction = Redaction()
        redaction.learn(from: root)
        redaction.hide(in: &root)
        #expect(root.children.compactMap { $0["value"] } == ["******", "623", "user=me,\(name)=******"])
        #expect(root.children.last?["exit-reason"] == "****** is wrong")
        #expect(redaction.text("agent printed: sword fish\nnext") == "agent printed: ******\nnext")
    }

    @Test(arguments: [
        "params ip=1 API_KEY=herring", "fence_x --snmp-priv-passwd herring", #"{"password":"herring"}"#,
        #"<nvpair name="passwd" value="herring"/>"#, "https://me:herring@host/x", "crm cluster join herring@10.0.0.1",
    ])
    func secretsInFreeTextAreRedactedByPattern(line: String) {
        let hidden = Redaction().text(line)
        #expect(hidden.hasSuffix("******") && !hidden.contains("herring"))
    }

    @Test func urlsOfAlertsAndArgumentsOfCommandsAreRedacted() throws {
        let url = "https://chat.example.com/services/T0/herring"
        var root = try XMLElement(
            parsing: """
                <configuration><resources><instance_attributes>
                <nvpair name="command" value="DB=herring shop"/><nvpair name="monitor_command" value="probe 'herring'"/>
                <nvpair name="health-check" value="http://localhost/up?auth=herring"/><nvpair name="cmd" value="shop"/>
                </instance_attributes></resources><alerts><alert><recipient value="\(url)"/></alert></alerts></configuration>
                """)
        var redaction = Redaction()
        redaction.learn(from: root)
        redaction.hide(in: &root)
        var values: [String] = []
        root.forEachDescendant { if let value = $0["value"] { values.append(value) } }
        #expect(values == ["******", "probe ******", "http://localhost/up?******", "shop", "******"])
        let log = "+ to \"\(url)\"\nPOST /services/T0/herring\n+ params monitor_command=\"probe \\'herring\\'\""
        #expect(!redaction.text(log).contains("herring"))
    }

    @Test(arguments: [
        "DB_PASSWORD='red herring' shop", "shop --keyspace main --password \"red herring\"",
        "shop --api-key='red herring'",
        "/usr/bin/redis-cli -p 6379 -a 'red herring' ping", "mysqladmin -p'red herring' ping",
        "curl -u 'me:red herring' localhost", "mkdir -p cache; shop --password-file /etc/x --token='red herring'",
    ])
    func onlyThePasswordOfACommandIsRecognized(command: String) {
        #expect(CommandSecrets.passwords(in: command) == ["red herring"])
    }

    @Test func argumentThatLooksLikeAKeyIsMaskedWhateverItIsCalled() throws {
        let configuration = try XMLElement(
            parsing: """
                <configuration><resources><primitive id="webshop1"><meta_attributes><nvpair name="health-check" \
                value="probe -k hunter22 --id=Xy7Qq9zA webshop1 localhost 10.0.0.1:8080 /srv/shop2024 --retries10"/>\
                </meta_attributes></primitive></resources></configuration>
                """)
        #expect(SecretValues.passwords(in: configuration) == ["hunter22", "Xy7Qq9zA"])
    }

    @Test func textWithoutSecretsIsUnchanged() throws {
        var redaction = Redaction()
        redaction.learn(from: try XMLElement(parsing: #"<nvpair name="passive" value="true"/>"#))
        let line = "the token was lost: quorate=true, see https://host:7630/ or mail me@host"
        #expect(redaction.text(line) == line)
    }

    @Test func corosyncConfRedactionHidesTheKeyButNotTheTokenTimeout() {
        let text = "totem {\n  token: 3000\n  key: herring\n  # key: mackerel\n  keyfile: /k\n}\n"
        let expected = "totem {\n  token: 3000\n  key: ******\n  # key: ******\n  keyfile: /k\n}\n"
        #expect(Redaction().configuration(text) == expected)
    }
}

@Suite struct SecretValuesTests {
    @Test(arguments: [
        ("a swordfish b", "a ****** b"), ("swordfishing rod", "******"), ("x: second line", "x: ******"),
        ("swordfis", "swordfis"), ("swordfish\u{301}", "******\u{301}"), ("ab", "ab"),
    ])
    func valuesAreMaskedEvenIfOverlappingOrSplit(text: String, masked: String) {
        #expect(SecretValues(["swordfish", "fishing rod", "first line\nsecond line", "ab"]).masking(text) == masked)
    }

    @Test(arguments: ["fishing r", "fishing x"]) func valueThatMayBeCutIsMaskedWithoutConfirmingAGuess(end: String) {
        let start = String(repeating: ".", count: 120)
        #expect(SecretValues(["fishing rod"]).masking(start + end + "\nfish") == start + "******\nfish")
    }

    @Test func passwordsAreRecognizedByNameAndInURLs() throws {
        let configuration = try XMLElement(
            parsing: """
                <configuration><resources><primitive><instance_attributes>
                <nvpair name="Passwd" value="herring"/><nvpair name="ssl_key" value="/etc/key"/><nvpair name="passive" value="true"/>
                <nvpair name="command" value="run postgres://me:mackerel@db/x"/><nvpair name="token" value="lrm://"/>
                </instance_attributes><meta_attributes><nvpair name="password" value="error"/></meta_attributes>
                </primitive></resources></configuration>
                """)
        #expect(SecretValues.passwords(in: configuration) == ["herring", "mackerel"])
    }
}
