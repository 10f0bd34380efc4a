"""The resources that the cluster runs, and the check that they are all running."""

DURATIONS = (20, 50, 100, 300)
# Resources that must run on exactly one node. Group members start in the order of their names.
GROUPS = {"ga": ["ga1", "ga2", "ga3"], "gb": ["gb1", "gb2", "gb3"]}
ALONE = [f"s{number}" for number in range(1, 9)]
SINGLE = [member for members in GROUPS.values() for member in members] + ALONE
# Resources that an operator can move without violating a constraint.
MOVABLE = ["ga", "gb", "s6", "s7", "s8"]


def add_resources(count):
    """Adds independent resources to every cluster that is created afterwards."""
    SINGLE.extend(f"extra{number}" for number in range(count))


def configuration(names, truth, group, rng):
    """Returns a crm script with groups, primitives, a clone, a promotable clone, constraints, and a fence device for each node."""
    def service(name, duration, copies="one"):
        return (f"primitive {name} ocf:chaos:Thing params duration={duration} copies={copies} "
                f"op monitor interval={rng.choice([2, 3, 5])}s op start timeout=15s interval=0 op stop timeout=15s interval=0")

    # Thousands of frequent monitors would measure the host rather than the cluster.
    lines = [f"primitive {name} ocf:chaos:Thing params duration=0 copies=one op monitor interval=10min timeout=60s"
             if name.startswith("extra") else service(name, rng.choice(DURATIONS)) for name in SINGLE]
    lines += [f"group {name} {' '.join(members)}" for name, members in GROUPS.items()]
    lines += [
        service("c", 50, "many"), "clone everywhere c",
        service("p", 50, "promoted"), "clone replicated p meta promotable=true promoted-max=1 notify=false",
        "colocation with-s2 inf: s1 s2", "order after-ga ga s3", "colocation apart -50: s3 s4",
        "colocation with-promoted inf: s5 replicated:Master", "order after-promotion replicated:promote s5:start",
        f"location home-of-ga ga 50: {rng.choice(names)}", f"location home-of-gb gb 50: {rng.choice(names)}",
        "rsc_defaults resource-stickiness=100"]
    for name in names:
        # In a pair, each node may try to fence the other at the same time. The delay lets n1 win.
        delay = " pcmk_delay_base=1s" if name == "n1" and len(names) == 2 else ""
        lines.append(f"primitive fence-{name} stonith:fence_chaos params truth={truth.directory} group={group}/{name} "
                     f"target={name} pcmk_host_list={name}{delay}")
    return "\n".join(lines) + "\n"


def missing(active, count):
    """Describes the resources that are not running as they should on `count` healthy nodes, or returns None."""
    wrong = [f"{name} on {', '.join(sorted(active.get(name, []))) or 'no node'}"
             for name in [*SINGLE, "p.promoted"] if len(active.get(name, [])) != 1]
    wrong += [f"{name} on {len(active.get(name, []))} of {count} nodes" for name in ("c", "p") if len(active.get(name, [])) != count]
    return "; ".join(wrong) or None
