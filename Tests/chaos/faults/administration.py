"""Administrative actions on a running cluster. None of them may cause harm."""

import services
from faults.kind import kind
from faults.machines import wait_until_back


@kind("stop-node", weight=2, is_harmless=True)
def stop_node(fault, cluster):
    """Stops a node cleanly and starts it again soon afterwards."""
    machine = cluster.machines[fault.node]
    machine.expect_stop(fault.rng.uniform(0.1, 4))
    code, text = cluster.ask(fault.node, "POST", "/v1/shutdown")
    fault.note(cluster, f"{fault.node}: {'begins' if code == 200 else text[:100]}")
    if code != 200:
        machine.expect_no_stop()
        return
    while machine.pid() and not fault.repairing.is_set():
        fault.wait(0.1)
    wait_until_back(fault, machine)


@kind("standby", is_harmless=True, needs_machine=False)
def standby(fault, cluster):
    fault.note(cluster, fault.node)
    cluster.operate(fault.others(cluster)[0], "node", "standby", fault.node)
    fault.wait(fault.rng.uniform(1, 5))
    cluster.operate(fault.node, "node", "online", fault.node)


@kind("move", is_harmless=True, needs_machine=False)
def move(fault, cluster):
    service = fault.rng.choice(services.MOVABLE)
    fault.note(cluster, f"{service} to {fault.node}")
    cluster.operate(fault.node, "resource", "move", service, fault.node)
    fault.wait(fault.rng.uniform(0, 3))
    cluster.operate(fault.node, "resource", "clear", service)


@kind("clock-jump", is_harmless=True, needs_machine=False)
def clock_jump(fault, cluster):
    """Moves one node's wall clock forwards or backwards by minutes, hours or days."""
    offset = fault.rng.choice([-1, 1]) * fault.rng.choice([90, 3 * 3600, 86400 * fault.rng.randint(1, 4000)])
    fault.note(cluster, f"{fault.node} by {offset} s")
    cluster.machines[fault.node].set_clock(offset)
    fault.wait(fault.rng.uniform(1, 10))
    cluster.machines[fault.node].set_clock(0)


@kind("new-address", is_harmless=True, needs_machine=False)
def new_address(fault, cluster):
    """Changes a node's address in corosync.conf and reloads all nodes. The old address stays on the interface."""
    link = fault.rng.randrange(cluster.network.links)
    address = cluster.network.next_address(fault.node, link)
    fault.note(cluster, f"{fault.node} is {address} on link {link} from now on")
    cluster.network.readdress(fault.node, link, address)
    cluster.write_configuration()
    for machine in cluster.machines.values():
        machine.reload()
