"""Extracts the commands from the documentation, so that the test runs exactly what a reader would."""
import re

from checks import expect
from harness import REPOSITORY, read_file

PROMPT = re.compile(r"^(?:on )?(alpha|beta|gamma|both)[#:] +", re.MULTILINE)


def commands(path, heading=None):
    """Returns (machine names, command) for each prompt in the file's code blocks, or only for those directly below the heading.

    A command extends to the next prompt. In a block without prompts, each line is a command for alpha.
    """
    text = read_file(f"{REPOSITORY}/{path}")
    if heading:
        text = "".join(section for section in re.split(r"^##+ ", text, flags=re.MULTILINE) if section.startswith(heading))
    found = []
    for block in re.findall(r"^```\w*\n(.*?)^```", text, re.MULTILINE | re.DOTALL):
        unprompted, *parts = PROMPT.split(block)
        found += [(["alpha"], line) for line in unprompted.splitlines()]
        found += [(["alpha", "beta"] if name == "both" else [name], command.strip()) for name, command in zip(parts[::2], parts[1::2])]
    expect(found, f"{path} has no commands below the heading {heading}")
    return found


def debian_packages(*paths):
    """Returns the names of the Debian packages that the files' commands install."""
    return sorted({word for path in paths for _, command in commands(path) if command.startswith("apt install ")
                   for word in command.split()[2:] if not word.endswith(".deb")})
