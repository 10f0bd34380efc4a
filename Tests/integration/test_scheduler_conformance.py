"""The scheduler reproduces the summary, the scores and the graph of each of Pacemaker's regression cases (see testing.md)."""
import os
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest

from harness import BINARIES

CASES = Path(os.environ.get("LOCKSTEP_CASES", "/nonexistent"))
# These cases were recorded for a time that their CIBs do not state.
TIMES = {"date-1": "2005-020", "date-2": "2005-020T12:30", "date-3": "2005-020T11:30", "origin": "2014-05-07 00:28:00"}


def actions(path):
    """Returns a transition graph without what does not affect its execution, such as numbers and the order of elements."""
    def identity(action):
        return [action.tag, *(action.get(name, "") for name in ("operation_key", "internal_operation_key", "on_node", "router_node"))]

    def settings(element):
        return sorted(item for item in element.items() if item[0] not in ("crm_feature_set", "batch-limit", "transition_id"))

    graph = ElementTree.parse(path).getroot()
    return settings(graph), sorted(
        (identity(action), action.get("operation"), synapse.get("priority", ""), sorted(map(identity, synapse.iterfind("inputs/trigger/*"))),
         sorted((part.tag, settings(part)) for part in action.iterfind(".//*")))
        for synapse in graph for action in synapse.iterfind("action_set/*"))


def differences(name, directory):
    """Returns which results of a case differ from the recorded ones."""
    def simulate(*options, errors):
        time = ["-t", TIMES[name]] if name in TIMES else []
        return subprocess.run([directory / "crm_simulate", "-x", CASES / f"xml/{name}.xml", *time, *options], stdout=subprocess.PIPE, stderr=errors,
                              env={"TZ": "UTC"}, check=False).stdout

    def lines(text):
        return sorted(filter(bytes.strip, text.splitlines()))

    graph = directory / f"{name}.exp"
    matches = {"summary": simulate("-S", errors=subprocess.STDOUT) == (CASES / f"summary/{name}.summary").read_bytes(),
               "scores": lines(simulate("-sSQ", "-G", graph, errors=subprocess.DEVNULL)) == lines((CASES / f"scores/{name}.scores").read_bytes()),
               "graph": graph.exists() and actions(graph) == actions(CASES / f"exp/{name}.exp")}
    return [kind for kind, is_same in matches.items() if not is_same]


@pytest.mark.recorded
@pytest.mark.timeout(7200)
def test_scheduler_reproduces_every_recorded_case():
    names = sorted(path.stem for path in CASES.glob("xml/*.xml"))
    if not names:
        pytest.skip("there are no cases; run: make test-recorded CASES=DIRECTORY")
    directory = Path("/tmp")
    (directory / "crm_simulate").symlink_to(f"{BINARIES}/lockstep")
    assert {name: found for name in names if (found := differences(name, directory))} == {}
