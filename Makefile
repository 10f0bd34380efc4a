# `make demo` shows a failover and `make test` runs the quick suite; both install missing packages. `make help` lists the other targets.
SWIFT ?= swift
PREFIX ?= /usr/local
DESTDIR ?=
# The number of simulator seeds for each kind of cluster. They are counted from FIRST_SEED.
FIRST_SEED ?= 1
SEEDS ?= 300
DEVICE_SEEDS ?= 100
WATCHDOG_SEEDS ?= 40
WITNESS_SEEDS ?= 100
AIS_SEEDS ?= 100
OPERATOR_SEEDS ?= 100
NETWORK_SEEDS ?= 60
MESSAGING_SEEDS ?= 300
DECODER_SEEDS ?= 500
MINUTES ?= 5
FUZZ_SECONDS ?= 5
JOBS ?= $(shell nproc)
# The number of integration tests that run at a time. Four per core overload the host, which puts their timeouts at risk.
TEST_JOBS ?= $(shell echo $$((3 * $(JOBS))))
# COMPAT=no installs Lockstep without the Pacemaker and Corosync command names (crm, crm_mon, corosync-cfgtool, and so on).
COMPAT ?= yes

# For what takes minutes to build, and is the same in every checkout.
export LOCKSTEP_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/lockstep

# Release binaries are linked statically, so that nodes need no Swift installation.
# Line tables are enough for backtraces and profiles; full debug information would make the build a tenth slower.
BUILD = tools/with-compiler-cache $(SWIFT) build -c release --static-swift-stdlib --disable-local-rpath -Xswiftc -gline-tables-only -Xlinker -zrelro -Xlinker -znow
BIN = .build/release
# The demo and the quick suite share one debug build. It is SwiftPM's release configuration without optimization, because that compiles whole
# modules, which is much faster than single files. It has its own directory, so that it does not undo a plain `swift build`.
# The argument names the targets to build; see the end of Package.swift.
debug_build = env LOCKSTEP_TARGETS="$(1)" tools/with-compiler-cache $(SWIFT) build --scratch-path .build/quick -c release --disable-index-store \
	$(addprefix -Xswiftc ,-Onone -enable-testing -gline-tables-only -no-emit-module-separately-wmo -use-ld=lld \
	-Xfrontend -disable-llvm-verify -Xfrontend -sil-verify-none)
DEBUG_BIN = .build/quick/release
TEST_TARGETS = $(notdir $(wildcard Tests/unit/*Tests Tests/unit/*/*Tests))
# The test targets of the modules in ONLY.
named_targets = $(foreach name,$(ONLY),$(or $(filter $(name) $(name)Tests,$(TEST_TARGETS)), \
	$(error There are no unit tests for "$(name)". ONLY takes these names: $(sort $(TEST_TARGETS:Tests=)). To select tests by name, use MATCH=PATTERN)))
