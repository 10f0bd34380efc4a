"""The programs find their arguments even if a preloaded library has changed the environment, as libfaketime does."""
import os
import subprocess
import tempfile

import pytest

from harness import BINARIES

SOURCE = '#include <stdlib.h>\n__attribute__((constructor)) static void load(void) { setenv("PRELOADED", "1", 1); }\n'


@pytest.mark.parametrize("program", ["lockstep", "lockstepd", "lockstep-witness"])
def test_arguments_survive_a_new_variable(program):
    directory = tempfile.mkdtemp()
    library = f"{directory}/library.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", library, "-"], input=SOURCE, text=True, check=True)
    # A daemon that has lost its arguments must not use this host's configuration.
    environment = os.environ | {"LOCKSTEP_ROOT": directory}

    def version(**variables):
        return subprocess.run([f"{BINARIES}/{program}", "--version"], env=environment | variables, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=True, timeout=60).stdout

    assert version(LD_PRELOAD=library) == version() != ""
