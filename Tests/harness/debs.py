"""Downloads Debian packages, usually in the versions that this machine has installed. They are cached like Debian trees."""
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

from harness import run, skip
from harness.sandbox import HOST_NETWORK

CACHE = os.path.abspath(os.environ.get("LOCKSTEP_CACHE") or (os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")) + "/lockstep") + "/trees/debs"


def fetch(name, version_of=None):
    """Returns the path of a package's file. For one that is not installed, `version_of` names another from the same source."""
    installed = version_of or name
    version = subprocess.run(["dpkg-query", "--show", "--showformat=${Version}", installed], capture_output=True, text=True, check=False).stdout
    if not version:
        skip(f"the Debian package {installed} is not installed; run: tools/packages test")
    if not os.path.exists(path := f"{CACHE}/{name}_{version}.deb"):
        _download(name, version, path, installed)
    return path


def fetch_current(name):
    """Returns the path of the file that APT would install, for a package that must not be installed on this machine."""
    fields = subprocess.run(["apt-cache", "show", "--no-all-versions", name], capture_output=True, text=True, check=False).stdout
    if not (version := re.search(r"^Version: (.*)", fields, re.MULTILINE)):
        skip(f"APT does not know the package {name}; run: apt-get update")
    if not os.path.exists(path := f"{CACHE}/{name}_{version[1]}.deb"):
        _download(name, version[1], path, name)
    return path


def _download(name, version, path, installed):
    os.makedirs(CACHE, exist_ok=True)
    apt = [*[f"nsenter --net={HOST_NETWORK}"] * os.path.exists(HOST_NETWORK), "apt-get -qq"]
    with tempfile.TemporaryDirectory(dir=CACHE) as directory:
        download = f"{' '.join(apt)} download {name}={version}"
        run("sh", "-c", f"{download} || {{ {' '.join(apt)} update; {download}; }}", cwd=directory, check=False)
        if not (files := glob.glob(f"{directory}/*.deb")):
            sys.exit(f"Cannot download {name} {version}. If the mirror has only a newer version, run: apt-get install {installed}")
        shutil.move(files[0], path)