# One process more than there are cores, because some tests wait for sockets and processes.
UNIT_TESTS = tools/unit-tests $(DEBUG_BIN)/lockstepPackageTests.xctest $$(($(JOBS) + 1)) $(RESULTS)/$@
# The unit tests with these names need more than the quick suite may assume.
HOST_TESTS = (WithTestPackages|WithRoot)\(
# Debian's Python has the packages that tools/packages installs; one from a version manager may not.
PYTEST = /usr/bin/python3 -m pytest --verbose --numprocesses $(TEST_JOBS)
RESULTS = .build/test-results
# The files of the integration tests in ONLY: NAME.sh or test_NAME.py.
named_tests = $(foreach name,$(ONLY),$(or $(wildcard Tests/integration/$(name).sh Tests/integration/test_$(subst -,_,$(name)).py), \
	$(error There is no test "$(name)" in Tests/integration)))
seeds = --seeds $(FIRST_SEED)..$$(($(FIRST_SEED) + $(1) - 1))
# Most Python scripts have no file name extension.
PYTHON_FILES = $(sort $(shell grep -rlIE '^.!/usr/bin/(env )?python3' Benchmarks Tests tools) $(shell find Benchmarks Tests tools -name '*.py'))

MAKEFLAGS += --no-print-directory
.PHONY: help demo check-compiler check-root debug-build some-tests-build programs libraries build test test-all test-rest test-long long-builds long-simulator long-checkers \
	long-integration long-chaos long-operator long-week long-agents long-postgresql test-clean test-machines test-recorded test-ansible test-optimized \
	test-beside-build test-beside-clusters previous-release lint unit loopback seeds unit-host unit-slow simulate fuzz integration try chaos operate week compare-scenarios bench reference \
	install uninstall package docs clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: check-compiler ## start two nodes on loopback, kill the active one, and watch the failover
	@tools/quietly debug-build "Building the programs" $(call debug_build,Programs)
	@$(DEBUG_BIN)/lockstep demo

check-compiler:
	@command -v $(SWIFT) >/dev/null || { echo "swift is not on the PATH: install Swift 6.3 or newer"; exit 69; }
	@tools/packages build

check-root:
	@[ "$$(id -u)" = 0 ] || { echo "The full suite creates namespaces and containers, so it requires root. Without root, run: make test"; exit 77; }

debug-build: check-compiler
	@tools/quietly debug-build "Building the programs and tests" $(call debug_build,Programs lockstep-simulator $(TEST_TARGETS)) --build-tests

programs: check-compiler ## build the release binaries: lockstepd, lockstep and lockstep-witness
	@tools/quietly release-build "Building the optimized programs" $(BUILD) --target Programs

libraries: ## build the C client libraries in .build/libraries; this needs no Swift
	@tools/packages build
	@$(MAKE) --jobs $(JOBS) -C Libraries

# One build for all products, so that large modules compile in parallel.
build: check-compiler libraries ## build the programs, the libraries, the simulator and the CIB generator
	@tools/quietly release-build "Building the optimized programs and tests" $(BUILD)

test: debug-build | $(RESULTS) ## run the quick suite: unit tests, a few simulator seeds, and a pair on loopback
	@rm -f $(patsubst %,$(RESULTS)/%.*xml,unit loopback)
	@$(MAKE) --jobs 2 --keep-going --old-file debug-build unit loopback seeds ONLY= MATCH=; status=$$?; tools/test-summary $(RESULTS) unit loopback && exit $$status
	@echo "simulator seeds: 4 passed"
	@echo "The quick suite passed. To run the full suite, as root: make test-all"

test-all: check-root ## run the full suite, as root: adds lint, model checks, the simulator, fuzzers and integration tests
	@tools/packages test
	@$(MAKE) test
	@$(MAKE) --old-file debug-build test-rest

test-rest: check-root debug-build ## run what `make test-all` adds to `make test`
	@tools/packages test
	@$(MAKE) libraries
	@rm -f $(patsubst %,$(RESULTS)/%.*xml,unit-host unit-slow integration)
	@$(MAKE) --jobs 3 --keep-going test-optimized test-beside-build ONLY=; status=$$?; \
		tools/test-summary $(RESULTS) unit-host unit-slow integration && exit $$status
	@echo "Nothing failed, and nothing was skipped."

PARTS ?= builds simulator checkers integration chaos operator week agents postgresql
test-long: ## run for hours: 5,000 seeds, fuzzers, 5,000 resources, chaos; also PARTS=, FIRST_SEED=
	@tools/packages test
	@$(MAKE) build
	@$(MAKE) $(PARTS:%=long-%)
	@echo "make test-long: nothing failed"

long-builds:
	@$(PYTEST) -m long Tests/integration/test_builds.py

long-simulator:
	@$(MAKE) simulate SEEDS=5000 DEVICE_SEEDS=1000 WATCHDOG_SEEDS=500 WITNESS_SEEDS=5000 AIS_SEEDS=2000 OPERATOR_SEEDS=10000 NETWORK_SEEDS=5000 MESSAGING_SEEDS=2000 DECODER_SEEDS=3000
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,500) --scope messaging --kronosnet
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,4) --broken-network --nodes 64

long-checkers:
	@$(MAKE) fuzz FUZZ_SECONDS=600
	@Tests/simulator/reintroduced-bugs/run
	@$(BIN)/lockstep-witness-model large huge rules large-leases
	@$(BIN)/lockstep-witness-model walks --leases 100000
	@$(BIN)/lockstep-witness-model walks 1000000
	@Tests/simulator/witness-guards
	@LOCKSTEP_LARGE_MODEL=1 $(BIN)/lockstep-slow-tests --filter 'PromotionModelTests|VolumeModelTests|KeeperSimulationTests'

