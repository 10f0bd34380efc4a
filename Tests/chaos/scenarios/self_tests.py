"""Tests of the checks themselves: they must notice when a fence device or a disk lies."""
from changes import setting
from operators import Promise, broken_promises
from scenarios.scenario import expect, scenario


def expect_notice(trial, words):
    """Expects a violation that contains `words`, and discards it."""
    trial.check_agents(0)
    noticed = [violation for violation in trial.violations.entries if words in violation.text]
    trial.violations.entries.clear()
    expect(trial, noticed, f"the violation was not detected: {words}")


@scenario("lying-fence-device", "the agents notice when a fence device reports success without fencing")
def lying_device(trial):
    cluster = trial.cluster
    cluster.truth.set("fencing-lies")
    cluster.machines["n2"].cut_power(None)
    cluster.wait(15, lambda: any("VIOLATION" in text for _, text in cluster.truth.log()))
    expect_notice(trial, "before n2 was fenced")


@scenario("forgetful-disks", "the durability check notices when an acknowledged change is lost with all disks")
def forgetful_disks(trial):
    cluster = trial.cluster
    operator = trial.operators[0]
    expect(trial, cluster.change("n1", [setting("promise")])[1], "a healthy pair makes no change with quorum")
    operator.promises["promise"] = Promise(True, "n1", trial.cluster.timeline.began)
    for machine in cluster.machines.values():
        machine.cut_power(None)
    for machine in cluster.machines.values():
        machine.disk.format()
        machine.start()
    cluster.wait(30, cluster.is_whole)
    for moment, text in broken_promises(trial.operators, cluster.cib("n1")):
        trial.violations.add(text, moment)
    expect_notice(trial, "lost: promise was set")
