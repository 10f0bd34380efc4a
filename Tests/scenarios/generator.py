"""Generates random scenarios with both common and unusual combinations of resources, options and steps."""
import random

from scenario import Scenario

AGENTS = ["service", "service", "service", "classic"]


class ScenarioGenerator:
    """Each seed gives one scenario. Every scenario must settle, so a resource that always fails gets a migration threshold."""

    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.seed = seed
        self.nodes = [f"n{i}" for i in range(1, 4 if self._maybe(0.25) else 3)]
        self.has_fencing = self._maybe(0.5)
        self.lines, self.primitives, self.tops, self.clones, self.promotable = [], [], [], [], []
        self.databases = []
        # Rare features, each with its own probability.
        self.has_tickets, self.has_capacities = self._maybe(0.12), self._maybe(0.12)

    def _maybe(self, chance):
        return self.rng.random() < chance

    def scenario(self):
        """Returns the scenario, parsed from generated text."""
        self._configuration()
        steps = ["configure", *(f"    {line}" for line in self.lines)]
        for _ in range(self.rng.randint(3, 6)):
            steps += ["", *self._step()]
        head = [f"# Generated from seed {self.seed}.", f"nodes {len(self.nodes)}", ""]
        return Scenario(f"seed-{self.seed}", "\n".join(head + steps) + "\n")

    # The configuration.

    def _configuration(self):
        options = [f"stonith-enabled={'true' if self.has_fencing else 'false'}"]
        for option, chance in (("start-failure-is-fatal=false", 0.1), ("symmetric-cluster=true", 0.05), ("no-quorum-policy=freeze", 0.1),
                               ("no-quorum-policy=demote", 0.05), ("shutdown-lock=true", 0.07), ("concurrent-fencing=true", 0.1),
                               ("stop-orphan-resources=false", 0.04), ("node-health-strategy=migrate-on-red", 0.06),
                               ("priority-fencing-delay=2s", 0.04), ("enable-startup-probes=false", 0.03)):
            if self._maybe(chance) and option.partition("=")[0] not in " ".join(options):
                options.append(option)
        self.lines.append("property " + " ".join(options))
        if self.has_capacities:
            self.lines[-1] += f" placement-strategy={self.rng.choice(['utilization', 'balanced', 'minimal'])}"
            self.lines += [f"node {name[1:]}: {name} utilization memory={self.rng.randint(2, 6)}" for name in self.nodes]
        if self._maybe(0.3):
            self.lines.append(f"rsc_defaults resource-stickiness={self.rng.choice([1, 5, 100])}")
        if self._maybe(0.12):
            kind = self.rng.choice(["nodes", "fencing", "attributes { level }"])
            self.lines.append(f"alert told \"/usr/lib/lab/alert\" select {kind} to {{ ann }}")
        if self.has_fencing:
            self.lines.append(f"primitive fence stonith:fence_lab params device=A pcmk_host_list=\"{' '.join(self.nodes)}\"")
        names = list("abcde")
        for _ in range(self.rng.randint(1, 3)):
            self._resource(names)
        self._constraints()

    def _resource(self, names):
        kind = self.rng.choice(["primitive", "primitive", "group", "clone", "promotable"])
        if len(names) < 2 and "group" in kind:
            kind = "primitive"
        if not names:
            return
        members = [names.pop(0) for _ in range(2 if "group" in kind else 1)]
        for name in members:
            self._primitive(name, kind)
        top = members[0]
        if "group" in kind:
            top = f"g{members[0]}"
            self.lines.append(f"group {top} {' '.join(members)}")
        if kind in ("clone", "promotable", "cloned group"):
            meta = [word for word, chance in (("interleave=true", 0.5), ("notify=true", 0.4)) if self._maybe(chance)]
            if kind == "promotable":
                meta.append("promotable=true")
            self.lines.append(f"clone c{members[0]} {top}" + (f" meta {' '.join(meta)}" if meta else ""))
            top = f"c{members[0]}"
            self.clones.append(top)
        if kind == "promotable":
            self.promotable.append(top)
        self.tops.append(top)

    def _primitive(self, name, kind):
        agent = "database" if kind == "promotable" else self.rng.choice(AGENTS)
        words = [f"primitive {name} ocf:lab:{agent}"]
        if self._maybe(0.08):
            words.append(f"params rule 5: {self._condition()} colour=green")
        if self._maybe(0.4):
            words.append("params colour=red" + (" size=1" if agent != "database" else ""))
        on_fail = self.rng.choice(["", "", "", "", " on-fail=block", " on-fail=stop", " on-fail=standby"] + (
            [" on-fail=fence"] if self.has_fencing else []))
        if kind == "promotable":
            words.append("op monitor interval=1s role=Promoted op monitor interval=2s role=Unpromoted")
        elif self._maybe(0.9):
            words.append(f"op monitor interval=1s{on_fail}")
        meta = [f"migration-threshold={self.rng.randint(1, 3)}"]
        for word, chance in (("allow-migrate=true", 0.15), ("priority=5", 0.1), ("critical=false", 0.05), ("is-managed=false", 0.03)):
            if self._maybe(chance) and (kind == "primitive" or "migrate" not in word):
                meta.append(word)
        words.append(f"meta {' '.join(meta)}")
        if self.has_capacities:
            words.append(f"utilization memory={self.rng.randint(1, 3)}")
        self.lines.append(" ".join(words))
        self.primitives.append(name)
        if agent == "database":
            self.databases.append(name)

    def _constraints(self):
        # Without a location constraint, placement depends on tie-breaking. With one, Pacemaker 2.1 restarts instances when a node joins.
        for top in [top for top in self.tops if top not in self.clones]:
            node = self.rng.choice(self.nodes)
            self.lines.append(f"location home-{top} {top} {self.rng.choice([10, 10, 50, 'inf'])}: {node}")
        for top in self.tops:
            if self._maybe(0.1):
                score = self.rng.choice(["-inf", "-20", "30"])
                self.lines.append(f"location ruled-{top} {top} rule {score}: {self._condition()}")
            if self._maybe(0.05):
                self.lines.append(f"location unseen-{top} {top} resource-discovery=never -inf: {self.nodes[-1]}")
            if self.has_tickets and self._maybe(0.7):
                role = ":Promoted" if top in self.promotable and self._maybe(0.5) else ""
                policy = "demote" if role else self.rng.choice(["stop", "stop", "freeze"])
                self.lines.append(f"rsc_ticket needed-{top} T: {top}{role} loss-policy={policy}")
        if len(self.tops) > 1 and self._maybe(0.7):
            first, then = self.rng.sample(self.tops, 2)
            if self._maybe(0.7):
                role = ":Promoted" if first in self.promotable and self._maybe(0.7) else ""
                self.lines.append(f"colocation with-{then} {self.rng.choice(['inf', 'inf', '-inf', '20'])}: {then} {first}{role}")
            if self._maybe(0.7):
                action = ":promote" if first in self.promotable and self._maybe(0.7) else ""
                start = ":start" if action else ""
                kind = self.rng.choice(["Mandatory", "Mandatory", "Optional"])
                self.lines.append(f"order after-{first} {kind}: {first}{action} {then}{start}")

    def _condition(self):
        """Returns a rule expression about a node attribute, a node name or a date."""
        return self.rng.choice([
            "level gt 3", "level lt 4", "not_defined level", "zone eq a", f"#uname eq {self.rng.choice(self.nodes)}", "date gt 2020-01-01",
            "date lt 2020-01-01", "date in start=2020-01-01 end=2099-01-01"])

    # The steps.

    def _step(self):
        name, top, node = self.rng.choice(self.primitives), self.rng.choice(self.tops), self.rng.choice(self.nodes)
        tool = f"n1$ crm_resource --resource {top}"
        steps = [
            (5, lambda: [f"fail {name}"]),
            (2, lambda: [f"n1$ crm_standby --node {node} --update on"]),
            (1, lambda: [f"n1$ crm_standby --node {node} --update on", "", f"n1$ crm_standby --node {node} --delete"]),
            (1, lambda: [f"{tool} --ban --node {node}"]),
            (1, lambda: [f"{tool} --clear"]),
            (2, lambda: ["n1$ crm_resource --cleanup"]),
            (1, lambda: [f"n1$ crm_resource --refresh --resource {name}"]),
            (2, lambda: [f"{tool} --meta --set-parameter target-role --parameter-value Stopped", "",
                         f"{tool} --meta --delete-parameter target-role"]),
            (1, lambda: [f"n1$ crm_resource --resource {name} --set-parameter {self.rng.choice(['colour', 'size'])} --parameter-value 3"]),
            (1, lambda: [f"{tool} --meta --set-parameter is-managed --parameter-value false", "", f"fail {name}", "",
                         f"{tool} --meta --delete-parameter is-managed"]),
            (1, lambda: ["n1$ crm_attribute --name maintenance-mode --update true", "", f"fail {name}", "",
                         "n1$ crm_attribute --name maintenance-mode --delete"]),
            (3, lambda: [f"kill {self.nodes[-1]}", "", f"start {self.nodes[-1]}"]),
            (2, lambda: [f"leave {node}", "", f"start {node}"]),
            (2, lambda: [f"answer {self.rng.choice(['start', 'stop', 'start'])} of {name} on {node} with {self.rng.choice([1, 1, 5, 6])}", "",
                         f"fail {name}", "", "repair", "", "n1$ crm_resource --cleanup"]),
            (1, lambda: [f"n1$ cibadmin --delete --xpath \"//rsc_location[@rsc='{top}']\""]),
            (2, lambda: [f"n1$ attrd_updater --name level --node {node} --update {self.rng.choice([1, 5, 5])}"]),
            (1, lambda: [f"n1$ attrd_updater --name level --node {node} --update 5", "", f"n1$ attrd_updater --name level --node {node} --delete"]),
            (1, lambda: [f"n1$ crm_attribute --name zone --node {node} --update {self.rng.choice('ab')}"]),
            (1, lambda: [f"n1$ attrd_updater --name \"#health-disk\" --node {node} --update red", "",
                         f"n1$ attrd_updater --name \"#health-disk\" --node {node} --update green"]),
            (1, lambda: [f"n1$ crm_attribute --name maintenance --node {node} --update true", "", f"fail {name}", "",
                         f"n1$ crm_attribute --name maintenance --node {node} --delete"]),
            (1, lambda: [f"{tool} --restart"]),
            (1, lambda: ["n1$ cibadmin --delete --xpath \"//rsc_colocation|//rsc_order\""]),
            # Routine administration of a running cluster.
            (1, lambda: [f"{tool} --restart --node {node}"]),
            (1, lambda: [f"{tool} --move --node {node}", "", f"{tool} --clear"]),
            (1, lambda: [f"leave {self.nodes[-1]}", "",
                         f"n1$ crm_resource --resource {name} --set-parameter colour --parameter-value 4", "",
                         f"start {self.nodes[-1]}"]),
            (1 * (name not in self.databases), lambda: [
                "n1$ cibadmin --modify --xml-text "
                f"'<primitive id=\"{name}\" class=\"ocf\" provider=\"lab\" type=\"{self.rng.choice(AGENTS)}\"/>'"]),
            (1, lambda: [f"{tool} --meta --set-parameter resource-stickiness --parameter-value {self.rng.choice([0, 200])}"]),
            (4 * self.has_capacities, lambda: [
                f"n1$ crm_attribute --node {node} --utilization --name memory --update {self.rng.randint(0, 6)}"]),
            (2 * self.has_capacities, lambda: [
                f"n1$ crm_resource --resource {name} --utilization --set-parameter memory --parameter-value {self.rng.randint(0, 5)}"]),
            (3 * self.has_fencing, lambda: [f"n1$ stonith_admin --reboot {self.nodes[-1]}", "", f"start {self.nodes[-1]}"]),
            (2 * self.has_fencing, lambda: [f"crash {self.nodes[-1]}", "", f"start {self.nodes[-1]}"]),
            (8 * self.has_tickets, lambda: ["n1$ crm_ticket --ticket T --grant --force"]),
            (3 * self.has_tickets, lambda: [f"n1$ crm_ticket --ticket T {self.rng.choice(['--revoke --force', '--standby', '--activate'])}"]),
        ]
        return self.rng.choices([step for _, step in steps], [weight for weight, _ in steps])[0]()