long-integration:
	@$(PYTEST) --numprocesses $(JOBS) --junitxml $(RESULTS)/long.xml -m long Tests/integration
	@KILLS=30 CIBS=5000 ROUNDS=50 $(PYTEST) --timeout 7200 $(patsubst %,Tests/integration/%.sh,kills scheduler-fuzz lock-failures)
	@ROUNDS=100 SUITES=trixie $(PYTEST) --timeout 7200 Tests/integration/witness-failures.sh Tests/integration/migration.sh

long-chaos:
	@$(MAKE) chaos MINUTES=15
	@for nodes in 2 3 5; do Tests/chaos/run --scenario overload --nodes $$nodes --times 10 || exit; done
	@Tests/chaos/run --minutes 5 --nodes 2 --resources 2000 --only power-cut,stop-node,kill-daemon

long-operator:
	@$(MAKE) operate MINUTES=15

long-week:
	@Tests/week/run --seed $(FIRST_SEED)

long-agents:
	@tools/packages long
	@Tests/scenarios/run --exit-codes
	@$(MAKE) --keep-going $(SUITES:%=agents-on-%)

SUITES ?= bookworm trixie testing
agents-on-%:
	@Tests/stock_agents/on-release $* $(PYTEST) Tests/integration/test_known_agents.py Tests/integration/test_gate.py
	@Tests/stock_agents/on-release $* Tests/stock_agents/run

# POSTGRESQL_BIN is the bin directory of a newer PostgreSQL than Debian's, which two of the clusters then use.
newer_postgresql = $(if $(POSTGRESQL_BIN),--bin-directory $(POSTGRESQL_BIN))
postgresql_pair = --faults 55
postgresql_trio = --faults 55 --nodes 3 $(newer_postgresql)
postgresql_witness = --faults 45 --fencing witness $(newer_postgresql)
postgresql_strict = --faults 35 --nodes 3 --mode strict
postgresql_large = --faults 10 --size 2GB
long-postgresql:
	@tools/packages long
	@Tests/chaos/postgresql --self-test
	@Tests/chaos/postgresql-load
	@$(MAKE) --jobs 4 --keep-going --output-sync=target $(addprefix postgresql-,pair trio witness strict large)

postgresql-%:
	@Tests/chaos/postgresql --seed $(FIRST_SEED) $(postgresql_$*)

test-clean: ## run `make demo` and `make test` on a minimal Debian that has only Swift and make; AS=user uses sudo
	@tools/packages clean
	@SWIFT=$(SWIFT) Tests/machines/clean-system $(if $(filter user,$(AS)),--user) make demo test

test-machines: package ## follow the guides on machines with their own kernel, and inject faults; ONLY=SCENARIO
	@tools/packages machines
	@Tests/machines/run $(ONLY)

test-recorded: build debug-build | $(RESULTS) ## run the scheduler on Pacemaker's public regression cases; CASES=DIRECTORY
	@test -d "$(CASES)/xml" || { echo "Set CASES to the directory cts/scheduler in Pacemaker's sources."; exit 64; }
	@LOCKSTEP_CASES=$(abspath $(CASES)) $(PYTEST) -m recorded Tests/integration
	@LOCKSTEP_CASES=$(abspath $(CASES)) $(UNIT_TESTS) InCases '$(HOST_TESTS)'
	@LOCKSTEP_CASES=$(abspath $(CASES)) $(BIN)/lockstep-slow-tests --filter InCases

test-ansible: programs ## follow the Ansible guide with the ha_cluster role, which no Debian or PyPI package has; ROLE=DIRECTORY
	@test -f "$(ROLE)/tasks/main.yml" || { echo "Set ROLE to the role's directory. To get it, run: ansible-galaxy role install linux-system-roles.ha_cluster,1.32.1"; exit 64; }
	@tools/packages ansible
	@HA_CLUSTER_ROLE=$(abspath $(ROLE)) $(PYTEST) -m ansible Tests/integration

# The upgrade test would build this itself, but would then start minutes late. Without the Git history (status 75), the test is skipped.
previous-release:
	@SWIFT=$(SWIFT) tools/previous-release >/dev/null || [ $$? = 75 ]

test-optimized:
	@$(MAKE) --old-file libraries build previous-release
	@$(MAKE) integration test-beside-clusters

# The optimized build often has only one module to compile, and real clusters mostly wait. These two use the CPU time that they leave.
# The first keeps its priority: the fuzzers' limits are in elapsed time, so a starved fuzzer tries nothing, and then reports a hang.
test-beside-build:
	@tools/quietly checks "Running lint, the host's unit tests and fuzzers" $(MAKE) --jobs 1 --old-file debug-build lint unit-host fuzz

