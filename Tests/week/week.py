"""Carries out a plan of events on a pair, and sums up the results."""
import argparse
import contextlib
import os
import shutil
import signal
import sys
import threading
import time
import traceback
from collections import Counter

from harness import require, write_file
from harness.sandbox import result_from_sandbox
from week import debs, events
from week.checker import Abandoned, Checker
from week.pair import Pair, run_as_administrator
from week.services import MONITOR_INTERVAL, SERVICES

# The seconds that the services have for their first start.
FIRST_START = 180


class Week:
    """Begins when all services of the pair are running. `timeline` has (moment, text) pairs, on the monotonic clock."""

    def __init__(self, pair, options):
        self.pair, self.timeline, self.events, self.failed_commands = pair, [], [], []
        self.began, self.ended, self._options = time.monotonic(), None, options
        pair.start_clients(options.services)
        self.checker = Checker(pair, FIRST_START, self.log)
        self.checker.is_repairing = False

    def wait_for_services(self):
        timer = threading.Timer(FIRST_START + 1, self.checker.abandon, ["the services did not start"])
        timer.daemon = True
        timer.start()
        self.checker.wait_until_settled(self._options.services)
        timer.cancel()
        self.checker.patience, self.checker.is_repairing, self.began = self._options.patience, True, time.monotonic()

    def log(self, text):
        self.timeline.append((time.monotonic(), text))
        line = f"{time.monotonic() - self.began:7.1f}  {text}"
        write_file("/tmp/timeline.log", f"{time.strftime('%T')} {line}\n", "a")
        if self._options.verbose or text.startswith("VIOLATION"):
            print(f"{line}\n", end="", flush=True)

    def host_of(self, event):
        return self.checker.host_of(event.service)

    def active_host(self):
        """Returns the host that runs the most services."""
        return Counter(map(self.checker.host_of, self._options.services)).most_common(1)[0][0]

    def type(self, event, host, command, may_fail=False):
        """Returns whether the command succeeded. A failure is reported but is no violation, because the cluster may have been faster."""
        self.log(f"{event}: {host.name}# {command}")
        result = run_as_administrator(host, command)
        if result.returncode != 0 and not may_fail:
            self.failed_commands.append(f"{event} failed with status {result.returncode}: {' / '.join(result.stdout.strip().splitlines()[-3:])}")
            self.log(self.failed_commands[-1])
            if result.returncode in (126, 127):
                self.checker.abandon(self.failed_commands[-1])
        return result.returncode == 0

    def live_through_events(self):
        options = self._options
        self.events = events.plan(options.seed, options.events, options.kinds, options.services, options.rest)
        for event in self.events:
            threading.Thread(target=self._perform, args=[event], daemon=True).start()
        for event in self.events:
            event.is_over.wait()
            if event.number % events.DAY == 0 and event.began:
                print(f"  {event.number} events in {time.monotonic() - self.began:.0f} s", flush=True)
        self.checker.wait_until_settled(options.services)
        self.ended = time.monotonic()

    def _perform(self, event):
        try:
            for earlier in self.events[:event.number - 1]:
                if earlier.locks & event.locks:
                    earlier.is_over.wait()
            self.checker.wait_until_settled(event.services)
            time.sleep(event.rest)
            self.checker.wait_until_settled(event.services)
            if event.kind.starts and event.service:
                self._wait_for_agent(event)
            event.began = time.monotonic()
            self.checker.set_worked_on(event.services, True, event.kind.starts)
            event.kind.act(self, event)
            self.checker.set_worked_on(event.services, False, event.kind.starts)
            self.checker.wait_until_settled(event.services)
        except Abandoned:
            pass
        except Exception:  # Otherwise it would end only its thread.
            self.checker.abandon(f"the harness failed in {event}: {traceback.format_exc()}")
        finally:
            event.is_over.set()

    def _wait_for_agent(self, event):
        """A server answers seconds before its OCF agent notices. A restart by hand would make that start fail, and then start the server
        on a node that it has left, where neither Lockstep nor Pacemaker looks for it."""
        path = event.service.agent.split()[0].replace("ocf:", "resource.d/").replace(":", "/")
        while self.host_of(event).run("pgrep", "--full", f"{path} start$").returncode == 0:
            time.sleep(0.2)
            self.checker.wait_until_settled(event.services)

    def move_services(self):
        """Requires each host in turn to take over all services, without a cleanup."""
        first = self.active_host()
        for host in (first, self.pair.other(first)):
            self.checker.required_host = self.pair.other(host)
            self.checker.set_worked_on(self._options.services, False)
            self.type("the final check", host, f"crm_standby --node {host.name} --update on")
            self.checker.wait_until_settled(self._options.services)
            self.type("the final check", host, f"crm_standby --node {host.name} --update off")

    def last_event(self, service, moment):
        """Returns the latest event before a moment that affected the service, or any service if that is None."""
        begun = [event for event in self.events if event.began and event.began <= moment and (not service or service in event.services)]
        return max(begun, key=lambda event: event.began, default=None)

    def outages(self):
        """Returns the outages that the clients have seen during the events, each with the kind of the event that preceded it."""
        found, ended = [], self.ended or time.monotonic()
        for service, client in self.pair.clients.items():
            for begin, end in client.outages():
                if self.began < begin < ended:
                    # A request that was under way when the event began can fail too.
                    event = self.last_event(service, min(begin + 1, end))
                    needed_repair = any(begin < moment < end and text == f"the administrator repairs {service.name}" for moment, text in self.timeline)
                    found.append({"service": service.name, "kind": event.kind.name if event else "none", "seconds": min(end, ended) - begin,
                                  "needed repair": needed_repair})
        return found


