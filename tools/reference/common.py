"""Runs the built programs and writes Markdown. A page is a sequence of blocks, of which the first is its title."""
import os
import re
import subprocess
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
BIN = Path(os.environ.get("LOCKSTEP_BIN", TOP / ".build/release"))


def output_of(program, *words, check=True):
    """Returns what a built program prints."""
    return subprocess.run([program, *words], executable=BIN / program, check=check, encoding="utf-8", env={},
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def escaped(text):
    """Converts plain text to Markdown."""
    return re.sub(r"[\\*]|(?<!\w)_|^#", r"\\\g<0>", text).replace("<", "&lt;")


def linked(text):
    """Turns paths such as docs/ais/lck.md into links."""
    return re.sub(r"docs/([\w/-]*/([\w-]+\.md))", r"[\2](../\1)", text)


def code(*texts):
    # GitHub and MkDocs disagree about how to escape a vertical bar between backticks in a table.
    return ", ".join(f"<code>{escaped(text)}</code>" if "|" in text else f"`{text}`" for text in texts if text)


def code_block(text, language="text"):
    return "\n".join([f"```{language}", *(line.rstrip() for line in text.strip("\n").splitlines()), "```"])


def table(titles, rows):
    """Returns a table, or nothing if there are no rows."""
    head, *body = ["| " + " | ".join(" ".join(cell.split()).replace("|", "&#124;") for cell in row) + " |" for row in [titles, *rows]]
    return "\n".join([head, "|---" * len(titles) + "|", *body]) if body else ""
