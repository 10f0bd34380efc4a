"""A build gives the right program, whatever was built before it and whatever has happened to the compiler's cache."""
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from harness import REPOSITORY, write_file
from harness.sandbox import HOST_NETWORK

SWIFT = os.environ.get("SWIFT", "swift")
MANIFEST = """// swift-tools-version: 6.2
import PackageDescription
let package = Package(name: "sample", targets: [
    .target(name: "Low"), .target(name: "Middle", dependencies: ["Low"]), .executableTarget(name: "top", dependencies: ["Middle"])])
"""
# The layout of Middle's struct depends on Low's, but Middle's interface does not.
SOURCES = {
    "Low/Low.swift": "public struct Inner { public var first = 1\n public init() {} }\n",
    "Middle/Middle.swift": "import Low\npublic struct Outer { var inner = Inner()\n public var answer = 42\n public init() {} }\n",
    "top/main.swift": "import Middle\nprint(Outer().answer)\n",
}


def sh(command, directory, **environment):
    """Returns the output of a shell command, which must succeed."""
    result = subprocess.run(["sh", "-ec", command], cwd=directory, env=os.environ | environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert result.returncode == 0, result.stdout[-5000:]
    return result.stdout


class Sample:
    """A package of three modules, with this project's script for the cache and, unless `is_plain`, the end of its manifest."""
    cache = Path("/tmp/cache/compiler")

    def __init__(self, name, is_plain=False):
        self.directory = Path("/tmp", name)
        _, *ending = Path(REPOSITORY, "Package.swift").read_text().partition("extension Target.Dependency")
        write_file(f"{self.directory}/Package.swift", MANIFEST + "".join([] if is_plain else ending))
        for path, text in SOURCES.items():
            write_file(f"{self.directory}/Sources/{path}", text)
        (self.directory / "tools").mkdir()
        shutil.copy(f"{REPOSITORY}/tools/with-compiler-cache", self.directory / "tools")

    def edit(self, path, old, new):
        file = self.directory / "Sources" / path
        file.write_text(file.read_text().replace(old, new))

    def build(self, **environment):
        """Returns the names of the source files that were compiled."""
        command = f"tools/with-compiler-cache {SWIFT} build -c release -Xswiftc -Onone -Xswiftc -Rcache-compile-job"
        output = sh(command, self.directory, LOCKSTEP_CACHE=str(self.cache.parent), **environment)
        return sorted({line.split("'")[1].rpartition("/")[2] for line in output.splitlines() if "cache miss" in line})

    def answer(self):
        return subprocess.run([self.directory / ".build/release/top"], capture_output=True, text=True).stdout.strip()


@pytest.mark.parametrize("is_plain", [False, True])
def test_change_of_an_indirect_dependency_reaches_the_program(is_plain):
    """If the plain manifest ever gives the right answer, SwiftPM has been fixed, and ours can be simplified."""
    sample = Sample("one", is_plain)
    # The cache would hide the fault, because it changes a module's file whenever one of its imports has changed.
    sh(f"{SWIFT} build -c release -Xswiftc -Onone", sample.directory)
    sample.edit("Low/Low.swift", "first = 1", "first = 1, second = 2")
    sh(f"{SWIFT} build -c release -Xswiftc -Onone", sample.directory)
    assert (sample.answer() == "42") != is_plain


def test_other_checkout_compiles_only_what_has_changed():
    assert Sample("one").build() == ["Low.swift", "Middle.swift", "main.swift"]
    other = Sample("two")
    other.edit("top/main.swift", "answer", "answer + 1")
    assert other.build() == ["main.swift"] and other.answer() == "43"


def test_cache_that_is_damaged_or_unusable_only_costs_time():
    sample = Sample("one")
    sample.edit("top/main.swift", "Outer().answer", '"the right answer of the sample"')
    sample.build()
    # The compiler would replay the changed object file without complaint.
    with open(next(Sample.cache.glob("store/*/*.data")), "r+b") as file:
        assert b"the right answer" in (content := file.read(64 << 20))
        file.seek(0)
        file.write(content.replace(b"the right answer", b"the wrong answer"))
    shutil.rmtree(sample.directory / ".build")
    sample.build()
    assert sample.answer() == "the right answer of the sample"

    shutil.rmtree(Sample.cache)
    Sample.cache.write_text("not a directory")
    sample.edit("top/main.swift", "the right", "a new")
    sample.build()
    assert sample.answer() == "a new answer of the sample"


def test_interrupted_build_keeps_the_cache():
    sample = Sample("one")
    sample.build()
    store = f"{Sample.cache}/store"
    # A compiler outlives the interruption, and still writes.
    sh(f"""tools/with-compiler-cache sh -c 'kill $PPID; exec sleep 60' || touch $(find {store} -type f)
           rm -rf .build""", sample.directory, LOCKSTEP_CACHE=str(Sample.cache.parent))
    assert sample.build() == []


def test_full_cache_keeps_what_is_still_used():
    sample = Sample("one")
    sample.build()
    megabytes = int(sh("du -sm store | cut -f 1", Sample.cache))
    for _ in range(2):
        shutil.rmtree(sample.directory / ".build")
        assert sample.build(LOCKSTEP_CACHE_MB=str(megabytes * 3 // 2)) == []
    assert "v1.1" not in os.listdir(Sample.cache / "store")


@pytest.fixture
def clone():
    """A fresh clone of the last commit, and the prefix for a command that fetches its packages."""
    sh(f"git clone --quiet {REPOSITORY} clone", "/tmp")
    return "/tmp/clone", f"nsenter --net={HOST_NETWORK}"


@pytest.mark.long
@pytest.mark.timeout(7200)
def test_plain_swift_build_and_swift_test_pass_in_a_fresh_clone(clone):
    directory, online = clone
    sh(f"{online} {SWIFT} package resolve; {SWIFT} build; {SWIFT} test", directory)


@pytest.mark.long
@pytest.mark.timeout(7200)
def test_incremental_build_equals_a_clean_one(clone):
    directory, online = clone
    checksums = f"{online} make debug-build >&2; cd .build/quick/release; sha256sum lockstep lockstepd lockstep-simulator *.xctest >/tmp/$NAME"
    sh(checksums, directory, NAME="before")
    # Almost every module depends on the layout of a node's ID.
    sh("sed -i '/^package struct NodeID/a private var padding: UInt64 = 0' $(grep -rl '^package struct NodeID' Sources/Ground/Basics)", directory)
    sh(checksums, directory, NAME="incremental")
    sh(f"rm -rf .build; {checksums}", directory, NAME="clean")
    assert Path("/tmp/before").read_text() != Path("/tmp/incremental").read_text() == Path("/tmp/clean").read_text()
