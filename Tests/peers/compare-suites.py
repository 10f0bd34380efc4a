"""Compares the output of two runs of Pacemaker's cts-cli, check by check: compare-suites.py ONE OTHER EXPECTED

A check is equal when it has the same exit status, configuration and output. The wording of expected errors, Pacemaker's log lines and
the CIB's version numbers are ignored. The exit status is 1 if fewer than 95 % of the checks are equal.
"""
import difflib
import filecmp
import os
import re
import sys

LOGS = re.compile(r"[^\t\n]*\t ?(?:error|warning|notice|info|debug|trace):|element \w+: Relax|.*Schemas validity error|(?:INFO|DEBUG|WARNING): ")
# Patterns for text that differs between runs, or only in its notation.
SAME = [
    (r"/tmp/[\w./-]+", "FILE"), ("&apos;", "'"), (r' on_node="node\d"', ""), (r' (?:epoch|num_updates|admin_epoch)="\d+"', ""), (r"[ \t]+", " "),
    (" >", ">"), (r"\n+", "\n")]


def checks(path):
    """Returns the text of each check by name. Repeated names get a suffix."""
    with open(path, encoding="utf-8", errors="replace") as file:
        parts = re.split(r"(?m)^(?==#=#=#= Begin test: )", file.read())
    found = {}
    for part in parts:
        name = re.match(r"=#=#=#= Begin test: (.*) =#=#=#=\n", part)
        if not name:
            continue
        name = name[1]
        while name in found:
            name += "'"
        text = "\n".join(line for line in part.split("\n") if not LOGS.match(line))
        for pattern, word in SAME:
            text = re.sub(pattern, word, text)
        end = re.search(r"End test: .* \((\d+)\) =#", text)
        if end and end[1] != "0":
            text = text[min(place for place in (text.find("=#=#=#= Current cib"), text.find("=#=#=#= End test")) if place >= 0):]
        found[name] = text
    return found


def main():
    one, other, expected = sys.argv[1:]
    equal = total = 0
    for name in sorted(os.listdir(one)):
        if not name.endswith(".exp") or filecmp.cmp(f"{other}/{name}", f"{expected}/{name}", shallow=False) and "CTS_TESTS" in os.environ:
            continue
        ours = checks(f"{other}/{name}")
        for check, text in checks(f"{one}/{name}").items():
            total += 1
            if ours.get(check) == text:
                equal += 1
                continue
            print(f"--- {name.split('.')[1]}: {check}")
            lines = difflib.unified_diff(text.split("\n"), ours.get(check, "").split("\n"), lineterm="", n=0)
            print("\n".join("    " + line[:200] for line in list(lines)[2:14] if line[:2] != "@@"))
    print(f"{equal} of {total} checks are equal")
    return equal < 0.95 * total


sys.exit(main())
