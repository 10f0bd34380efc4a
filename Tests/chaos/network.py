"""A bridge for each link, a namespace for each node, and whatever can be wrong between them."""
import contextlib
import itertools
import subprocess
import threading
import time

RULES = "bridge faults"


def run(*words):
    subprocess.run(words, check=True)


class Cut:
    """What does not get through."""

    def __init__(self, pairs, percent, links):
        self.pairs, self.percent, self.links = pairs, percent, links


class Network:
    """Nodes n1, n2, … with an interface for each link. All cuts together are one set of rules, so they can overlap."""

    def __init__(self, names, links):
        self.names, self.links = names, links
        self.lock = threading.Lock()
        self.cuts = []
        # (speaker, listener, begin, end): when nothing at all got through, by one cut or by several that add up.
        self.silences = []
        # Since when that is so now, for each such pair.
        self.deaf = {}
        # On one bridge any interface of a node would answer for all its addresses, and packets would go round a cut.
        for link in range(links):
            run("ip", "link", "add", "name", f"bridge{link}", "type", "bridge")
            run("ip", "link", "set", f"bridge{link}", "up")
        self.addresses = {name: [f"10.76.{link}.{name[1:]}" for link in range(links)] for name in names}
        for name in names:
            run("ip", "netns", "add", name)
            run("ip", "-n", name, "link", "set", "lo", "up")
            for link in range(links):
                port = self.port(name, link)
                run("ip", "link", "add", port, "type", "veth", "peer", "name", f"eth{link}", "netns", name)
                run("ip", "link", "set", port, "master", f"bridge{link}", "up")
                run("ip", "-n", name, "link", "set", f"eth{link}", "up")
                run("ip", "-n", name, "address", "add", f"{self.addresses[name][link]}/24", "dev", f"eth{link}")
        self._load([f"add table {RULES}", f"add chain {RULES} forward {{ type filter hook forward priority 0; }}"])

    @staticmethod
    def port(name, link):
        return f"{name}-{link}"

    @staticmethod
    def _load(rules):
        subprocess.run(["nft", "-f", "-"], input="\n".join(rules) + "\n", text=True, check=True)

    def _remember_silences(self):
        now, dropped = time.monotonic(), {}
        for cut in self.cuts:
            for pair in cut.pairs if cut.percent == 100 else []:
                dropped.setdefault(pair, set()).update(cut.links)
        deaf = {pair for pair, links in dropped.items() if len(links) == self.links}
        for pair in deaf:
            self.deaf.setdefault(pair, now)
        for pair in set(self.deaf) - deaf:
            self.silences.append((*pair, self.deaf.pop(pair), now))

    def _apply(self):
        self._remember_silences()
        rules = [f"flush chain {RULES} forward"]
        for cut in self.cuts:
            chance = "" if cut.percent == 100 else f"numgen random mod 100 < {cut.percent} "
            for (speaker, listener), link in itertools.product(cut.pairs, cut.links):
                ports = f'iifname "{self.port(speaker, link)}" oifname "{self.port(listener, link)}"'
                rules.append(f"add rule {RULES} forward {ports} {chance}drop")
        self._load(rules)

    def cut(self, pairs, percent=100, links=None):
        """Drops so many packets from speaker to listener, for each pair, until `mend` is called with what this returns."""
        with self.lock:
            cut = Cut(list(pairs), percent, range(self.links) if links is None else links)
            self.cuts.append(cut)
            self._apply()
            return cut

    def mend(self, cut):
        """Ends a cut; a second time it does nothing."""
        with self.lock:
            if cut not in self.cuts:
                return
            self.cuts.remove(cut)
            self._apply()

    @contextlib.contextmanager
    def silence(self, pairs):
        """Nothing gets through from speaker to listener, for each pair, while this lasts."""
        cut = self.cut(pairs)
        try:
            yield
        finally:
            self.mend(cut)

    def isolate(self, name):
        """A machine without power: it answers nothing, not even that no daemon is there."""
        return self.cut(both_ways([name], [other for other in self.names if other != name]))

    def next_address(self, name, link):
        """One that the node never had."""
        start, _, number = self.addresses[name][link].rpartition(".")
        return f"{start}.{int(number) + 10}"

    def readdress(self, name, link, address):
        """The node gets one more address, and is known by it from now on."""
        run("ip", "-n", name, "address", "add", f"{address}/24", "dev", f"eth{link}")
        self.addresses[name][link] = address


def both_ways(some, others):
    """All pairs of (speaker, listener) between two groups of nodes."""
    return [pair for one, other in itertools.product(some, others) for pair in ((one, other), (other, one))]
