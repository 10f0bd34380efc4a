"""pytest runs the tests in Tests/integration; see docs/development/testing.md."""
pytest_plugins = ["harness.pytest_scripts", "harness.pytest_isolation", "harness.pytest_selection", "harness.fixtures"]