def add_options(parser, seed, patience, choices=SERVICES):
    def some_of(known):
        def parse(text):
            if unknown := set(text.split(",")) - set(known):
                raise argparse.ArgumentTypeError(f"unknown name {min(unknown)}; choose from {', '.join(known)}")
            return [value for name, value in known.items() if name in text.split(",")]
        return parse

    services = {service.name: service for service in choices}
    parser.add_argument("--seed", type=int, default=seed)
    parser.add_argument("--events", type=int, default=300, help="the number of events (300)")
    parser.add_argument("--kinds", type=some_of({name: name for name in events.KINDS}), default=list(events.KINDS), help=f"some of {', '.join(events.KINDS)}")
    parser.add_argument("--services", type=some_of(services), default=choices, help=f"some of {', '.join(services)}")
    parser.add_argument("--patience", type=float, default=patience, help=f"the seconds after which the administrator repairs a service ({patience})")
    parser.add_argument("--rest", type=float, default=MONITOR_INTERVAL,
                        help=f"the longest pause before an event, in seconds; {MONITOR_INTERVAL} makes events independent of the monitors' rhythm")
    parser.add_argument("--verbose", action="store_true", help="show every event")
    parser.add_argument("--keep", action="store_true", help="keep the logs even if nothing went wrong")


def run_on_pair(work, binaries, set_up, keeps):
    """In a sandbox, calls `set_up(pair)` and then `work(pair, what set_up returned)`, and returns the result, which must be JSON.

    The logs are kept if `keeps(result)` is true. `binaries` is None for Pacemaker.
    """
    require("/lib/systemd/systemd", "apt-get", "dbus-daemon", "fence_ipmilan", "fuser", "ifup", "ipmi_sim", "ipmitool", "logrotate", "nft", "socat",
            f"{binaries}/lockstepd" if binaries else "pacemakerd")
    packages = debs.fetch()
    # The sandbox has its own /tmp, but still sees the directories that such variables name.
    os.environ.update(LOCKSTEP_WEEK_BINARIES=binaries or "", LOCKSTEP_WEEK_PACKAGES=debs.CACHE)
    signal.signal(signal.SIGTERM, signal.default_int_handler)

    def in_sandbox():
        pair = None
        try:
            with open("/tmp/setup.log", "w", encoding="utf-8") as output, contextlib.redirect_stdout(output):
                pair = Pair("/tmp/lab", binaries, packages)
                configuration = set_up(pair)
            return work(pair, configuration)
        finally:
            if pair:
                pair.save_logs("/tmp")

    result, logs = result_from_sandbox(in_sandbox, "week")
    if result is None:
        sys.exit(f"The run did not finish, or failed the final check. Logs are in {logs}.")
    if keeps(result):
        print(f"Logs are in {logs}.", flush=True)
    else:
        shutil.rmtree(logs)
    return result
