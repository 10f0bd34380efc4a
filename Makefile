# `make demo` shows a failover, `make test` checks everything; both install what is missing. `make help` lists the rest.
SWIFT ?= swift
PREFIX ?= /usr/local
DESTDIR ?=
SEEDS ?= 300
DEVICE_SEEDS ?= 100
WATCHDOG_SEEDS ?= 40
MESSAGING_SEEDS ?= 300
DECODER_SEEDS ?= 500
MINUTES ?= 5
FUZZ_SECONDS ?= 5
JOBS ?= $(shell nproc)

# The products are linked statically: a node then needs no Swift installation, and need not look for libraries beside themselves. The
# demonstration and the unit tests are an ordinary debug build. Backtraces and profiles need lines, not the variables of optimised code,
# whose description takes a tenth of the build.
BUILD = $(SWIFT) build -c release --static-swift-stdlib --disable-local-rpath -Xswiftc -gline-tables-only
BIN = .build/release
# Stories that failed are told again at the end, below all that ran beside them.
FAILURES = .build/failed-stories
LIVE = --failures $(FAILURES)-live --part live
PAPER = --failures $(FAILURES)-paper --part paper
# What `make install` puts in place: a node, and the incumbents' names for it.
NAMES = names
INSTALLED = node $(NAMES)

.PHONY: help demo test test-long beside compiler programs build bench chaos lab install uninstall package clean lint unit simulate fuzz agents integration live paper

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# Not optimised: that takes a third of the time, one service does not show the difference, and the unit tests go on from this build.
demo: compiler ## start a pair on loopback, kill the active node, watch the service come back
	@$(SWIFT) build --product lockstepd
	@$(SWIFT) build --product lockstep
	@.build/debug/lockstep demo

compiler:
	@tools/packages build
	@command -v $(SWIFT) >/dev/null || { echo "swift is not on the PATH: install Swift 6.3 or newer"; exit 69; }
	@echo "Building (the first time takes some minutes) ..."

programs: compiler ## build the daemon and the commands (release): all that a node needs
	@$(BUILD) --product lockstepd
	@$(BUILD) --product lockstep

# All at once, so that large modules compile side by side.
build: compiler ## build the simulator and the generator of configurations, too
	@$(BUILD)

test: ## check everything: unit tests, simulator seeds, agents, real pairs
	@tools/packages test
	@$(MAKE) --no-print-directory build
	@$(MAKE) --no-print-directory lint agents
	@$(MAKE) --no-print-directory --jobs 3 --output-sync=target live paper beside || { cat $(FAILURES)-* 2>/dev/null; exit 1; }
	@echo "make test: everything passed"

test-long: ## run the long campaigns (some hours): 5,000 seeds, fuzzers, 5,000 resources, an upgrade between builds, chaos
	@tools/packages test
	@$(MAKE) --no-print-directory build
	@$(MAKE) --no-print-directory simulate SEEDS=5000 DEVICE_SEEDS=1000 WATCHDOG_SEEDS=500 MESSAGING_SEEDS=2000 DECODER_SEEDS=3000
	@$(MAKE) --no-print-directory fuzz FUZZ_SECONDS=600
	@Tests/integration/run --part long
	@$(MAKE) --no-print-directory chaos MINUTES=15
	@Tests/chaos/run --minutes 5 --nodes 2 --resources 2000 --only power-cut,stop-node,kill-daemon
	@echo "make test-long: everything passed"

# Real nodes mostly wait: the compiler gets the time that they leave.
beside:
	@$$(chrt --idle 0 echo chrt --idle 0 2>/dev/null) $(SWIFT) build --build-tests # some containers forbid it
	@nice $(MAKE) --no-print-directory JOBS=1 unit simulate fuzz

lint: ## check the format of the sources and the scripts
	@$(SWIFT) format lint --strict --recursive --parallel Package.swift Sources Tests
	@shellcheck -x tools/packages packaging/build packaging/install packaging/*-generator packaging/debian/*.p* Tests/fuzz/run Tests/integration/run Tests/integration/*.sh Tests/lab/machine Tests/lab/node Tests/lab/agents/* Tests/peers/*-suites Tests/peers/executor-suite

unit: ## run the unit tests
	@$(SWIFT) test

agents: ## check our resource agents
	@Tests/agents/run

simulate: ## run SEEDS simulated clusters (300), and those that once found something
	@nice $(BIN)/lockstep-simulator --merges
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seed-file Tests/simulator-seeds.txt
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seeds 1..$(SEEDS) --hard
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seeds 1..$(DEVICE_SEEDS) --hard --quorum-device
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seeds 1..$(WATCHDOG_SEEDS) --hard --watchdog
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --seeds 1..$(WATCHDOG_SEEDS) --watchdog --quorum-device
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope messaging --seeds 1..$(MESSAGING_SEEDS)
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope decoders --seeds 1..$(DECODER_SEEDS)
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope transport --seeds 1..$(DECODER_SEEDS)
	@nice $(BIN)/lockstep-simulator --jobs $(JOBS) --scope tools --seeds 1..$(DECODER_SEEDS)

fuzz: ## fuzz the parsers and changes of the CIB with libFuzzer, each for FUZZ_SECONDS (5); ONLY=NAME picks one
	@nice Tests/fuzz/run $(FUZZ_SECONDS) $(ONLY)

integration: ## run real daemons: failover, tutorial session, bad input, kills
	@Tests/integration/run

live:
	@Tests/integration/run $(LIVE)

# Without daemons: nothing there depends on time.
paper:
	@nice Tests/integration/run $(PAPER)

chaos: programs ## break real clusters for MINUTES (5); NODES=, SEED= and ONLY=KIND,... narrow it down
	@tools/packages test
	@Tests/chaos/run --minutes $(MINUTES) $(if $(NODES),--nodes $(NODES)) $(if $(SEED),--seed $(SEED)) $(if $(ONLY),--only $(ONLY))

lab: programs ## play the scenarios on Lockstep and on Debian's corosync and pacemaker, and show where they part; ONLY=NAME
	@tools/packages test
	@Tests/lab/run --both $(ONLY)

bench: build ## measure failover, cold start, move, memory and the scheduler beside the incumbents
	@tools/packages bench || true
	@Benchmarks/run
	@Benchmarks/resources/run
	@Benchmarks/tools/run
	@Benchmarks/messaging/run
	@Benchmarks/scheduler/run --short

install: programs ## install under PREFIX (/usr/local), below DESTDIR; NAMES= leaves the incumbents' names to them
	@DESTDIR=$(DESTDIR) PREFIX=$(PREFIX) packaging/install $(INSTALLED)

uninstall: programs ## remove what install put there; configuration and state stay
	@DESTDIR=$(DESTDIR) PREFIX=$(PREFIX) packaging/install remove

package: programs ## make Debian packages in .build/packages: lockstep, and lockstep-compat with the incumbents' names
	@tools/packages package
	@packaging/build

clean: ## remove the build
	rm -rf .build