test-beside-clusters:
	@tools/quietly models "Running slow tests and the simulator" nice $(MAKE) --jobs 1 unit-slow simulate

lint: ## check the format of the sources, the C headers, the scripts and their types, and the wording
	@tools/packages lint
	@$(SWIFT) format lint --strict --recursive --parallel Package.swift Sources Tests
	@shellcheck -x tools/check-programs tools/packages tools/no-services/systemctl tools/previous-release tools/quietly tools/unit-tests Tests/harness/shared-output packaging/build packaging/release packaging/install packaging/keep-running packaging/handover packaging/remove-gates Tests/stock_agents/on-release packaging/*-generator packaging/unit-names packaging/debian/*.p* packaging/debian/*-hook packaging/compat-links Tests/fuzz/build Tests/fuzz/run Tests/simulator/reintroduced-bugs/run Tests/integration/*.sh Tests/machines/clean-system Tests/machines/install-release Tests/harness/boot* Tests/harness/debian-* Tests/harness/guide-nodes.sh Tests/scenarios/agents/* Tests/peers/*-suites Tests/peers/executor-suite
	@$(MAKE) -C Libraries lint
	@shellcheck packaging/corosync packaging/corosync-blackbox
	@shellcheck -x tools/web-screenshot Tests/integration/web-library.bash
	@flake8 $(PYTHON_FILES)
	@tools/lint-new-files
	@tools/prose --self-test && tools/prose
	@tools/quoted-messages
	@Tests/simulator/reintroduced-bugs/run --check
	@! grep -rnIE 'type[", ]+bridge|netns[", ]+add' Benchmarks Tests --exclude=network.py || { echo "Only Tests/harness/network.py may create bridges and namespaces."; exit 1; }

reference: programs ## regenerate the pages in docs/reference that come from the code
	@tools/packages reference
	@tools/reference/generate

$(RESULTS):
	@mkdir -p $@

# WitnessAccessTests also run a program.
some-tests-build: check-compiler
	@tools/quietly debug-build "Building $(named_targets)" \
		$(call debug_build,$(named_targets) $(if $(filter WitnessAccessTests,$(named_targets)),lockstep-witness)) --build-tests

unit: $(if $(ONLY),some-tests-build,debug-build) | $(RESULTS) ## run the unit tests; ONLY="MODULE ..." builds only theirs, MATCH=PATTERN selects by name
	@tools/quietly $@ "Running the unit tests" $(UNIT_TESTS) '$(or $(MATCH),.)' 'InCases|$(HOST_TESTS)'

loopback: debug-build | $(RESULTS) ## test a pair of real daemons on loopback
	@LOCKSTEP_BIN=$(DEBUG_BIN) tools/quietly $@ "Testing a pair of daemons on loopback" Tests/loopback/run $(RESULTS)/$@.xml

seeds: debug-build
	@tools/quietly $@ "Simulating 4 clusters with random faults" $(DEBUG_BIN)/lockstep-simulator --jobs $(JOBS) --seeds 1001..1004 --hard

unit-host: debug-build | $(RESULTS) ## run the unit tests that need root, Pacemaker or Debian's agents
	@$(UNIT_TESTS) '$(HOST_TESTS)' InCases

unit-slow: | $(RESULTS) ## run the model checks and other slow tests, after `make build`
	@$(BIN)/lockstep-slow-tests --skip InCases --xunit-output $(RESULTS)/$@.xml
	@$(BIN)/lockstep-witness-model small quick-rules small-leases lease-assumptions

simulate: ## simulate SEEDS clusters (300), plus the regression seeds
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --self-tests
	@nice $(BIN)/lockstep-simulator --merges
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seed-file Tests/simulator/seeds.txt
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(SEEDS)) --hard
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(DEVICE_SEEDS)) --hard --quorum-device
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(WATCHDOG_SEEDS)) --hard --watchdog
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(WATCHDOG_SEEDS)) --watchdog --quorum-device
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(WITNESS_SEEDS)) --hard --witness
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(AIS_SEEDS)) --hard --ais
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(OPERATOR_SEEDS)) --operator
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(NETWORK_SEEDS)) --broken-network
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) $(call seeds,$(WATCHDOG_SEEDS)) --hard --kronosnet
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope messaging $(call seeds,$(MESSAGING_SEEDS))
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope decoders $(call seeds,$(DECODER_SEEDS))
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope transport $(call seeds,$(DECODER_SEEDS))
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope tools $(call seeds,$(DECODER_SEEDS))

fuzz: debug-build ## run each fuzzer for FUZZ_SECONDS (5); ONLY=NAME selects one
	@Tests/fuzz/run $(FUZZ_SECONDS) $(ONLY)

integration: ## run the integration tests; ONLY="NAME ..." selects some
	@$(PYTEST) --junitxml $(RESULTS)/$@.xml $(if $(ONLY),--maxprocesses 4 $(named_tests),Tests/integration)

try: check-compiler check-root ## make a debug build, and run the integration tests in ONLY="NAME ..." on it
	@test -n "$(ONLY)" || { echo 'Name the tests to run, for example: make try ONLY=systemd-units'; exit 64; }
	@tools/packages test
	@tools/quietly debug-build "Building the programs" $(call debug_build,Programs lockstep-simulator lockstep-cib-generator)
	@LOCKSTEP_BIN=$(CURDIR)/$(DEBUG_BIN) $(MAKE) integration

chaos: programs ## inject faults into real clusters for MINUTES (5); also NODES=, SEED=, ONLY=KIND,...
	@tools/packages test
	@Tests/chaos/run --minutes $(MINUTES) $(if $(NODES),--nodes $(NODES)) $(if $(SEED),--seed $(SEED)) $(if $(ONLY),--only $(ONLY))

FENCING ?= device witness watchdog remote
operate: programs ## let a random operator work on real clusters for MINUTES (5); also FENCING=, SEED=
	@tools/packages test
	@$(MAKE) --jobs 4 --keep-going --output-sync=target $(FENCING:%=operate-%)

operate-%:
	@Tests/chaos/operate --fencing $* --minutes $(MINUTES) $(if $(SEED),--seed $(SEED))

week: programs ## put real services through a week of routine administration; also SEED=, EVENTS=, ONLY=KIND,...
	@tools/packages test
	@Tests/week/run $(if $(SEED),--seed $(SEED)) $(if $(EVENTS),--events $(EVENTS)) $(if $(ONLY),--kinds $(ONLY))

compare-scenarios: programs ## run the scenarios on Lockstep and Pacemaker and show the differences; ONLY=NAME
	@tools/packages test
	@Tests/scenarios/run --both $(ONLY)

bench: build ## compare failover, messaging, tools and the scheduler with Pacemaker, Corosync, keepalived and Patroni
	@tools/packages bench || true
	@Benchmarks/run
	@Benchmarks/outages/run
	@Benchmarks/crashes/run
	@Benchmarks/devices/run
	@Benchmarks/keepalived/run
	@Benchmarks/keepalived/run --witness
	@Benchmarks/keepalived/paused-guest
	@Benchmarks/costs/run
	@Benchmarks/patroni/run
	@Benchmarks/volumes/run
	@Benchmarks/applications/run
	@Benchmarks/week/run --events 40
	@Benchmarks/witness/run
	@Benchmarks/resources/run
	@Benchmarks/tools/run
	@Benchmarks/messaging/run
	@Benchmarks/networks/run
	@Benchmarks/nodes/defaults --nodes 8
	@Benchmarks/ais/run
	@Benchmarks/scheduler/run --short

install: programs libraries ## install under DESTDIR and PREFIX (/usr/local); COMPAT=no omits crm, crm_mon, etc.
	@DESTDIR=$(DESTDIR) PREFIX=$(PREFIX) packaging/install node libraries witness $(if $(filter no,$(COMPAT)),,names)

uninstall: programs libraries ## remove the installed files, but keep the configuration and state
	@DESTDIR=$(DESTDIR) PREFIX=$(PREFIX) packaging/install remove

package: programs libraries ## build the Debian and RPM packages in .build/packages
	@tools/packages package
	@packaging/build

docs: .build/docs-tools/installed ## build the documentation site in .build/site, and check its links
	@.build/docs-tools/bin/mkdocs build
	@echo "Open file://$(CURDIR)/.build/site/index.html"

.build/docs-tools/installed: tools/docs-requirements.txt
	@tools/packages docs
	@python3 -m venv --clear $(@D)
	@$(@D)/bin/pip install --quiet --no-compile --requirement $<
	@touch $@

clean: ## remove all build output
	rm -rf .build
