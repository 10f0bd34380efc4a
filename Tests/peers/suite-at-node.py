"""Runs one of Pacemaker's suites against the daemons on this node: suite-at-node.py SOURCE attrd|fencing [PATTERN]. The suites normally start a
standalone daemon for each test. Here the daemon is part of a cluster, so invented node names are replaced with real ones, and fence devices and
levels are configured in the CIB instead of being registered. Checks of the daemon's log are left out. Prints one line per test, and exits 1 if
any failed."""
import importlib.machinery
import importlib.util
import re
import shlex
import subprocess
import sys
import time
import types
import xml.sax.saxutils

BUILDERS = {
    "attrd": ["basic", "multiple_query", "regex", "utilization", "sync_point"],
    "fencing": ["standalone", "custom_timeout", "fence_merge", "fence_no_merge", "unfence", "unfence_on_target", "nodeid", "remap",
                "query", "metadata", "validate"]}
# Node names that the suites invent, and the real nodes that replace them.
NODES = {"cluster1": "n1", "cluster2": "n2"}


def load(source, suite):
    """Loads the suite as a module, with the values that Pacemaker's build would provide."""
    sys.dont_write_bytecode = True
    sys.path.insert(0, f"{source}/python")
    options = types.SimpleNamespace(SCHEMA_DIR="/usr/share/pacemaker", DAEMON_DIR="/usr/lib/pacemaker", _BUILD_DIR="/nowhere",
                                    LOG_DIR="/var/log/pacemaker", COROSYNC_CONFIG_FILE="/etc/corosync/corosync.conf")
    sys.modules["pacemaker.buildoptions"] = types.SimpleNamespace(BuildOptions=options)
    sys.modules.setdefault("psutil", types.SimpleNamespace(process_iter=lambda *_: []))
    loader = importlib.machinery.SourceFileLoader("suite", f"{source}/cts/cts-{suite}.in")
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("suite", loader))
    loader.exec_module(module)
    # Tests that act on "this node" get the other node as their target, because a fenced node could not continue the suite.
    module.localname = lambda: "n2"
    return module


def call(*words):
    """Runs a command and prints any failure."""
    answer = subprocess.run(words, capture_output=True, text=True, check=False)
    if answer.returncode:
        print(f"    {' '.join(words)[:200]}: {answer.returncode} {answer.stderr.strip()[:200]}")


class Configuration:
    """Configures in the CIB what `stonith_admin` would register."""

    def __init__(self):
        self.levels = {}

    def take(self, words):
        """Carries out a command that registers or removes a device or level, and returns False for any other command."""
        given = {letter: [words[index + 1] for index, word in enumerate(words) if word == letter] for letter in
                 ("-R", "-D", "-r", "-d", "-a", "-o", "-i", "-v")}
        if given["-R"]:
            self._add(given["-R"][0], given["-a"][0], [option.split("=", 1) for option in given["-o"]])
        elif given["-D"]:
            call("cibadmin", "-D", "-o", "resources", "-X", f'<primitive id="{given["-D"][0]}"/>')
        elif given["-r"] or given["-d"]:
            self._change_level(*(given["-r"] or given["-d"]), given["-i"][0], given["-v"])
        else:
            return False
        time.sleep(0.5)
        return True

    @staticmethod
    def _add(device, agent, options):
        pairs = "".join(f'<nvpair id="{device}-{name}" name="{name}" value={xml.sax.saxutils.quoteattr(value)}/>' for name, value in options)
        gate = f'<nvpair id="{device}-gate" name="provides" value="unfencing"/>' if "unfence" in agent else ""
        call("cibadmin", "-C", "-o", "resources", "-X",
             f'<primitive id="{device}" class="stonith" type="{agent}"><instance_attributes id="{device}-p">{pairs}</instance_attributes>'
             f'<meta_attributes id="{device}-m">{gate}</meta_attributes></primitive>')

    def _change_level(self, target, index, devices):
        name = f"level-{re.sub(r'[^a-z0-9]', '-', target)}-{index}"
        if not devices:
            self.levels.pop(name)
            return call("cibadmin", "-D", "-X", f'<fencing-level id="{name}"/>')
        self.levels[name] = self.levels.get(name, []) + devices
        where = f'target-pattern="{target[1:]}"' if target[0] == "@" else f'target="{target}"'
        return call("cibadmin", "-M", "-c", "-o", "configuration", "-X", f'<fencing-topology><fencing-level id="{name}" {where} index="{index}" '
                    f'devices="{",".join(self.levels[name])}"/></fencing-topology>')

    def clear(self):
        """Removes all devices, levels and fencing history."""
        self.levels = {}
        subprocess.run(["cibadmin", "-D", "--xpath", "//fencing-topology"], capture_output=True, check=False)
        call("cibadmin", "-R", "-o", "resources", "-X", "<resources/>")
        call("stonith_admin", "-H", "*", "-c")


def run(test, configuration):
    """Returns a description of the failure, or an empty string if the test passes."""
    for command in test._cmds:  # pylint: disable=protected-access
        for part in ("args", "stdout_match"):
            for name, ours in NODES.items():
                command[part] = command[part] and command[part].replace(name, ours)
        command["env"] = command["env"] and {key: NODES.get(value, value) for key, value in command["env"].items()}
        # One program escapes embedded XML, and the other uses a CDATA section.
        if "--metadata" in command["args"]:
            command["stdout_match"] = command["stdout_match"] and "(<|&lt;)" + command["stdout_match"][1:]
        if command["cmd"].startswith("fence_"):
            command["validate"] = False
    for number, command in enumerate(test._cmds, 1):  # pylint: disable=protected-access
        if command["cmd"] == "stonith_admin" and configuration.take(shlex.split(command["args"])):
            continue
        try:
            test.run_cmd(command)
        except Exception as error:  # pylint: disable=broad-exception-caught
            return f"step {number}, {command['cmd']} {command['args']}: {type(error).__name__} {str(error)[:400]}"
    return ""


def forget_attributes(test):
    """Each test expects a daemon without attributes."""
    names = {name for command in test._cmds for name in re.findall(r"--name (\S+)", command["args"])}  # pylint: disable=protected-access
    for name in names:
        for node in NODES.values():
            call("attrd_updater", "--name", name, "-D", "--node", node)


def main():
    source, suite, *pattern = sys.argv[1:]
    module = load(source, suite)
    tests = (module.AttributeTests if suite == "attrd" else module.FenceTests)(verbose=False, logdir="/tmp")
    for name in BUILDERS[suite]:
        getattr(tests, f"build_{name}_tests")()
    # The standalone tests do not apply to a daemon in a cluster. The test that fences a node runs last.
    chosen = [test for test in tests._tests if re.search("".join(pattern), test.name)  # pylint: disable=protected-access
              and not test.name.startswith("standalone_")]
    chosen.sort(key=lambda test: test.name == "cpg_supply_nodeid")
    configuration, failures = Configuration(), 0
    if suite == "fencing":
        call("crm_attribute", "--name", "acknowledged-risks", "--update", "storage-fencing")
    for test in chosen:
        fault = run(test, configuration)
        failures += bool(fault)
        print(f"{'FAILED' if fault else 'passed'} {test.name} {fault}".rstrip(), flush=True)
        if suite == "fencing":
            configuration.clear()
        else:
            forget_attributes(test)
    print(f"{len(chosen) - failures} of {len(chosen)} tests of cts-{suite} pass")
    return int(failures > 0)


sys.exit(main())
