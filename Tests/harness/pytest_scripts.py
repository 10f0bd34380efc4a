"""A pytest plugin that collects each shell script in Tests/integration as one test.

A script passes with exit status 0, and is skipped with 75. A line of output that begins with "flaky:" reports a timeout on an overloaded host.
A comment such as `# pytest: long timeout=3600` gives it markers.
"""
import re
import subprocess

import pytest

from harness import SKIPPED, freeze_guard, read_file


def pytest_collect_file(file_path, parent):
    if file_path.suffix == ".sh" and file_path.parent.name == "integration" and file_path.name != "library.sh":
        return ScriptFile.from_parent(parent, path=file_path)


class ScriptFile(pytest.File):
    def collect(self):
        script = Script.from_parent(self, name=self.path.stem)
        for word in " ".join(re.findall(r"(?m)^# pytest: (.*)", read_file(self.path))).split():
            name, _, value = word.partition("=")
            script.add_marker(getattr(pytest.mark, name)(*[int(value)] if value else []))
        yield script


class Script(pytest.Item):
    def runtest(self):
        # The output goes to a file, because a pipe would stay open as long as any daemon that the script has left behind.
        path = self.log_directory / "output.log"
        with open(path, "wb") as output:
            status = subprocess.call(["bash", self.path], stdin=subprocess.DEVNULL, stdout=output, stderr=output, **freeze_guard.for_child())
        lines = read_file(path).splitlines()
        if status == SKIPPED:
            pytest.skip(next((line.removeprefix("skipped: ") for line in reversed(lines) if line.startswith("skipped: ")), "no reason was given"))
        if status != 0:
            pytest.fail(next((line for line in lines if line.startswith("failed:")), f"exit status {status}"), pytrace=False)
        self.user_properties += [("flaky", line.removeprefix("flaky: ")) for line in lines if line.startswith("flaky: ")]
        self.user_properties += [("summary", line) for line in lines[-1:]]

    def reportinfo(self):
        return self.path, 0, self.name
