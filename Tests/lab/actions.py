"""The words of scenarios: what each does to a cluster."""
import contextlib
import os
import re
import time

import view
from journal import Journal
from relations import Relations

CRM = "/usr/lib/lab/crm"
# So often, ten times a second, nothing new may be seen until all is quiet: for longer than the shortest interval of monitors in scenarios,
# 1 s. Looks are counted and not seconds: who gets no processor to look has nothing to say about the others.
QUIET = {"lockstep": 14, "pacemaker": 22}
# What agents are told in every call.
USUAL = {
    "OCF_EXIT_REASON_PREFIX", "OCF_OUTPUT_FORMAT", "OCF_RA_VERSION_MAJOR", "OCF_RA_VERSION_MINOR", "OCF_ROOT", "OCF_RESOURCE_PROVIDER",
    "OCF_RESOURCE_TYPE", "OCF_RESKEY_crm_feature_set", "OCF_RESKEY_CRM_meta_on_node", "OCF_RESKEY_CRM_meta_on_node_uuid",
    "OCF_RESKEY_CRM_meta_clone"}
TAKE_OVER = f"""set -e
cibadmin --query >/tmp/before.xml
cp /tmp/before.xml /tmp/after.xml
cat >/tmp/lines.crm
CIB_file=/tmp/after.xml {CRM} -F configure load update /tmp/lines.crm
status=0
crm_diff --no-version --original /tmp/before.xml --new /tmp/after.xml >/tmp/patch.xml || status=$?
[ $status = 0 ] || cibadmin --patch --xml-file /tmp/patch.xml
"""


