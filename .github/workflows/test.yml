name: Test

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Packages that are built on Debian 12 also install on later releases.
      image: swift:6.3-bookworm
      # The tests create namespaces, loop devices and IPC buffers. /tmp is a volume because overlay mounts cannot be nested.
      options: --privileged --init --shm-size 2g --volume /tmp
    steps:
      - name: Install make and Git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends git make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The package version includes the number of commits.
          persist-credentials: false
      - run: make docs
      - run: make test-all
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: test-results
          path: |
            .build/logs
            .build/test-results
            .build/test-logs/**/*.log
            .build/test-logs/**/*.journal
          include-hidden-files: true
      - run: make package
      - uses: actions/upload-artifact@v6
        with:
          name: packages-and-documentation
          path: |
            .build/packages/*.deb
            .build/packages/*.rpm
            .build/site
          include-hidden-files: true
          if-no-files-found: error
