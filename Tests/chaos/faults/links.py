"""Network faults: partitions, one-way links, flapping links and packet loss."""
from faults.kind import kind
from harness.network import both_ways


def silence(fault, cluster, pairs, seconds, text):
    fault.note(cluster, f"{text} for {seconds:.2f} s")
    with cluster.network.dropping(pairs):
        fault.wait(seconds)


def some_seconds(fault):
    return fault.rng.uniform(0.1, fault.rng.choice([1, 8, 8]))


@kind("cut", weight=2, needs_machine=False)
def cut(fault, cluster, seconds=None):
    others = fault.others(cluster)
    side = [fault.node]
    if len(cluster.names) > 3 and fault.rng.random() < 0.4:
        side.append(others.pop())
    pairs = both_ways(side, others)
    silence(fault, cluster, pairs, seconds or some_seconds(fault), f"{' '.join(side)} | {' '.join(sorted(others))}")


@kind("one-way", needs_machine=False)
def one_way(fault, cluster, seconds=None):
    others = fault.others(cluster)
    is_mute = fault.rng.random() < 0.5
    pairs = [(fault.node, other) if is_mute else (other, fault.node) for other in others]
    text = f"{fault.node} cannot send" if is_mute else f"{fault.node} cannot receive"
    silence(fault, cluster, pairs, seconds or some_seconds(fault), text)


@kind("partial-cut", needs_machine=False)
def partial_cut(fault, cluster):
    """Two nodes cannot reach each other, but all others reach both."""
    other = fault.others(cluster)[0]
    silence(fault, cluster, both_ways([fault.node], [other]), some_seconds(fault), f"{fault.node} | {other}")


@kind("short-cut", is_harmless=True, needs_machine=False)
def short_cut(fault, cluster):
    cut(fault, cluster, cluster.token_timeout() * fault.rng.uniform(0.1, 0.7))


@kind("short-one-way", is_harmless=True, needs_machine=False)
def short_one_way(fault, cluster):
    one_way(fault, cluster, cluster.token_timeout() * fault.rng.uniform(0.1, 0.7))


@kind("flapping", is_harmless=True, needs_machine=False)
def flapping(fault, cluster):
    times = fault.rng.randint(2, 8)
    fault.note(cluster, f"{fault.node} | all others, {times} times for a moment")
    pairs = both_ways([fault.node], fault.others(cluster))
    for _ in range(times):
        with cluster.network.dropping(pairs):
            fault.wait(fault.rng.uniform(0.05, 0.35))
        fault.wait(fault.rng.uniform(0.35, 1))


@kind("loss", is_harmless=True, needs_machine=False)
def loss(fault, cluster):
    percent, seconds = fault.rng.choice([5, 10, 20]), fault.rng.uniform(3, 8)
    fault.note(cluster, f"{percent} % to and from {fault.node} for {seconds:.1f} s")
    with cluster.network.dropping(both_ways([fault.node], fault.others(cluster)), percent=percent):
        fault.wait(seconds)


@kind("link-cut", is_harmless=True, needs_machine=False)
def link_cut(fault, cluster):
    """Cuts one of two links. Does nothing in a cluster with a single link."""
    if cluster.network.links < 2:
        return
    link, seconds = fault.rng.randrange(2), fault.rng.uniform(1, 8)
    fault.note(cluster, f"link {link} of {fault.node} for {seconds:.1f} s")
    with cluster.network.dropping(both_ways([fault.node], fault.others(cluster)), links=[link]):
        fault.wait(seconds)
