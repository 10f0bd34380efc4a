"""A node is fenced once, every node learns the result, and fencing is retried until it succeeds."""
import time

import services
from changes import setting
from scenarios.scenario import expect, expect_one_fencing, scenario


def fence_on_request(trial, target, by):
    cluster, began = trial.cluster, time.monotonic()
    status, text = cluster.operate(by, "node", "fence", target, timeout=40)
    expect(trial, status == 0, f"`node fence {target}` on {by} fails: {text}")
    cluster.settle(30, f"after {target} was fenced on request")
    expect_one_fencing(trial, target, began)


@scenario("fence-on-request", "`node fence` fences the DC or another node exactly once, and reports success")
def on_request(trial):
    cluster = trial.cluster
    controller = cluster.controller()
    fence_on_request(trial, controller, next(name for name in cluster.names if name != controller))
    controller = cluster.controller()
    fence_on_request(trial, next(name for name in cluster.names if name != controller), controller)


@scenario("stop-fails", "a DC with a failed stop is fenced once, and the resource recovers")
def stop_fails(trial):
    cluster, began = trial.cluster, time.monotonic()
    controller = cluster.controller()
    other = next(name for name in cluster.names if name != controller)
    service = next((name for name in services.ALONE if cluster.truth.active().get(name) == {controller}), None)
    if not service:
        service = "s8"
        cluster.operate(other, "resource", "move", service, controller)
        cluster.settle(20, "after a move")
    cluster.truth.set(f"stop-fails-{service}")
    cluster.operate(other, "resource", "stop", service)
    cluster.wait(10, lambda: list(cluster.truth.fencings(began, "done")))
    cluster.truth.unset_all()
    cluster.operate(other, "resource", "start", service)
    cluster.settle(30, "after a stop that failed")
    expect_one_fencing(trial, controller, began)


def broken_device(trial, seconds, is_busy):
    """A node dies while no fence device works."""
    cluster = trial.cluster
    cluster.truth.set("fencing-fails")
    cluster.machines["n2"].cut_power(None)
    end, count = time.monotonic() + seconds, 0
    while time.monotonic() < end:
        if is_busy:
            count += 1
            cluster.change("n1", [setting("busy", count)])
        time.sleep(0.3)
    cluster.truth.unset("fencing-fails")
    began = time.monotonic()

    def down():
        return [name for name in services.SINGLE if not cluster.truth.active().get(name)]

    cluster.wait(30, lambda: not down())
    expect(trial, not down(), f"30 s after the fence device works again, no node runs {', '.join(down())}")
    cluster.timeline.note("harness", f"services back {time.monotonic() - began:.1f} s after the repair")


@scenario("fence-gives-up", "a fence device that fails for 8 s while the configuration changes only delays recovery")
def busy_repair(trial):
    broken_device(trial, 8, is_busy=True)


@scenario("fence-gives-up-quietly", "a fence device that fails for 65 s in an idle cluster only delays recovery")
def quiet_repair(trial):
    broken_device(trial, 65, is_busy=False)


@scenario("back-at-once", "a node that restarts at once ignores the result of its earlier fencing", 3)
def back_at_once(trial):
    cluster = trial.cluster
    for attempt, boot in enumerate((0, 0.4, 0.7, 1.0, 0.2)):
        controller = cluster.controller()
        target = [name for name in cluster.names if name != controller][attempt % (len(cluster.names) - 1)]
        machine, began = cluster.machines[target], time.monotonic()
        machine.cut_power(None)
        cluster.wait(10, lambda: list(cluster.truth.fencings(began, "begins")))
        # The DC is paused while its fence agent finishes, so it learns the result only after the node is back.
        cluster.machines[controller].pause(True)
        cluster.wait(5, lambda: list(cluster.truth.fencings(began, "done")))
        machine.start()
        time.sleep(0.4 + boot)
        cluster.machines[controller].pause(False)
        if not cluster.settle(30, f"after {target} came back at once") or trial.violations.entries:
            return
