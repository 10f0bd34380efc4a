"""Reads and writes scenario files: steps and their recorded results. docs/development/scenarios.md describes the format."""
import difflib
import os
import re
from dataclasses import dataclass, field

DIRECTORY = f"{os.path.dirname(os.path.abspath(__file__))}/cases"
# Matches a line that records a result of a step.
RESULT = re.compile(r"([<>]?)([-=|!] .*|[|]$)")
SIDES = {"pacemaker": "<", "lockstep": ">"}


@dataclass
class Step:
    """`remarks` are the lines above the step. `results` are pairs of a mark (`<` for Pacemaker only, `>` for Lockstep only, or none) and a
    line."""
    words: str
    remarks: list = field(default_factory=list)
    block: list = field(default_factory=list)
    results: list = field(default_factory=list)

    def expected(self, side):
        """Returns the result lines that are expected on this side."""
        return [line for mark, line in self.results if mark in ("", SIDES[side])]


class Scenario:
    """`settings` are the lines before the first step: nodes, links, environment, totem, quorum, sbd, differs."""

    def __init__(self, name, text):
        self.name, self.steps, self.settings, self.end = name, [], {}, []
        lines, remarks = text.splitlines(), []
        self.title = lines[0].removeprefix("# ") if lines else ""
        for line in lines:
            result = RESULT.fullmatch(line)
            if not line.strip() or line.startswith("#"):
                remarks.append(line)
            elif line.startswith("    ") and self.steps:
                # An empty line within a block belongs to it.
                self.steps[-1].block += [""] * len(remarks) + [line[4:]]
                remarks = []
            elif result and self.steps:
                self.steps[-1].results.append(result.groups())
            elif not self.steps and line.split()[0] in ("nodes", "links", "environment", "totem", "differs", "quorum", "sbd"):
                word, _, value = line.partition(" ")
                self.settings.setdefault(word, []).append(value)
                remarks.append(line)
            else:
                self.steps.append(Step(line, remarks))
                remarks = []
        self.end = remarks

    @property
    def nodes(self):
        return int(self.settings.get("nodes", ["2"])[0])

    @property
    def links(self):
        return int(self.settings.get("links", ["1"])[0])

    def text(self):
        lines = []
        for step in self.steps:
            lines += [*step.remarks, step.words, *(f"    {line}".rstrip() for line in step.block)]
            lines += [mark + line for mark, line in step.results]
        return "\n".join(lines + self.end) + "\n"

    def save(self, directory=DIRECTORY):
        with open(f"{directory}/{self.name}.txt", "w", encoding="utf-8") as file:
            file.write(self.text())


def is_chosen(name, patterns):
    return not patterns or any(re.fullmatch(pattern.replace("*", ".*"), name) for pattern in patterns)


def load(names, directory=DIRECTORY):
    """Yields the scenarios that match the names, or all of them."""
    found = sorted(file.removesuffix(".txt") for file in os.listdir(directory) if file.endswith(".txt"))
    for name in (name for name in found if is_chosen(name, names)):
        with open(f"{directory}/{name}.txt", encoding="utf-8") as file:
            yield Scenario(name, file.read())


def merged(reference, ours):
    """Merges a step's results on both sides into one list of marked lines."""
    lines = []
    for change, first, last, begin, end in difflib.SequenceMatcher(None, reference, ours, autojunk=False).get_opcodes():
        if change == "equal":
            lines += [("", line) for line in reference[first:last]]
        else:
            lines += [("<", line) for line in reference[first:last]] + [(">", line) for line in ours[begin:end]]
    return lines
