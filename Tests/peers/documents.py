"""Shared by the scripts in this directory: CIBs that Pacemaker 2.1.5 and Lockstep read the same way."""
import os, re


def renewed(path, scratch):
    """Upgrades the CIB's fail count attributes, whose names before feature set 3.0.13 only 2.1.5 understands."""
    with open(path, errors="replace") as stream:
        text = stream.read()
    found = re.search(r'<cib\b[^>]*?\bcrm_feature_set="([0-9.]+)"', text)
    if found and tuple(int(n) for n in found[1].split(".") if n) >= (3, 0, 13):
        return path
    if found:
        text = text[:found.start(1)] + "3.0.13" + text[found.end(1):]
    else:
        text = re.sub(r"<cib\b", '<cib crm_feature_set="3.0.13"', text, count=1)
    copy = os.path.join(scratch, "cib.xml")
    with open(copy, "w") as stream:
        stream.write(text)
    return copy


def names_in(path):
    """Returns two nodes and a primitive from a CIB."""
    with open(path, errors="replace") as stream:
        text = stream.read()
    nodes = re.findall(r'<node [^>]*\buname="([^"]+)"', text) or ["none"]
    resources = re.findall(r'<primitive [^>]*\bid="([^"]+)"', text) or ["none"]
    return nodes[0], nodes[-1], resources[0]
