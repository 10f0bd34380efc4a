"""The registry of scenarios, and the assertions that they share."""
from dataclasses import dataclass

SCENARIOS = {}


@dataclass
class Scenario:
    """`play` receives a trial with a healthy cluster and records violations in it. `nodes` is the default cluster size."""
    name: str
    promise: str
    nodes: int
    play: object


def scenario(name, promise, nodes=2):
    """Registers a function as a scenario."""
    def register(play):
        SCENARIOS[name] = Scenario(name, promise, nodes, play)
        return play
    return register


def expect(trial, is_right, text):
    """Records a violation unless `is_right` is true."""
    if not is_right:
        trial.violations.add(text)
    return is_right


def expect_one_fencing(trial, target, since):
    """Checks that the target, and no other node, was fenced exactly once since the given time."""
    done = [(node, by) for _, node, by in trial.cluster.truth.fencings(since, "done")]
    told = ", ".join(f"{node} by {by}" for node, by in done) or "none"
    expect(trial, [node for node, _ in done] == [target], f"{target} should have been fenced once; the fencing actions were: {told}")
