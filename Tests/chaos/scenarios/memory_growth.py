"""Long-running daemons do not leak memory."""
import time

from changes import setting
from memory import resident
from scenarios.scenario import expect, scenario

# The growth allowed in the second half of the run, in KiB. Memory is released in pages, so usage always fluctuates a little.
ALLOWED = 2048


@scenario("steady-memory", "thousands of changes and failures do not make the daemons grow")
def steady_memory(trial):
    cluster = trial.cluster
    cluster.truth.set("failures-in-1000", 5)

    def work(seconds):
        end, count = time.monotonic() + seconds, 0
        while time.monotonic() < end:
            count += 1
            cluster.change(cluster.names[count % len(cluster.names)], [setting(f"value-{count % 7}", count)])
            time.sleep(0.02)
        return {name: resident(machine.pid()) for name, machine in cluster.machines.items()}

    before = work(90)
    after = work(90)
    for name in cluster.names:
        growth = after[name] - before[name]
        cluster.timeline.note("harness", f"{name}: {before[name]} KiB, then {after[name]} KiB")
        expect(trial, growth < ALLOWED, f"the daemon of {name} grew by {growth} KiB in 90 s, from {before[name]} KiB")
