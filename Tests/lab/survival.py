"""What `crm check survive` foretells, beside what happens when a node dies, a link is cut or a fence device does not answer."""
import json
import os
import time

from actions import CRM, Stage

FOLDER = os.path.normpath(f"{os.path.dirname(os.path.abspath(__file__))}/../survival")


def judge(cluster):
    """Plays the steps of a cluster, then loses everything that it has, one after the other: what differs, as lines."""
    trial = Trial(cluster)
    return [f"    {line}" for loss in trial.losses() for line in trial.compare(loss)]


class Trial:
    """A cluster as its file made it."""

    def __init__(self, cluster):
        self.cluster, self.stage = cluster, Stage(cluster)
        self.stage.begin()
        for step in cluster.scenario.steps:
            self.stage.play(step)
        self.away = [name for name, machine in cluster.machines.items() if not machine.daemons]

    def losses(self):
        """All that can be lost, as the command tells it."""
        return [{key: loss[key] for key in ("node", "link", "device") if key in loss} for loss in self._foretold()]

    def compare(self, loss):
        """Loses it, lets it come back, and says where the prophecy was wrong."""
        before = self._running()
        # It is asked anew each time: services may have stayed where the last death brought them.
        foretold = next((each for each in self._foretold() if loss.items() <= each.items()), None)
        if not foretold:
            return [f"{loss}: no longer foretold"]
        self._lose(loss)
        self.stage.outcome()
        after = self._running()
        # Of what is promoted somewhere only that counts.
        counts = {name: bool(promoted) for name, (_, promoted) in before.items()}
        happened = {name: after.get(name, ([], []))[is_promoted] for name, is_promoted in counts.items()}
        self._recover(loss)
        ends = [end["services"] for end in foretold["ends"]]
        if happened in [{name: end.get(name) for name in before} for end in ends]:
            return []
        present = {name: before[name][is_promoted] for name, is_promoted in counts.items()}
        return [f"{loss}", f"    before    {present}", *(f"    foretold  {end}" for end in ends), f"    happened  {happened}"]

    def _foretold(self):
        done = self.cluster.on(self.cluster.running()[0], CRM, "check", "survive", "--output-as=json")
        if not done.stdout.startswith("["):
            raise ValueError(f"no prophecy: {done.stdout}{done.stderr}")
        return json.loads(done.stdout)

    def _lose(self, loss):
        if "link" not in loss:
            if "device" in loss:
                for action in ("off", "reboot"):
                    self.stage.answer(None, action, self._name_of(loss["device"]), "1 it is broken")
            self.stage.kill(None, loss["node"])
        elif self.cluster.scenario.links == 1:
            self.stage.cut(None, " | ".join(self.cluster.machines))
        else:
            self.cluster.cut([], loss["link"])
            # Nothing is to happen: that takes longer than a death takes to be noticed.
            time.sleep(3)

    def _name_of(self, device):
        """What the fence agent calls it."""
        lines = [line.split() for step in self.cluster.scenario.steps for line in step.block]
        return next(word.partition("=")[2] for words in lines if device in words for word in words if word.startswith("device="))

    def _recover(self, loss):
        self.stage.mend(None)
        if "link" in loss:
            self.stage.heal(None)
            self.stage.outcome()
        dead = [name for name, machine in self.cluster.machines.items() if name not in self.away and not (machine.pid and machine.daemons)]
        for name in dead:
            # Who could not be fenced so far is tried again: a machine that starts at that moment would be ended once more.
            if self.cluster.running():
                self.cluster.on(self.cluster.running()[0], "stonith_admin", "--confirm", name)
            self.stage.start(None, name)
        self.stage.outcome()

    def _running(self):
        """Where each service really runs, and where it is promoted."""
        places = {}
        for node in self.cluster.machines:
            for file in sorted(os.listdir(f"{self.cluster.shared}/state/{node}")):
                with open(f"{self.cluster.shared}/state/{node}/{file}", encoding="ascii") as state:
                    running, promoted = places.setdefault(file, ([], []))
                    running.append(node)
                    if state.read().strip() == "promoted":
                        promoted.append(node)
        return places