class Stage:
    """A scenario on its cluster. `play` does one step and returns the lines of what came of it."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.journal = Journal(f"{cluster.shared}/calls")
        self.relations, self.seen = Relations(), {}
        self.groups = []

    def begin(self):
        """Starts all nodes and waits until they are a cluster."""
        for name in self.cluster.machines:
            self.cluster.power_on(name)
        for name in self.cluster.machines:
            self.cluster.start_daemons(name)
        if not self._all_online(180):
            raise RuntimeError("no cluster came to be: " + self.cluster.tail("n1"))
        self.outcome()

    # The words.

    def play(self, step):
        """Does what a step says; ValueError when no word is like that."""
        words = step.words.removesuffix(" ...")
        for pattern, action in WORDS.items():
            match = re.fullmatch(pattern, words)
            if match:
                answers = action(self, step, **match.groupdict()) or []
                if words != step.words:
                    return answers
                if action in (Stage.fail, Stage.appear) and any(interval == "2s" for _, _, interval in self.journal.known):
                    # Such a monitor may ask later than all would count as quiet.
                    time.sleep(1)
                return answers + self.outcome()
        raise ValueError(f"\"{step.words}\" is no step; docs/scenarios.md lists them")

    def configure(self, step):
        """Lines of the crm shell, added to the configuration."""
        done = self.cluster.on(self._viewer(), "sh", "-c", TAKE_OVER, text="\n".join(step.block) + "\n")
        return self._taken_over(done)

    def load(self, step):
        """A whole <cib> or <configuration> in the place of the present one."""
        text = "\n".join(step.block)
        scope = [] if text.startswith("<cib") else ["--scope", "configuration"]
        return self._taken_over(self.cluster.on(self._viewer(), "cibadmin", "--replace", *scope, "--xml-pipe", text=text))

    def _taken_over(self, done):
        self.refresh_relations()
        if done.returncode == 0:
            return []
        print(f"{self.cluster.scenario.name}: {done.stdout}{done.stderr}", flush=True)
        return ["| refused"]

    def refresh_relations(self):
        """Constraints may have changed."""
        self.relations = Relations.read(self.cluster.on(self._viewer(), "cibadmin", "--query", "--scope", "configuration").stdout)

    def command(self, step, node, command, user=None, mark="$"):
        """A command on a node; `?` shows what it prints, and both show a status that is not 0."""
        done = self.cluster.on(node, "sh", "-c", command, user=user, text="\n".join(step.block), limit=60)
        lines = [f"| {line}".rstrip() for line in done.stdout.splitlines()] if mark == "?" else []
        if os.environ.get("LAB_LOUD"):
            print(f"{self.cluster.side} {node}$ {command}: {done.returncode}\n{done.stdout}{done.stderr}", flush=True)
        self.refresh_relations()
        # A node that was fenced meanwhile gives no answer, or its command was ended with it.
        return lines + ([f"| status {done.returncode}"] if done.returncode > 0 and self.cluster.machines[node].pid else [])

    def kill(self, _step, node):
        """The node loses its power."""
        self.cluster.power_off(node)
        self._wait_for(lambda: self._is_gone(node))

    def start(self, _step, node):
        """The node gets power if it has none, and starts its daemons."""
        if not self.cluster.machines[node].pid:
            self.cluster.power_on(node)
            self.cluster.cut(self.groups) if self.groups else None
        self.journal.begin_anew(node)
        self.cluster.start_daemons(node)
        self._all_online(20)

    def leave(self, _step, node):
        """The cluster's daemons are stopped as by the init system."""
        if not self.cluster.stop_daemons(node):
            # As long as a service there cannot be stopped, for one.
            self.cluster.crash_daemons(node)
            return ["| does not end"]
        self._wait_for(lambda: self._is_gone(node))
        return []

    def crash(self, _step, node):
        """The cluster's daemons die; the services run on."""
        self.cluster.crash_daemons(node)
        self._wait_for(lambda: self._is_gone(node))

    def cut(self, _step, groups):
        """The network is parted: `cut n1 | n2 n3`."""
        self.groups = [group.split() for group in groups.split("|")]
        self.cluster.cut(self.groups)
        lonely = [name for name in self.cluster.machines if name not in max(self.groups, key=len)]
        self._wait_for(lambda: all(self._is_gone(name) for name in lonely if self.cluster.machines[name].pid))

    def heal(self, _step):
        """Everybody hears everybody again."""
        self.groups = []
        self.cluster.cut([list(self.cluster.machines)])
        self._all_online(20)

    def fail(self, _step, resource, node=None):
        """The service has ended, and nobody was told; without a node, on the first one where it runs."""
        for name in [node] if node else self.cluster.running():
            with contextlib.suppress(FileNotFoundError):
                os.unlink(f"{self.cluster.shared}/state/{name}/{resource}")
                return

    def appear(self, _step, resource, node):
        """The service runs, and the cluster did not start it."""
        path = f"{self.cluster.shared}/state/{node}/{resource}"
        with open(path, "w", encoding="ascii") as file:
            file.write("started\n")
        os.chmod(path, 0o666)

    def answer(self, _step, operation, resource, answer, node=None, once=None):
        """Agents answer this from now on, or `once`: an exit status, perhaps with a reason, or `hang`."""
        path = f"{self.cluster.shared}/answers/{resource}.{operation}" + (f".{node}" if node else "") + (".once" if once else "")
        with open(path, "w", encoding="ascii") as file:
            file.write(answer + "\n")
        os.chmod(path, 0o644)
        if once and operation == "monitor":
            # A monitor with a longer interval than all is quiet for will ask later.
            self._wait_for(lambda: not os.path.exists(path), 5)

    def mend(self, _step):
        """All agents work again."""
        for name in os.listdir(f"{self.cluster.shared}/answers"):
            os.unlink(f"{self.cluster.shared}/answers/{name}")

    def pause(self, _step, seconds):
        """Time passes."""
        time.sleep(float(seconds))

    def environment(self, _step, operation, resource, node, whole=None):
        """What the agent was told in the last such call; `whole`: also what is empty, and what is the same in every call."""
        path = f"{self.cluster.shared}/environment/{node}.{resource}.{operation}"
        if not os.path.exists(path):
            return ["| no such call"]
        with open(path, encoding="utf-8") as file:
            text = file.read()
        found = sorted(re.findall(r"^export (OCF_\w+)='?(.*?)'?$", text, re.MULTILINE))
        if whole:
            return [f"| {name}={value}".rstrip() for name, value in found]
        lines = []
        for name, value in found:
            if "_notify_" in name:
                # Which of the instances has which number means nothing, nor does the order in which they are told.
                value = " ".join(sorted(re.sub(r":\d+$", "", word) for word in value.split()))
            if value and name not in USUAL:
                lines.append(f"| {name.replace('OCF_RESKEY_CRM_meta_', '')}={value}")
        return lines

    # Waiting and looking.

    def outcome(self):
        """What came of a step, once all is quiet, and has stayed so while we looked; ValueError when that never comes."""
        for _ in range(3):
            self._settle()
            seen = self._view()
            if not self.journal.read():
                break
        else:
            raise ValueError(f"it never becomes quiet: {[call.text() for call in self.journal.calls][-6:]}")
        lines = self.journal.take(self.relations) + view.changes(self.seen, seen)
        self.seen = seen
        return lines

    def _viewer(self, absent=None):
        """The node that is asked: of the largest part of the cluster, the first that runs, but not the `absent` one."""
        running = [name for name in self.cluster.running() if name != absent]
        groups = [[name for name in group if name in running] for group in self.groups] or [running]
        return min(max(groups, key=len), default="n1")

    def _view(self, absent=None):
        if not self.cluster.running():
            return {"cluster": "cluster: nobody is there"}
        text = self.cluster.on(
            self._viewer(absent), "crm_mon", "--one-shot", "--output-as=xml", "--include=all", "--inactive").stdout
        return view.read(text)

    def _is_gone(self, node):
        """Whether the others know that it is no member; nobody does when there are none."""
        if not [name for name in self.cluster.running() if name != node]:
            return True
        line = self._view(node).get(f"node {node}", "online")
        return "offline" in line or "unclean" in line

    def _wait_for(self, condition, seconds=15):
        self.cluster.wait(seconds, condition)

    def _all_online(self, seconds):
        def is_whole():
            text = self.cluster.on(self._viewer(), "crm_mon", "--one-shot", "--output-as=xml").stdout
            return text.count('online="true"') == len(self.cluster.running()) and 'pending="true"' not in text
        return self.cluster.wait(seconds, is_whole)

    def _settle(self, limit=600):
        """Waits until the agents have had nothing new to do for a while, and the controller has none either; so many looks at most."""
        quiet = 0
        for _ in range(limit):
            quiet += 1
            for name, machine in self.cluster.machines.items():
                self.journal.forget(name, machine.pid)
            if self.journal.read() or self.journal.is_busy():
                quiet = 0
            elif quiet > QUIET[self.cluster.side]:
                if self._is_idle():
                    return
                quiet -= 3
            time.sleep(0.1)

    def _is_idle(self):
        if not self.cluster.running():
            return True
        viewer = self._viewer()
        controller = self.cluster.on(viewer, "crmadmin", "--dc_lookup", "--quiet", "--timeout=3s").stdout.strip()
        if controller not in self.cluster.machines:
            return False
        return "S_IDLE" in self.cluster.on(viewer, "crmadmin", "--status", controller, "--timeout=3s").stdout


NODE = r"(?P<node>n\d)"
WORDS = {
    r"configure": Stage.configure,
    r"load": Stage.load,
    rf"((?P<user>\w+)@)?{NODE}(?P<mark>[$?]) (?P<command>.+)": Stage.command,
    rf"kill {NODE}": Stage.kill,
    rf"start {NODE}": Stage.start,
    rf"leave {NODE}": Stage.leave,
    rf"crash {NODE}": Stage.crash,
    r"cut (?P<groups>n\d[n\d |]*)": Stage.cut,
    r"heal": Stage.heal,
    rf"fail (?P<resource>\S+)( on {NODE})?": Stage.fail,
    rf"appear (?P<resource>\S+) on {NODE}": Stage.appear,
    rf"answer (?P<operation>\S+) of (?P<resource>\S+)( on {NODE})?(?P<once> once)? with (?P<answer>.+)": Stage.answer,
    r"mend": Stage.mend,
    r"wait (?P<seconds>\d+) s": Stage.pause,
    rf"(?P<whole>whole )?environment of (?P<operation>\S+) (?P<resource>\S+) on {NODE}": Stage.environment,
}
