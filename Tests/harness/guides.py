"""Extracts the commands from the documentation, so that the test runs exactly what a reader would."""
import re

from . import REPOSITORY, read_file

PROMPT = re.compile(r"^(?:on )?(alpha|beta|gamma|both)[#:] +", re.MULTILINE)
BLOCK_OR_COMMENT = re.compile(r"^```(\w*)\n(.*?)^```|^<!-- (.*?) -->", re.MULTILINE | re.DOTALL)


def steps(path, heading=None):
    """Yields (machine names, command) for each prompt in the file's code blocks, or only for those directly below the heading.

    A command extends to the next prompt. In a block without prompts, each line is a command for alpha. Blocks that are marked as `text` or `yaml`
    are skipped. An HTML comment lists events for the test to carry out, separated by semicolons; each is yielded without machine names.
    """
    text = read_file(f"{REPOSITORY}/{path}")
    if heading:
        text = "".join(section for section in re.split(r"^##+ ", text, flags=re.MULTILINE) if section.startswith(heading))
    for language, block, comment in BLOCK_OR_COMMENT.findall(text):
        if comment:
            yield from (([], event.strip()) for event in comment.split(";"))
        elif language not in ("text", "yaml"):
            unprompted, *parts = PROMPT.split(block)
            yield from ((["alpha"], line) for line in unprompted.splitlines())
            yield from ((["alpha", "beta"] if name == "both" else [name], command.strip()) for name, command in zip(parts[::2], parts[1::2]))


def commands(path, heading=None):
    """Returns the `steps` that are commands."""
    found = [(names, command) for names, command in steps(path, heading) if names]
    if not found:
        raise ValueError(f"{path} has no commands below the heading {heading}")
    return found


def yaml_files(path):
    """Returns the contents of the page's YAML blocks by file name, which each gives in a comment on its first line."""
    blocks = (block for language, block, _ in BLOCK_OR_COMMENT.findall(read_file(f"{REPOSITORY}/{path}")) if language == "yaml")
    return {block.split()[1]: block for block in blocks}


def debian_packages(*paths):
    """Returns the names of the Debian packages that the files' commands install."""
    return sorted({word for path in paths for _, command in commands(path) if command.startswith("apt install ")
                   for word in command.split()[2:] if not word.endswith(".deb")})


def tutorial_setup(fencing):
    """Returns the tutorial's commands up to a protected web server. `fencing` is the heading of one of its two kinds of fencing."""
    headings = ["Install the packages", "Create the cluster", "Configure the web server", "Add the second node", fencing]
    return [command for heading in headings for command in commands("docs/tutorial.md", heading)]
