"""Reads what the cluster says about its services, and compares that with their processes."""
import collections
import re
from xml.etree import ElementTree

from operating import processes

# The first line of an outage in `crm history outages`.
OUTAGE = re.compile(r"(?m)^\S.*?: (\S+) (.*\bdown\b.*)")
ONGOING = re.compile("until now|has been down|since an unknown time")
UNITS = {"h": 3600, "min": 60, "s": 1}


def untruths(installation):
    """Describes what the members of a complete and idle cluster have got wrong."""
    cib = ElementTree.fromstring(installation.hosts[0].run("cibadmin", "--query").stdout or "<cib/>")
    configured = {primitive.get("id"): primitive for primitive in cib.iterfind("configuration/resources//primitive")}
    services = {name: primitive for name, primitive in configured.items() if primitive.get("provider") == "chaos"}
    serving, found = installation.truth.serving(), []
    # `resource refresh NAME` makes the cluster forget a deleted resource on purpose, and `unprotect` leaves its application alone.
    ignored = {"job", *({"app", *processes.SINGLE} - set(configured))}
    real = {(name, node) for name, nodes in installation.truth.active().items() for node in nodes}
    real |= {("app-vip", host.name) for host in installation.address_holders() if "app" in configured}
    for host in installation.hosts:
        shown = _shown(host)
        found += [f"{name} runs on {node} and the status does not show it" for name, node in real - shown if name not in ignored]
        found += [f"the status shows {name} on {node}, where it does not run" for name, node in shown - real]
        found += [f"the history of {host.name} says that {name} is still down" for name, length in outages(installation, host)
                  if ONGOING.search(length) and any(service == name for service, _ in clients_view(serving))]
    for (name, node), duration in serving.items():
        if name in services and duration != (wanted := services[name].find(".//nvpair[@name='duration']").get("value")):
            found.append(f"{name} runs on {node} with duration={duration} instead of {wanted}")
    if not any(pair.get("name").startswith("fail-count-") for pair in cib.iterfind("status//nvpair")):
        found += [f"{name} does not run, although nothing has failed" for name in services.keys() - {name for name, _ in serving}]
    return sorted(set(found))


def _shown(host):
    places = set()
    for resource in host.status().iterfind("resources//resource[@active='true']"):
        name = resource.get("id").partition(":")[0]
        if resource.get("resource_agent").startswith(("ocf:chaos:", "ocf:lockstep:")):
            names = [name] + [f"{name}.promoted"] * (resource.get("role") == "Promoted")
            places |= {(each, node.get("name")) for each in names for node in resource.iterfind("node")}
    return places


def clients_view(serving):
    """Returns (resource, node) for the services that are up. The database is up only where it is promoted."""
    return {(name.removesuffix(".promoted"), node) for name, node in serving if name not in ("db", "job")}


def outages(installation, host):
    """Returns a member's recorded outages as a Counter of (resource, the rest of the sentence)."""
    return collections.Counter(OUTAGE.findall(installation.ask(host, "lockstep history outages").stdout))


def seconds(length):
    """Returns the length of an outage, or None if it is unknown or has not ended."""
    found = re.match(r"was down for ((?:[\d.]+ (?:h|min|s)\b ?)+)", length)
    return found and sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([\d.]+) (\w+)", found[1]))
