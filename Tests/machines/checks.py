"""Progress messages and assertions."""
import time

from harness import wait_until

# Seconds after which a step counts as stuck. It is generous, because the tests do not measure speed.
TIMEOUT = 420


class Failure(Exception):
    pass


def note(text):
    print(f"{time.strftime('%T')} {text}\n", end="", flush=True)  # One write, because several threads report.


def expect(condition, problem):
    if not condition:
        raise Failure(problem)


def wait_for(what, condition, interval=0.2):
    began = time.monotonic()
    expect(wait_until(TIMEOUT, condition, interval), f"timed out waiting for {what}")
    note(f"  waited {time.monotonic() - began:.1f} s for {what}")
