"""Reduces crm_mon's XML to one line for each node, resource, failure, ban, ticket and attribute."""
from xml.etree import ElementTree

ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}
NODE_FLAGS = ["standby", "standby_onfail", "maintenance", "pending", "unclean", "shutdown"]
RESOURCE_FLAGS = ["failed", "failure_ignored", "blocked", "orphaned", "maintenance"]
# Internal attributes, and those that other lines already cover.
HIDDEN = ("fail-count-", "last-failure-", "#", "shutdown", "probe_complete")


def read(text):
    """Returns the lines, keyed by their subject."""
    try:
        root = ElementTree.fromstring(text)
    except ElementTree.ParseError:
        return {"cluster": "crm_mon gives no answer"}
    lines = {}
    quorum = root.find("summary/current_dc")
    if quorum is not None and quorum.get("with_quorum") == "false":
        lines["cluster"] = "cluster: no quorum"
    for node in root.findall("nodes/node"):
        state = "online" if node.get("online") == "true" else "offline"
        flags = [flag.replace("_onfail", " on failure") for flag in NODE_FLAGS if node.get(flag) == "true"]
        if "standby on failure" in flags:
            flags.remove("standby") if "standby" in flags else None
        if [state, *flags] != ["online"]:
            lines[f"node {node.get('name')}"] = f"{node.get('name')}: {', '.join([state, *flags])}"
    lines |= _resources(root)
    for node in root.findall("node_history/node"):
        for history in node.findall("resource_history"):
            count = history.get("fail-count", "0")
            if count != "0":
                name = f"{history.get('id')} on {node.get('name')}"
                lines[f"failures {name}"] = f"{name}: fail count {'INFINITY' if count == '1000000' else count}"
    for failure in root.findall("failures/failure"):
        name = f"{failure.get('op_key', failure.get('id'))} on {failure.get('node')}"
        # An exit reason that does not come from an agent is worded differently by each daemon.
        is_answer = failure.get("status") == "complete"
        # Pacemaker 2.1.5 escapes apostrophes twice.
        reason = failure.get("exitreason", "").replace("&apos;", "'") if is_answer else failure.get("status").lower()
        lines[f"failure {name}"] = f"failed: {name}, {failure.get('exitcode')} {reason}".rstrip()
    for ban in root.findall("bans/ban"):
        name = f"{ban.get('resource')} not on {ban.get('node')}"
        lines[f"ban {name} {ban.get('id')}"] = f"ban: {name}"
    for ticket in root.findall("tickets/ticket"):
        flags = ", standby" if ticket.get("standby") == "true" else ""
        lines[f"ticket {ticket.get('id')}"] = f"ticket {ticket.get('id')}: {ticket.get('status')}{flags}"
    for node in root.findall("node_attributes/node"):
        for attribute in node.findall("attribute"):
            if not attribute.get("name").startswith(HIDDEN):
                name = f"{node.get('name')} {attribute.get('name')}"
                lines[f"attribute {name}"] = f"{node.get('name')}: {attribute.get('name')}={attribute.get('value')}"
    return lines


def _resources(root):
    """Returns a line for each primitive with its roles and nodes. Clone instances are combined."""
    found = {}
    for resource in root.iter("resource"):
        if "resource_agent" not in resource.attrib:
            continue
        name = resource.get("id").partition(":")[0]
        role = ROLES.get(resource.get("role"), resource.get("role"))
        flags = [flag for flag in RESOURCE_FLAGS if resource.get(flag) == "true"]
        if resource.get("managed") == "false" and "maintenance" not in flags:
            flags.append("unmanaged")
        if resource.get("locked_to"):
            flags.append(f"locked to {resource.get('locked_to')}")
        places = sorted(node.get("name") for node in resource.findall("node"))
        states = found.setdefault(name, set())
        text = " ".join([role, *places]) + "".join(f", {flag.replace('_', ' ')}" for flag in flags)
        states.add(text)
    for states in found.values():
        if len(states) > 1:
            states -= {"Stopped", "Stopped, orphaned"}
    return {f"resource {name}": f"{name}: {'; '.join(sorted(states))}" for name, states in found.items()}


def changes(before, after):
    """Returns the lines that were added, changed or removed."""
    lines = [after[key] for key in sorted(after) if before.get(key) != after[key]]
    return [f"= {line}" for line in lines] + [f"= no more: {before[key]}" for key in sorted(before) if key not in after]
