internal import Basics
internal import CIB
internal import XMLTree

/// A client's change of the CIB. The first line is the user; each other line is an edit: `OPERATION|SCOPE|XML`.
///
/// A refused change leaves the CIB as it was. An accepted CIB can be read again, from text and from a message, and is valid. A reader
/// changes nothing. For `operator`, the outcome does not depend on what is hidden.
func fuzzCIB(_ input: [UInt8]) {
    let lines = input.split(separator: UInt8(ascii: "\n"))
    let user = String(decoding: lines.first ?? [], as: UTF8.self)
    let operations = lines.dropFirst().compactMap(operation)
    guard ["root", "operator", "reader"].contains(user), !operations.isEmpty else { return }
    let change = CIBChange(
        operations, isFromClient: true, subject: ACLSubject(restricted: user, groups: []),
        origin: CIBOrigin(node: "n1", client: "fuzzer", user: user, seconds: 0))
    require(documents.count == 2, "the initial CIB cannot be read")
    let outcomes = documents.prefix(user == "operator" ? 2 : 1).map { outcome(of: change, on: $0) }
    require(outcomes.first == outcomes.last, "the outcome depends on a hidden value: \(outcomes)")
    if case .success? = outcomes.first { require(user != "reader", "a reader's change is accepted") }
}

/// What the user sees afterwards, or why the change is refused.
private func outcome(of change: CIBChange, on before: CIBDocument) -> Result<XMLElement?, CIBFailure> {
    var document = before
    do { try document.apply(change) } catch {
        require(document == before, "a refused change has changed the CIB")
        return .failure(error)
    }
    requireReadable(document.root)
    do { try CIBDocument(parsing: Array(document.storageForm.formatted().utf8)).validate() } catch {
        require(false, "the stored CIB is refused: \(error)")
    }
    var writer = ByteWriter()
    writer.write(document.root)
    var reader = ByteReader(writer.bytes[...])
    require((try? reader.readElement()) == document.root, "another node would get another CIB")
    _ = NormalizedConfiguration(document)
    return .success(
        change.subject.flatMap { try? ACLPermissions(evaluating: before, for: $0).visiblePart(of: document.root) })
}

private func operation(_ line: ArraySlice<UInt8>) -> CIBOperation? {
    let fields = line.split(separator: UInt8(ascii: "|"), maxSplits: 2, omittingEmptySubsequences: false)
    guard fields.count == 3 else { return nil }
    let (name, place) = (String(decoding: fields[0], as: UTF8.self), String(decoding: fields[1], as: UTF8.self))
    let scope = place.isEmpty ? .document : CIBSection(rawValue: place).map(CIBScope.section) ?? .xpath(place)
    switch (name, try? XMLElement(parsingUntrusted: Array(fields[2]))) {
    case ("create", let element?): return .create(element, in: scope)
    case ("modify", let element?): return .modify(element, in: scope, allowsCreation: true)
    case ("replace", let element?): return .replace(element, in: scope, allowsCreation: true)
    case ("delete", let element?): return .delete(element, in: scope)
    case ("delete", nil): return .deleteMatching(xpath: place, all: true)
    case ("patch", let element?): return (try? CIBPatch(element)).map(CIBOperation.patch)
    case ("erase", _): return .erase
    case ("bump", _): return .bump
    case ("upgrade", _): return .upgrade(to: place.isEmpty ? nil : place)
    default: return nil
    }
}

/// Two that differ only in what `operator` may not read.
private let documents = ["x", "y"].compactMap { secret in
    let text = """
        <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="0" admin_epoch="0"><configuration>\
        <crm_config><cluster_property_set id="o"><nvpair id="on" name="enable-acl" value="true"/></cluster_property_set></crm_config>\
        <nodes><node id="1" uname="n1"/></nodes><resources><!-- web --><primitive id="a" class="ocf" provider="p" type="t">\
        <instance_attributes id="i"><nvpair id="pw" name="passwd" value="\(secret)"/></instance_attributes></primitive>\
        <primitive id="h" class="lsb" type="\(secret)"><!--\(secret)--></primitive></resources><constraints/><acls>\
        <acl_role id="r"><acl_permission id="r1" kind="read" xpath="/cib"/><acl_permission id="r2" kind="deny" reference="h"/>\
        <acl_permission id="r3" kind="deny" xpath="//primitive[@id='a']//nvpair[@name='passwd']"/></acl_role>\
        <acl_role id="w"><acl_permission id="w1" kind="write" xpath="//resources|//constraints|//status"/></acl_role>\
        <acl_target id="reader"><role id="r"/></acl_target><acl_target id="operator"><role id="r"/><role id="w"/></acl_target>\
        </acls></configuration><status><node_state id="1" uname="n1" in_ccm="true"><lrm id="1"><lrm_resources>\
        <lrm_resource id="a"><lrm_rsc_op id="a_last_0"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>
        """
    return try? CIBDocument(parsing: Array(text.utf8))
}
