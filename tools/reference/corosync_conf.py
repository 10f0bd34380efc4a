"""The page of corosync.conf.

The parser has no table of keys, so we ask it. `lockstepd --check` gets a file in which every section has every possible key, with an invalid
value. Its messages show which keys exist, which values they accept, and which have no effect. corosync-conf.yaml adds the meanings and
defaults, and must describe exactly the sections and keys that exist.
"""
import re
import sys
import tempfile
from pathlib import Path

import yaml

from common import TOP, code, output_of, table

DESCRIPTIONS = Path(__file__).with_name("corosync-conf.yaml")
SECTIONS = yaml.load(DESCRIPTIONS.read_text(), yaml.BaseLoader)


def possible_names():
    """Returns every quoted word of the parser's sources, and every described name."""
    sources = "".join(path.read_text() for path in TOP.glob("Sources/Messaging/CorosyncConf/Parsing/*.swift"))
    described = (name for path, section in SECTIONS.items() for name in [*path.split("."), *section.get("keys", [])])
    return sorted({*re.findall(r'"([a-z]\w*[a-z0-9])"', sources), *described})


def ask_parser(path, names, form):
    """Writes each name into a section in the given form, and returns the parser's messages for each name that it knows."""
    # The daemon prints only the first 50 messages.
    if len(names := list(names)) > 16:
        return ask_parser(path, names[:16], form) | ask_parser(path, names[16:], form)
    parents = path.split(".") if path else []
    lines = [f"{parent} {{" for parent in parents]
    numbers = {}
    for name in names:
        numbers[name] = len(lines) + 1
        lines += (form % name).splitlines()
    with tempfile.NamedTemporaryFile("w") as file:
        print(*lines, *"}" * len(parents), sep="\n", file=file, flush=True)
        found = re.findall(r":(\d+): (?:error|warning): (.*)", output_of("lockstepd", "--check", "--config", file.name, check=False))
    messages = {}
    for number, text in found:
        messages[int(number)] = messages.get(int(number), "") + text + "\n"
    return {name: text for name in names if not re.search("(?m)^unknown ", text := messages.get(numbers[name], ""))}


def require_same(what, known, described):
    if known != described:
        sys.exit(f"{DESCRIPTIONS} does not match the parser's {what}. Add: {sorted(known - described)}. Remove: {sorted(described - known)}.")


def check_subsections(path, names):
    described = {other.rpartition(".")[2] for other in SECTIONS if other.rpartition(".")[0] == path}
    require_same(f"sections in {path or 'the file'}", set(ask_parser(path, names, "%s {\n}")), described)


def key_tables(path, described, names):
    known = ask_parser(path, names, "%s: ?")
    ignored = {key: match[1] for key, text in known.items() if key not in described and (match := re.search("has no effect: (.*)", text))}
    require_same(f"keys in {path}", known.keys() - ignored.keys(), set(described))
    rows = []
    for key, text in described.items():
        default, meaning = text.split(" | ")
        values = re.search(r"must be (?:one of |a number from )?(.*), not '\?'", known[key])
        rows.append((code(key), default, meaning, re.sub(r"^(\d+) to \1$", r"\1", values[1]) if values else ""))
    yield table(["Key", "Default", "Meaning", "Values"], rows)
    for reason in sorted(set(ignored.values())):
        yield f"Ignored with a warning: {code(*(key for key in ignored if ignored[key] == reason))} ({reason})."


def page():
    yield "# corosync.conf"
    yield ("`/etc/corosync/corosync.conf` configures membership, links, quorum and logging. `crm cluster init` and `crm cluster join`\n"
           "write it. It consists of sections, `name { … }`, with one `key: value` per line. For yes and no, you can also write 1 and 0.")
    yield ("To change a key, run a command such as `crm corosync set totem.token 5000`, then `crm corosync push` and\n"
           "`crm corosync reload`. If the change needs a restart, the log says so. `lockstepd --check` checks the file.")
    names = possible_names()
    check_subsections("", names)
    for path, section in SECTIONS.items():
        yield f"{'###' if '.' in path else '##'} {path}"
        yield section["about"]
        # The parser does not look into the other sections.
        if "keys" in section:
            check_subsections(path, names)
            yield from key_tables(path, section["keys"], names)
