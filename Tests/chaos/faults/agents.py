"""Failing resource agents, resources that cannot be stopped, and fence devices that fail temporarily."""
import services
from faults.kind import kind


def with_control(fault, cluster, control, value, seconds):
    cluster.truth.set(control, value)
    try:
        fault.wait(seconds)
    finally:
        cluster.truth.unset(control)


@kind("failing-agents", is_harmless=True, needs_machine=False)
def failing_agents(fault, cluster):
    seconds = fault.rng.uniform(2, 6)
    fault.note(cluster, f"every fifth monitor and start fails for {seconds:.1f} s")
    with_control(fault, cluster, "failures-in-1000", 200, seconds)


@kind("failing-stop", weight=0.5, needs_machine=False)
def failing_stop(fault, cluster):
    """The resource's node must be fenced."""
    service = fault.rng.choice(services.ALONE)
    fault.note(cluster, f"{service} is asked to stop, and its stop fails")
    cluster.truth.set(f"stop-fails-{service}")
    try:
        cluster.operate(fault.node, "resource", "stop", service)
        fault.wait(3)
    finally:
        cluster.truth.unset(f"stop-fails-{service}")
        cluster.operate(fault.others(cluster)[0], "resource", "start", service)


@kind("failing-fencing")
def failing_fencing(fault, cluster):
    """Makes fencing fail for up to a minute, just when a node needs to be fenced."""
    seconds = fault.rng.choice([fault.rng.uniform(3, 10), 60])
    fault.note(cluster, f"no fence device works for {seconds:.0f} s, and {fault.node} has no power")
    cluster.machines[fault.node].cut_power(fault.rng.uniform(1, 15))
    with_control(fault, cluster, "fencing-fails", 1, seconds)
