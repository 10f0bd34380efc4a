"""The scripts behind `make demo`, `make test` and `make test-all` must not harm the host, or hide a failure."""
import shutil
import subprocess

import pytest

from harness import REPOSITORY, write_file

# The calls that debhelper generates for a service.
POSTINST = """#!/bin/sh -e
update-rc.d sample defaults
if deb-systemd-helper --quiet was-enabled sample.service; then deb-systemd-helper enable sample.service; fi
systemctl daemon-reload
deb-systemd-invoke start sample.service
invoke-rc.d sample start
"""
SERVICE = {
    "DEBIAN/postinst": POSTINST,
    "etc/init.d/sample": "#!/bin/sh\n### BEGIN INIT INFO\n# Default-Start: 2 3 4 5\n# Default-Stop: 0 1 6\n### END INIT INFO\n",
    "usr/lib/systemd/system/sample.service": "[Service]\nExecStart=/bin/sleep 900\n[Install]\nWantedBy=multi-user.target\n",
}
PACKAGES = [
    ("libsample", 1, "", {}), ("libsample", 2, "", {}), ("sample-server", 1, "", SERVICE), ("sample-rival", 1, "Conflicts: libsample\n", {}),
    ("libsample-dev", 1, "Depends: libsample (= 1)\n", {}), ("libsample-dev", 2, "Depends: libsample (= 2)\n", {}),
]
INSTALL = "/var/checkout/tools/packages reference"


@pytest.fixture
def host(start_lab):
    """A host with systemd and libsample 1, whose only repository has PACKAGES. INSTALL asks for the packages in $WANTED."""
    [host] = start_lab(1).hosts
    var = f"/proc/{host.pid}/root/var"
    shutil.copytree(f"{REPOSITORY}/tools", f"{var}/checkout/tools", symlinks=True)
    for name, version, relations, files in PACKAGES:
        control = f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: none\n{relations}Description: sample\n"
        for path, text in (files | {"DEBIAN/control": control}).items():
            write_file(f"{var}/repository/{name}_{version}/{path}", text)
    host.sh("""cd /var/repository; chmod -R 755 .
        for each in *; do dpkg-deb --build $each; done; dpkg-scanpackages --multiversion . >Packages
        rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/var/repository ./' >/etc/apt/sources.list
        dpkg --install libsample_1.deb; sed -i 's/wanted=python3-yaml/wanted=$WANTED/' /var/checkout/tools/packages""")
    return host


def test_installing_packages_starts_enables_upgrades_and_removes_nothing(host):
    def service():
        return host.sh("set +e; systemctl is-enabled sample; systemctl is-active sample; cd /etc/rc2.d; ls *sample").split()

    refused = host.run("sh", "-c", f"WANTED=sample-rival {INSTALL} 2>&1")
    assert refused.returncode == 69 and "remove: libsample" in refused.stdout
    declined = host.run("sh", "-c", f"echo n | CI= WANTED=sample-server script --return --command '{INSTALL}' /dev/null")
    assert declined.returncode == 1 and "Continue?" in declined.stdout
    host.sh("test ! -e /etc/init.d/sample")

    host.sh(f"WANTED='libsample-dev sample-server' {INSTALL} </dev/null")
    assert host.sh("dpkg-query --show libsample libsample-dev").split() == ["libsample", "1", "libsample-dev", "1"]
    assert service() == ["disabled", "inactive", "K01sample"]
    host.sh("dpkg --install /var/repository/sample-server_1.deb")
    assert service() == ["disabled", "inactive", "K01sample"], "a later upgrade has enabled the service"

    # A plain installation shows that this test can fail.
    host.sh("rm /etc/rc?.d/*sample /var/lib/systemd/deb-systemd-helper-enabled/sample.*; dpkg --install /var/repository/sample-server_1.deb")
    assert service() == ["enabled", "active", "S01sample"]


def test_full_suite_refuses_to_start_without_root():
    with open(f"{REPOSITORY}/Makefile") as makefile:
        result = subprocess.run(["make", "-f", "-", "test-all"], stdin=makefile, cwd="/", user=65534, env={}, capture_output=True, text=True)
    assert result.returncode != 0 and "requires root" in result.stdout


@pytest.mark.offline
def test_summary_passes_only_if_every_test_ran_and_passed(scratch):
    def summary(tests):
        (scratch / "unit.xml").write_text(f"<testsuite>{tests}</testsuite>")
        return subprocess.getstatusoutput(f"'{REPOSITORY}/tools/test-summary' {scratch} unit")

    assert summary("<testcase/>") == (0, "unit tests: 1 passed, 0 failed, 0 skipped")
    for tests in ["", "<testcase", *(f"<testcase/><testcase><{outcome}/></testcase>" for outcome in ("skipped", "failure", "error"))]:
        assert summary(tests)[0] == 1, tests


