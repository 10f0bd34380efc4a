"""The page of the C libraries: the declarations and comments of each public header."""
import re

from common import TOP, code_block, escaped, linked

INCLUDE = TOP / "Libraries/include"
# The include guard and the C++ linkage.
BOILERPLATE = re.compile(r"^#ifndef (\w+_H)\n#define \1\n|^#ifdef __cplusplus\n.*\n#endif\n|^#endif\s*\Z", re.MULTILINE)


def page():
    headers = [str(path.relative_to(INCLUDE)) for path in sorted(INCLUDE.glob("*.h")) + sorted(INCLUDE.glob("*/*.h"))]
    yield "# C libraries"
    yield ("These are the types and functions of the package `liblockstep-dev`. [The C client libraries](../ais/libraries.md) explains\n"
           "how to build a program, and [the AIS services](../ais/index.md) what they guarantee.")
    yield "\n".join(f"- [`{name}`](#{re.sub('[./]', '', name).lower()})" for name in headers)
    for name in headers:
        comment, declarations = (INCLUDE / name).read_text().split("*/", 1)
        yield f"## {name}"
        yield linked(escaped(re.sub(r"(?m)^[/ ]\* ?", "", comment).strip()))
        yield code_block(re.sub(r"\n{3,}", "\n\n", BOILERPLATE.sub("", declarations)), "c")
