"""Scenarios in which one action of an unknown agent ends with one OCF exit code, or times out."""
from scenario import Scenario, is_chosen

# Source: OCF Resource Agent API 1.1, "Exit Status Codes".
RESULTS = [*range(10), 190, 191, "hang"]
# The scenarios in which the calls may differ, by the name under which docs/reference/differences.md explains that.
DIFFERENCES = {"unimplemented-reload": ["*-reload-3"], "fenced-failure": ["*-stop-6"],
               "degraded-action": ["promotable-start-190", "promotable-promote-190"],
               "never-held": [f"promotable-probe-{result}" for result in (1, 3, 4, 6, "hang")]}
AGENT = "primitive a ocf:lab:service params colour=red op monitor interval=1s"
SHAPES = {
    "primitive": ("a", [AGENT + " {meta}", "location home a 10: n1"]),
    "group": ("g", ["primitive first ocf:lab:service", AGENT + " {meta}", "primitive last ocf:lab:service", "group g first a last",
                    "location home g 10: n1"]),
    "promotable": ("c", ["primitive a ocf:lab:database params colour=red op monitor interval=1s role=Promoted op monitor interval=2s role=Unpromoted",
                         "clone c a meta promotable=true notify=true target-role=Unpromoted"]),
}
LEAVE = "n2$ crm_resource --resource {top} --ban --node n1"
PROMOTE = "n2$ crm_resource --resource c --meta --delete-parameter target-role"
# For each action, the steps before and after the configuration.
COMMON = {
    "probe": (["answer monitor of a on n1 once with {result} ..."], []),
    "start": (["answer start of a on n1 once with {result} ..."], []),
    "every-start": (["answer start of a with {result} ..."], []),
    "monitor": ([], ["answer monitor of a on n1 once with {result}"]),
    "reload": ([], ["answer reload-agent of a on n1 once with {result} ...", "n2$ crm_resource --resource a --set-parameter colour -v blue"]),
    # This makes n2 the DC on both stacks. Fencing the DC would lose the rest of its transition.
    "stop": (["leave n1", "start n1"], ["answer stop of a on n1 once with {result} ...", LEAVE]),
}
ACTIONS = {
    "primitive": COMMON | {name: ([], [f"answer {name} of a once with {{result}} ...", LEAVE]) for name in ("migrate_to", "migrate_from")},
    # Whether the other members start before the probe's result is known would depend on timing.
    "group": COMMON | {"probe": (["n2$ crm_attribute --name stop-all-resources --update true", *COMMON["probe"][0]],
                                 ["n2$ crm_attribute --name stop-all-resources --delete"])},
    "promotable": {name: (before, [PROMOTE, *after]) for name, (before, after) in COMMON.items()} | {
        # Pacemaker would announce a second demotion of a promoted instance; see `forgotten-monitor`.
        "stop": COMMON["stop"],
        "unpromoted-monitor": ([], [PROMOTE, "answer monitor of a on n2 once with {result} ..."]),
        "promote": ([], ["answer promote of a on n1 once with {result} ...", PROMOTE]),
        "demote": ([], [PROMOTE, "answer demote of a on n1 once with {result} ...", LEAVE + " --promoted"]),
        "notify": ([], [PROMOTE, "answer notify of a on n1 with {result} ...", "fail a on n1"])},
}


def scenarios():
    """Yields one scenario for each shape, action and result, with a name such as `group-stop-1`."""
    for shape, (top, statements) in SHAPES.items():
        configuration = ["primitive fence stonith:fence_lab params pcmk_host_list='n1 n2'", "location away fence inf: n2",
                         "op_defaults timeout={timeout}s", *statements]
        for action, (before, after) in ACTIONS[shape].items():
            # The last wait is longer than the pause before a retry.
            text = "\n".join([*before, "configure", *(f"    {line}" for line in configuration), *after, "wait 6 s"])
            for result in RESULTS:
                # A start that claims success without doing anything would be repeated for ever.
                if action != "every-start" or result not in (0, 190):
                    name = f"{shape}-{action}-{result}"
                    settings = "".join(f"differs {key}\n" for key, patterns in DIFFERENCES.items() if is_chosen(name, patterns))
                    yield Scenario(name, settings + text.format(
                        top=top, result=result, timeout=4 if result == "hang" else 20, meta="meta allow-migrate=true" * ("migrate" in action)))


def compared_calls(scenario, steps):
    """Returns the agent calls among the results of each step. Where a difference is documented, only the fencing must be the same."""
    return [[line for line in lines if line.startswith("- ") and ("differs" not in scenario.settings or " fencing " in line)] for lines in steps]
