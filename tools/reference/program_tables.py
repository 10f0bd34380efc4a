"""The pages that come from `lockstep __tables` and from the programs' help."""
import itertools
import re
import textwrap

import yaml

from common import TOP, code, code_block, escaped, output_of, table

OPTION_SETS = {
    "cluster": ("Cluster properties", "crm configure property no-quorum-policy=freeze"),
    "resource": ("Resource meta-attributes", "crm resource meta web set migration-threshold 3\ncrm configure rsc_defaults resource-stickiness=100"),
    "operation": ("Operation options", "crm configure primitive web apache op monitor interval=10s timeout=30s\ncrm configure op_defaults timeout=60s"),
    "fencing": ("Fence device parameters", "crm resource param fence-beta set pcmk_delay_max 10s"),
    "alert": ("Alert meta-attributes", "crm configure alert notify /usr/local/bin/notify meta timeout=10s"),
    "node": ("Node attributes", "crm node attribute beta set site-name north"),
}


def option_table(options):
    return table(["Option", "Meaning"], [(code(form), escaped(summary)) for form, summary in options])


def index(entries, prefix=""):
    return table(["Command", "Purpose"], [(f"[`{entry['name']}`](#{prefix}{entry['name']})", escaped(entry["summary"])) for entry in entries])


def command(entry, level="", program="lockstep "):
    yield f"### {level}{entry['name']}"
    yield escaped(entry["summary"]) + "." + (f" Also called {code(*entry['aliases'])}." if entry.get("aliases") else "")
    yield code_block("\n".join(f"{program}{level}{entry['name']} {usage}" for usage in entry.get("usage", ["[OPTIONS]"])))
    for is_example, lines in itertools.groupby(entry.get("details", "").splitlines(), lambda line: line.startswith(" ")):
        yield code_block(textwrap.dedent("\n".join(lines))) if is_example else "\n".join(map(escaped, lines)).strip()
    yield option_table(entry["options"])


def hosted_program(entry):
    """Describes a program that parses its own arguments, so that only its help lists them."""
    name = entry["name"]
    if entry["options"]:
        yield from command(entry)
        return
    yield f"### {name}"
    yield entry["summary"] + "." + (f" Also installed as `{entry['tool']}`." if "tool" in entry else "")
    option = "-h" if name.startswith("corosync-") else "--help-all" if "tool" in entry else "--help"
    yield code_block(output_of("lockstep-witness", option) if name == "witness" else output_of("lockstep", name, option))


def commands(tables):
    yield "# Commands"
    yield ("`lockstep` and `crm` are the same program. `lockstep help COMMAND` and `man lockstep` show this text on a node.\n"
           "See also [the crm shell](crm-shell.md), [exit codes](exit-codes.md), the\n"
           "[Pacemaker-compatible tools](#pacemaker-compatible-tools) and the daemon, [lockstepd](#lockstepd).")
    yield index(tables["levels"] + tables["commands"] + tables["programs"])
    yield "## Global options"
    yield option_table(tables["global_options"])
    yield "## General commands"
    for entry in tables["commands"]:
        yield from command(entry)
    for level in tables["levels"]:
        yield f"## {level['name']}"
        yield level["summary"] + "."
        yield index(level["commands"], level["name"] + "-")
        for entry in level["commands"]:
            yield from command(entry, level["name"] + " ")
    yield "## Other programs"
    for entry in tables["programs"]:
        yield from hosted_program(entry)
    yield "### lockstepd"
    yield code_block(output_of("lockstepd", "--help"))
    yield "## Pacemaker-compatible tools"
    yield "The package `lockstep-compat` installs these commands."
    yield index(tables["pacemaker_tools"])
    for entry in tables["pacemaker_tools"]:
        yield from command(entry, program="")


def options(tables):
    yield "# Cluster options"
    yield ("These options are stored in the CIB, and a change applies to all nodes at once. Where two names are listed, both\n"
           "work. For membership, links and quorum, see [corosync.conf](corosync-conf.md). For the parameters of an agent, run\n"
           "`crm ra info AGENT`.")
    for name, entries in tables["options"].items():
        title, example = OPTION_SETS[name]
        yield f"## {title}"
        yield "For example:"
        yield code_block(example)
        yield table(["Name", "Default", "Meaning", "Values"], [
            (code(*entry["names"]), code(entry.get("default")), escaped(entry["purpose"]), entry["values"])
            for entry in sorted(entries, key=lambda entry: entry["names"])])


def metrics(tables):
    yield "# Metrics and alerts"
    yield "[Monitoring](../how-to/monitoring.md) explains how to collect these metrics from `https://NODE:7630/metrics`."
    yield "## Metrics"
    yield ("Every node reports the whole cluster, so combine the nodes' values with `max` or `min`, never with `sum`. Yes is 1 and\n"
           "no is 0. The histograms cover the node's [event timeline](../how-to/history.md), which typically goes back several weeks.")
    yield ("The metrics with a `peer` label are the exception: each node reports only its own [links](../how-to/network-faults.md).\n"
           "A link that is down has no loss, round-trip time or MTU.")
    yield ("The `ha_cluster_` metrics have the names and labels of ha_cluster_exporter, the exporter for Pacemaker clusters.\n"
           "Lockstep does not provide that exporter's SBD and DRBD metrics.")
    yield table(["Metric", "Type", "Labels", "Meaning"], [
        (code(entry["name"]), entry["type"], code(*entry["labels"]), escaped(entry["help"])) for entry in tables["metrics"]])
    yield "## Alerts"
    yield "These rules are in `/usr/share/lockstep/monitoring/prometheus-alerts.yml`."
    rows = []
    for group in yaml.safe_load((TOP / "packaging/monitoring/prometheus-alerts.yml").read_text())["groups"]:
        for rule in group["rules"]:
            text = re.sub(r"{{ \$labels\.(\w+) }}", lambda match: match[1].upper(), "{summary}. {description}".format(**rule["annotations"]))
            rows.append((code(rule["alert"]), rule["labels"]["severity"], rule.get("for", "at once"), text))
    yield table(["Alert", "Severity", "Fires after", "Meaning and next step"], rows)


def exit_codes(tables):
    yield "# Exit codes"
    yield "## Commands"
    yield ("`lockstep` and the Pacemaker-compatible tools use Pacemaker's exit codes. `crm_error --exit CODE` looks one up.\n"
           "[`lockstep lock`](commands.md#lock) passes on the exit code of its command. Under the name `crm`, the commands that\n"
           "crmsh also has [exit with 1 after any error](crm-shell.md#calling-crm-from-programs).")
    yield table(["Code", "Meaning", "Name in Pacemaker"], [(str(entry["code"]), entry["message"], code(entry["symbol"])) for entry in tables["exit_codes"]])
    yield "## lockstepd"
    yield re.search(r"^Exit status:(?:.+\n?)+", output_of("lockstepd", "--help"), re.MULTILINE)[0].strip()
    yield "## Resource agents"
    yield "The status and the log show the exit codes of OCF agents under these names."
    yield table(["Code", "Name"], [(str(entry["code"]), entry["agent_result"]) for entry in tables["exit_codes"] if entry["agent_result"] != "unknown"])
