"""Compares the predictions of `crm check survive` with what happens when a node, a link or a fence device really fails."""
import json
import os
import time

from harness import REPOSITORY
from steps import CRM

DIRECTORY = f"{REPOSITORY}/Tests/scenarios/survival-cases"


def check_predictions(player):
    """Builds the cluster, causes every possible loss in turn, and returns the lines that describe wrong predictions."""
    trial = Trial(player)
    return [f"    {line}" for loss in trial.losses() for line in trial.compare(loss)]


class Trial:
    def __init__(self, player):
        self.cluster, self.player = player.cluster, player
        player.play_all()
        self.away = set(self.cluster.nodes) - set(self.cluster.running())

    def losses(self):
        """Returns every loss that the command makes a prediction for."""
        return [{key: loss[key] for key in ("node", "link", "device") if key in loss} for loss in self._predictions()]

    def compare(self, loss):
        """Causes the loss, repairs it, and returns the lines that describe a wrong prediction."""
        before = self._running()
        # Ask again each time, because resources may have stayed where the last failure moved them.
        predicted = next((each for each in self._predictions() if loss.items() <= each.items()), None)
        if not predicted:
            return [f"{loss}: no longer predicted"]
        self._lose(loss)
        self.player.outcome()
        after = self._running()
        # For a promoted resource, only the promoted instance is compared.
        counts = {name: bool(promoted) for name, (_, promoted) in before.items()}
        happened = {name: after.get(name, ([], []))[is_promoted] for name, is_promoted in counts.items()}
        self._recover(loss)
        ends = [end["services"] for end in predicted["ends"]]
        if happened in [{name: end.get(name) for name in before} for end in ends]:
            return []
        present = {name: before[name][is_promoted] for name, is_promoted in counts.items()}
        return [f"{loss}", f"    before    {present}", *(f"    predicted {end}" for end in ends), f"    happened  {happened}"]

    def _predictions(self):
        done = self.cluster.nodes[self.cluster.running()[0]].run(CRM, "check", "survive", "--output-as=json")
        if not done.stdout.startswith("["):
            raise ValueError(f"no prediction: {done.stdout}{done.stderr}")
        return json.loads(done.stdout)

    def _lose(self, loss):
        if "link" not in loss:
            if "device" in loss:
                for action in ("off", "reboot"):
                    self.player.answer(None, action, self._name_of(loss["device"]), "1 it is broken")
            self.player.kill(None, loss["node"])
        elif self.player.scenario.links == 1:
            self.player.cut(None, " | ".join(self.cluster.nodes))
        else:
            self.cluster.network.partition([], [loss["link"]])
            # Nothing should happen, so wait longer than it takes to detect a failure.
            time.sleep(3)

    def _name_of(self, device):
        """Returns the name by which the fence agent knows the device."""
        lines = [line.split() for step in self.player.scenario.steps for line in step.block]
        return next(word.partition("=")[2] for words in lines if device in words for word in words if word.startswith("device="))

    def _recover(self, loss):
        self.player.repair(None)
        if "link" in loss:
            self.player.heal(None)
            self.player.outcome()
        dead = [name for name in self.cluster.nodes if name not in self.away and name not in self.cluster.running()]
        for name in dead:
            # Failed fencing is retried, and a retry would power the node off again while it boots.
            if self.cluster.running():
                self.cluster.nodes[self.cluster.running()[0]].run("stonith_admin", "--confirm", name)
            self.player.start(None, name)
        self.player.outcome()

    def _running(self):
        """Returns where each resource is really running, and where it is promoted."""
        places = {}
        for node in self.cluster.nodes:
            for file in sorted(os.listdir(f"{self.cluster.shared}/state/{node}")):
                with open(f"{self.cluster.shared}/state/{node}/{file}", encoding="ascii") as state:
                    running, promoted = places.setdefault(file, ([], []))
                    running.append(node)
                    if state.read().strip() == "promoted":
                        promoted.append(node)
        return places
