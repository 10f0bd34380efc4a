"""Runs Pacemaker's cts-exec against the executor on this node: executor-at-node.py SOURCE [PATTERN]

The suite starts a standalone daemon for each test; here one daemon serves them all. Prints one line per test, and exits 1 if any failed.
"""
import contextlib
import io
import re
import subprocess
import sys
import types

# Values that Pacemaker's build would substitute.
PLACES = {"@localstatedir@": "/var", "@CRM_RSCTMP_DIR@": "/run/resource-agents"}
# This test kills Pacemaker's fencer, so it cannot run in a live cluster.
LEFT_OUT = ["stonith_component_fail"]


def load(source):
    """Loads the suite as a module that neither starts nor stops daemons."""
    with open(f"{source}/cts/cts-exec.in", encoding="utf-8") as file:
        text = file.read()
    for word, place in PLACES.items():
        text = text.replace(word, place)
    sys.modules.setdefault("psutil", types.ModuleType("psutil"))
    module = types.ModuleType("suite")
    module.__file__ = f"{source}/cts/cts-exec.in"
    exec(compile(text, module.__file__, "exec"), module.__dict__)  # pylint: disable=exec-used
    module.Test.start_environment = module.Test.clean_environment = lambda _: None
    # Leave out the systemd tests, which need a running systemd.
    module.output_from_command = lambda _: ["ocf", "lsb", "service", "stonith", ""]
    return module


def main():
    source, *pattern = sys.argv[1:]
    tests = load(source).Tests()
    for name in ("generic", "multi_rsc", "negative", "custom", "stress"):
        getattr(tests, f"build_{name}_tests")()
    chosen = [test for test in tests.tests if re.search("".join(pattern), test.name) and test.name not in LEFT_OUT]
    failures = 0
    for test in chosen:
        with contextlib.redirect_stdout(io.TextIOWrapper(io.BytesIO(), "utf-8", write_through=True)) as said:
            test.run()
        failures += bool(test.result_exitcode)
        fault = " ".join(said.buffer.getvalue().decode().split())[:600]
        print(f"FAILED {test.name} {fault}" if test.result_exitcode else f"passed {test.name}", flush=True)
        # The next test expects an executor without registered resources.
        for name in {name for command in test.cmds for name in re.findall(r'-r "?(\w+)', command["args"])}:
            subprocess.run(["cts-exec-helper", "-c", "unregister_rsc", "-r", name], capture_output=True, check=False)
    print(f"{len(chosen) - failures} of {len(chosen)} tests of cts-exec pass")
    return int(failures > 0)


sys.exit(main())
