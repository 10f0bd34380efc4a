"""The packages that the hosts reinstall."""
from harness import debs
from week.services import PACKAGES

CACHE = debs.CACHE
# Where the hosts find them, as NAME.deb.
DIRECTORY = "/var/cache/week"


def fetch():
    """Returns the path of each package's file. Call it outside the week's own sandbox, which cannot reach the mirror."""
    return {name: debs.fetch(name) for names in PACKAGES.values() for name in names}
