name: Long tests

on:
  schedule:
    - cron: "17 1 * * 0,3"
  workflow_dispatch:
    inputs:
      first-seed:
        description: The first simulator seed, to repeat an earlier run
        required: false

permissions:
  contents: read

jobs:
  test-long:
    runs-on: ubuntu-24.04
    # The limit of GitHub's runners, which is why the parts of `make test-long` are separate jobs.
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [builds, simulator, checkers, integration, chaos, operator, week, agents, postgresql]
    container:
      image: swift:6.3-bookworm
      # See test.yml.
      options: --privileged --init --shm-size 2g --volume /tmp
    env:
      FIRST_SEED: ${{ inputs.first-seed }}
    steps:
      - name: Install make and Git
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 git make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.part == 'integration'
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Run the tests with seeds that no earlier run has used
        run: make test-long PARTS=${{ matrix.part }} FIRST_SEED="${FIRST_SEED:-$((GITHUB_RUN_NUMBER * 10000))}"
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-results-${{ matrix.part }}
          path: |
            .build/logs
            .build/test-results
            .build/test-logs/**/*.log
            .build/test-logs/**/*.journal
            .build/fuzz/failures
          include-hidden-files: true
