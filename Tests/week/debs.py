"""Downloads the packages that the hosts reinstall, in the versions that this machine has installed. They are cached like Debian trees."""
import glob
import os
import shutil
import subprocess
import sys
import tempfile

from harness import REPOSITORY, run, skip
from harness.sandbox import HOST_NETWORK
from week.services import PACKAGES

CACHE = os.path.abspath(os.environ.get("LOCKSTEP_TREES") or f"{REPOSITORY}/.build/trees") + "/debs"
# Where the hosts find them, as NAME.deb.
DIRECTORY = "/var/cache/week"


def fetch():
    """Returns the path of each package's file. Call it outside the week's own sandbox, which cannot reach the mirror."""
    os.makedirs(CACHE, exist_ok=True)
    paths = {}
    for name in (name for names in PACKAGES.values() for name in names):
        version = subprocess.run(["dpkg-query", "--show", "--showformat=${Version}", name], capture_output=True, text=True, check=False).stdout
        if not version:
            skip(f"the Debian package {name} is not installed; run: tools/packages test")
        paths[name] = f"{CACHE}/{name}_{version}.deb"
        if not os.path.exists(paths[name]):
            _download(name, version, paths[name])
    return paths


def _download(name, version, path):
    apt = [*[f"nsenter --net={HOST_NETWORK}"] * os.path.exists(HOST_NETWORK), "apt-get -qq"]
    with tempfile.TemporaryDirectory(dir=CACHE) as directory:
        download = f"{' '.join(apt)} download {name}={version}"
        run("sh", "-c", f"{download} || {{ {' '.join(apt)} update; {download}; }}", cwd=directory, check=False)
        if not (files := glob.glob(f"{directory}/*.deb")):
            sys.exit(f"Cannot download {name} {version}. If the mirror has only a newer version, run: apt-get install {name}")
        shutil.move(files[0], path)