@pytest.mark.offline
def test_quiet_command_shows_its_output_only_if_it_fails(scratch):
    (scratch / "tools").mkdir()
    quietly = shutil.copy(f"{REPOSITORY}/tools/quietly", scratch / "tools")
    for wanted in (0, 3):
        status, output = subprocess.getstatusoutput(f"{quietly} build Building sh -c 'echo [1/2] Compiling; echo details >&2; exit {wanted}'")
        assert (status, "details" in output, "Compiling" in output) == (wanted, wanted != 0, False)
        assert "details" in (scratch / ".build/logs/build.log").read_text()


@pytest.mark.offline
def test_quiet_command_leaves_out_the_arguments_of_unit_tests_that_passed(scratch):
    (scratch / "tools").mkdir()
    (scratch / "output").write_text('◇ Test case passing "one\ntwo" to first() started.\n✘ Test second() failed\nreason\n')
    quietly = shutil.copy(f"{REPOSITORY}/tools/quietly", scratch / "tools")
    output = subprocess.getoutput(f"{quietly} unit Testing sh -c 'cat {scratch}/output; false'")
    assert output.splitlines()[1:-1] == ["✘ Test second() failed", "reason"]


def test_log_of_root_leaves_the_build_directory_to_the_owner_of_the_checkout(scratch):
    (scratch / "tools").mkdir()
    shutil.chown(scratch, 65534)
    quietly = shutil.copy(f"{REPOSITORY}/tools/quietly", scratch / "tools")
    for user in (0, 65534):
        subprocess.run([quietly, "packages", "Installing", "touch", f".build/{user}"], cwd=scratch, user=user, check=True)


PAGE = "Sources/Tools/WebUI/Page"
PAGE_SCRIPT = """import { ask, known } from "./api.js";
import { $, fill, make } from "./dom.js";

export async function showNodes() {
  const { lines = [] } = await ask("log", { node: known.status?.nodes[0].name ?? "" });
  fill($("dialog-body"), make("pre", { title: document.title }, structuredClone(lines).at(-1)));
}
"""
PYTHON_SCRIPT = """#!/usr/bin/env python3
import yaml
from common import escaped


def title(text: str) -> str:
    return escaped(yaml.safe_load(text))
"""


def lint_new_files(checkout, files):
    """Adds files to a copy of some scripts, which all count as old. Returns the status and output of the check."""
    for directory in (PAGE, "tools"):
        shutil.copytree(f"{REPOSITORY}/{directory}", checkout / directory)
    (checkout / "tools/old-scripts.txt").write_text("".join(f"{path.relative_to(checkout)}\n" for path in checkout.rglob("*")))
    for name in (".eslintrc.json", ".mypy.ini"):
        shutil.copy(f"{REPOSITORY}/{name}", checkout)
    for name, text in files.items():
        write_file(f"{checkout}/{name}", text)
    return subprocess.getstatusoutput(f"{checkout}/tools/lint-new-files")


@pytest.mark.offline
def test_good_new_scripts_pass_although_they_import_old_ones(scratch):
    assert lint_new_files(scratch, {
        f"{PAGE}/sample.js": PAGE_SCRIPT,
        "tools/reference/sample": PYTHON_SCRIPT,
        "Tests/sample.js": "process.exit(Math.abs('types are not checked in tests'));\n",
        "Tests/sample.py": "def unannotated(text):\n    return text\n",
        ".build/sample.js": "not JavaScript\n",
    }) == (0, "")


@pytest.mark.offline
@pytest.mark.parametrize("name, text, complaint", [
    pytest.param(f"{PAGE}/sample.js", PAGE_SCRIPT + "const unused = 1;\n", "no-unused-vars", id="eslint"),
    pytest.param("Tests/sample.js", "misspelled();\n", "no-undef", id="eslint-in-tests"),
    pytest.param(f"{PAGE}/sample.js", PAGE_SCRIPT + '$("one", "too many");\n', "TS2554", id="tsc"),
    pytest.param("tools/sample.py", "def unannotated(text):\n    return text\n", "no-untyped-def", id="mypy"),
    pytest.param("packaging/sample", "#!/usr/bin/python3\ncount: int = 'one'\n", "assignment", id="mypy-without-extension"),
])
def test_bad_new_script_fails(scratch, name, text, complaint):
    status, output = lint_new_files(scratch, {name: text})
    assert status == 1 and name in output and complaint in output, output
