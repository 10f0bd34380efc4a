"""Tests of the checks themselves. Each does real harm behind the cluster's back, and returns words that the violation must contain."""
import threading

from harness import wait_until
from week.pair import run_as_administrator
from week.services import SERVICES

SERVICE = next(service for service in SERVICES if service.name == "nginx-ocf")


def _set_maintenance(host, value):
    run_as_administrator(host, f"crm --wait configure property maintenance-mode={value}").check_returncode()


def stopped_service(_, active, __):
    _set_maintenance(active, "true")
    run_as_administrator(active, SERVICE.stop)
    yield "has not recovered"
    run_as_administrator(active, SERVICE.start)


def workers_without_main_process(_, active, __):
    run_as_administrator(active, f"kill -KILL $(cat {SERVICE.pid_file})")
    yield "has the address and the open port"
    run_as_administrator(active, f"fuser --kill {SERVICE.port}/tcp; sleep 1; {SERVICE.start}")


def second_copy(_, __, standby):
    run_as_administrator(standby, SERVICE.start)
    yield "runs on both hosts"
    run_as_administrator(standby, SERVICE.stop)


def second_copy_that_an_event_started(week, _, standby):
    week.checker.set_worked_on([SERVICE], False, starts=True)
    run_as_administrator(standby, SERVICE.start)
    yield "after a command started it"
    run_as_administrator(standby, SERVICE.stop)


def second_address(_, active, standby):
    run_as_administrator(standby, f"ip address add {SERVICE.address}/32 dev lo")
    yield "is on both hosts"
    run_as_administrator(standby, f"ip address delete {SERVICE.address}/32 dev lo")
    _set_maintenance(active, "false")


def fenced_node(week, active, standby):
    run_as_administrator(active, f"stonith_admin --reboot {standby.name}")
    yield "was fenced"
    wait_until(120, week.pair.are_both_online, 1)


def reset_node(week, _, standby):
    standby.reset()
    yield "has reset itself"
    wait_until(120, week.pair.are_both_online, 1)


def banned_node(week, active, standby):
    run_as_administrator(active, f"crm resource ban {SERVICE.name}-group {standby.name}")
    threading.Thread(target=week.move_services, daemon=True).start()
    yield "has not moved"


def run(week):
    """Returns whether every check has noticed its violation, and the client its outages."""
    checker = week.checker
    checker.is_repairing, checker.patience = False, 5
    for test in (stopped_service, workers_without_main_process, second_copy, second_copy_that_an_event_started, second_address, fenced_node,
                 reset_node, banned_node):
        checker.wait_until_settled([SERVICE])
        checker.violations.clear()
        for words in test(week, week.active_host(), week.pair.other(week.active_host())):
            if not wait_until(60, lambda: any(words in violation.text for violation in checker.violations)):
                print(f"FAILED   {test.__name__}: no violation contains \"{words}\"")
                return False
            print(f"noticed  {test.__name__}", flush=True)
    longest = max((outage["seconds"] for outage in week.outages()), default=0)
    print(f"the longest outage that the client saw lasted {longest:.1f} s")
    return longest > checker.patience / 2
