# `make run` shows Holdfast at work, and `make dev` opens a sample shop.
# `make test` gives the verdict on a commit, and `make test-long` runs the long suites.
# These build with the profile `dev`; `make package` and `cargo install` build the program for users, with `release`.
# `make package` also trains and optimises it, unless PGO=0.

export CARGO_TARGET_DIR ?= $(CURDIR)/target
# Compilers run in other directories than this one.
ifeq ($(filter /%,$(firstword $(CARGO_TARGET_DIR))),)
override CARGO_TARGET_DIR := $(CURDIR)/$(CARGO_TARGET_DIR)
endif
# tools.sh installs Node.js there if that of the system is too old.
export PATH := $(CARGO_TARGET_DIR)/tools/nodejs/bin:$(PATH)
# Each compiler takes up to 2 GB of memory, so a machine with little memory starts fewer of them.
export CARGO_BUILD_JOBS ?= $(shell dev/scripts/jobs.sh)
# On Linux, RocksDB is `prebuilt` if micromamba can install it, and otherwise `compiled` by setup.sh, once for all profiles. Packages
# and benchmarks always have the compiled one, with its hardware checksums. On other systems, cargo compiles it.
ifeq ($(shell uname -s),Linux)
PREBUILT := $(CARGO_TARGET_DIR)/rocksdb-prebuilt
# `make env` names the prebuilt library, which must not pass for a compiled one.
ifneq ($(ROCKSDB_LIB_DIR),$(PREBUILT)/link)
GIVEN_ROCKSDB := $(ROCKSDB_LIB_DIR)
endif
COMPILED_ROCKSDB := ROCKSDB_LIB_DIR="$(or $(GIVEN_ROCKSDB),$(CARGO_TARGET_DIR)/rocksdb)" ROCKSDB_STATIC=1
PREBUILT_ROCKSDB := ROCKSDB_LIB_DIR="$(PREBUILT)/link"
ROCKSDB ?= $(if $(GIVEN_ROCKSDB),compiled,$(shell dev/scripts/rocksdb-prebuilt.sh "$(PREBUILT)"))
QUICK_ROCKSDB = $(if $(filter prebuilt,$(ROCKSDB)),$(PREBUILT_ROCKSDB),$(COMPILED_ROCKSDB))
endif

PROGRAM := $(CARGO_TARGET_DIR)/debug/holdfast
RELEASE := $(CARGO_TARGET_DIR)/release
# The program in the packages. It has profile-guided optimisation, unless PGO=0.
OPTIMISED := $(if $(filter 0,$(PGO)),,$(CARGO_TARGET_DIR)/pgo)
PACKAGED := $(or $(OPTIMISED),$(RELEASE))/holdfast
CARGO_FLAGS := --workspace --all-targets --locked
# Incremental compilation slows a first build down, which is the only one in CI and in most uses of `make run`.
ifdef CI
export CARGO_INCREMENTAL := 0
endif
WRAPPED := RUSTC_WORKSPACE_WRAPPER="$(CURDIR)/dev/scripts/compile.sh"
QUICK_ENV = env $(QUICK_ROCKSDB) $(WRAPPED)
RELEASE_ENV = env $(COMPILED_ROCKSDB) $(WRAPPED)
# Line tables would only slow the build down: a panic names its place without them.
MADSIM := CARGO_PROFILE_SIM_DEBUG=0 RUSTFLAGS="--cfg madsim"
# The simulator is built separately: under cfg(madsim), without RocksDB, with openraft's own validation on.
SIM_ENV = env $(MADSIM) $(WRAPPED)
SIM_TARGET := --locked --target-dir "$(CARGO_TARGET_DIR)/sim"
SIM_TESTS := $(SIM_TARGET) -p holdfast-sim -p holdfast-raft --lib --tests
MUTATION := --quiet --locked --manifest-path dev/mutation/Cargo.toml
MUTATE = env $(WRAPPED) cargo run --release $(MUTATION) --
MUTANTS := $(CARGO_TARGET_DIR)/mutants
IN_MUTANTS = cd "$(MUTANTS)/source" && CARGO_TARGET_DIR="$(MUTANTS)/target"
MUTANT_TESTS = export $(QUICK_ROCKSDB) CARGO_INCREMENTAL=0 && $(IN_MUTANTS) RUSTC_WORKSPACE_WRAPPER="$(CURDIR)/dev/mutation/compile.sh" \
	cargo test >"$(MUTANTS)/built.json" --no-run --all-targets --locked \
	--message-format json-render-diagnostics -p holdfast-features -p holdfast-raft -p holdfast-events -p holdfast-services
# Calls the command of dev/mutation that follows, with the directory and the program of each built test.
WITH_MUTANT_TESTS = sed -n 's|.*"manifest_path":\("[^"]*\)/Cargo.toml".*"test":true},"features".*"executable":\("[^"]*"\).*|\1" \2|p' \
	"$(MUTANTS)/built.json" | sort | xargs $(MUTATE)
MUTANT_OPTIONS = "$(MUTANTS)" --simulator "$(MUTANTS)/target/sim/sim/sim" $(OPTIONS)
# The long suites install the newest broker. Everything else starts the system's, whichever suites have run before.
SYSTEM_TOOLS := $(or $(HOLDFAST_TOOLS),$(CARGO_TARGET_DIR)/tools/system)
# `make -n` would start a step that names `$(MAKE)`.
THIS := $(MAKE) --no-print-directory
STAGE := dev/scripts/stage.sh
SETUP = $(QUICK_ENV) dev/scripts/setup.sh "$(CARGO_TARGET_DIR)"
# Its first argument is a profile in .config/nextest.toml, which selects the tests.
RUN_TESTS := dev/scripts/run-tests.sh
WORKSPACE_TESTS := $(CARGO_FLAGS)
# With OF=FILE, `make smoke` and `make upgrade-test` start that program instead of the tests' build.
# They get a link in the target directory, because they look for their tools next to the program. Scripts call it by its name.
TESTED = $(if $(OF),HOLDFAST_TESTED="$(CARGO_TARGET_DIR)/holdfast")
LINK_TESTED = $(if $(OF),test -x "$(OF)" && ln -sfr "$(OF)" "$(CARGO_TARGET_DIR)/holdfast")
IGNORED_TESTS = $(QUICK_ENV) $(RUN_TESTS) ignored $(WORKSPACE_TESTS) --run-ignored only --no-capture
SMOKE_TESTS = $(QUICK_ENV) $(TESTED) HOLDFAST_TOOLS="$(SYSTEM_TOOLS)" $(RUN_TESTS) smoke $(WORKSPACE_TESTS)
SUITES := cluster payments browser manuals seeds

# Steps build on each other, and cargo uses all CPUs by itself. So `make -j8` must not start them together.
.NOTPARALLEL:
unexport MAKEFLAGS
# A shell with the variables of `make env` must get the same builds as any other.
unexport RUSTC_WORKSPACE_WRAPPER

.PHONY: run build env check test-crate test test-long test-build sim sim-build walk models fmt clippy scripts fuzz soak drill upgrade-test
.PHONY: dev mutants-build mutants-safety mutants-sample binary smoke test-package bench-program
.PHONY: doc audit setup setup-release tools package manual screens $(SUITES:%=suite-%)
.PHONY: bench bench-build bench-compare bench-sale bench-room bench-failover bench-archive bench-greedy bench-orders bench-cost
.PHONY: bench-features bench-payouts bench-drill bench-stadium bench-crowd bench-large

run: export CARGO_INCREMENTAL := 0
run: tools-run build
	HOLDFAST_TOOLS="$(SYSTEM_TOOLS)" "$(PROGRAM)" demo

# One node with sample shows and sandbox payments, at http://127.0.0.1:3000. It keeps its data in holdfast-data.
dev: export CARGO_INCREMENTAL := 0
dev: build
	"$(PROGRAM)" dev --sample-shows

# It has the ledger of the tests, so `make test` does not compile our crates again.
build: setup
	$(QUICK_ENV) cargo build --locked -p holdfast -p holdfast-features -F holdfast-ledger/next-version

# Prints the variables for cargo and rust-analyzer, with which they do not compile RocksDB again: eval "$(make env)"
env:
	@$(SETUP) >&2
	@printf '%s\n' CARGO_TARGET_DIR="$(CARGO_TARGET_DIR)" $(QUICK_ROCKSDB) $(WRAPPED) | \
		sed 's/^\([^=]*\)=\(.*\)/export \1="\2"/'

# Formatting, lints, and the tests that need no browser, broker, simulator or other program.
check: tools-check
	@$(STAGE) format cargo fmt --all --check
	@$(STAGE) tests $(QUICK_ENV) $(RUN_TESTS) quick $(WORKSPACE_TESTS) $(TESTS)

# The same for one crate: CRATE=web, and TESTS=seat_map for the tests with that in their name.
# Only with --all-targets does cargo build holdfast-features, and so share the libraries that macros also use.
test-crate: tools-check
	@$(STAGE) tests $(QUICK_ENV) $(RUN_TESTS) quick --locked --all-targets -p holdfast-features \
		-p $(patsubst holdfast-cli,holdfast,holdfast-$(CRATE)) $(TESTS)

# Everything that gives the same result for the same commit. It also compiles and lints the long tests.
test:
	@$(STAGE) tools $(THIS) tools-test
	@$(STAGE) linters $(THIS) fmt scripts
	@$(STAGE) build $(THIS) test-build
	@$(STAGE) simulator-build $(THIS) sim-build
	@$(LINK_TESTED)
	@code=0; \
	$(STAGE) tests $(QUICK_ENV) $(RUN_TESTS) quick $(WORKSPACE_TESTS) || code=1; \
	$(STAGE) simulator $(THIS) sim || code=1; \
	$(STAGE) smoke $(SMOKE_TESTS) || code=1; \
	exit $$code

smoke: tools-test
	@$(LINK_TESTED)
	@$(STAGE) smoke $(SMOKE_TESTS) $(TESTS)

# SUITE=NAME runs one of the suites, and TESTS=WORD only its tests with that in their name.
test-long:
	$(if $(filter-out $(SUITES),$(SUITE)),$(error There is no suite $(SUITE). Choose one of: $(SUITES)))
	@code=0; for suite in $(or $(SUITE),$(SUITES)); do $(THIS) suite-$$suite || code=1; done; exit $$code

suite-cluster suite-payments suite-browser suite-manuals: suite-%: tools-% test-build
	@$(STAGE) $* $(QUICK_ENV) $(RUN_TESTS) $* $(WORKSPACE_TESTS) $(TESTS)

suite-manuals: manual

# Hundreds of runs repay the time that it takes to optimise the simulator.
suite-seeds: tools-check test-build
	@$(STAGE) simulator-build $(SIM_ENV) cargo test --no-run --profile sim $(SIM_TARGET) -p holdfast-sim --test sim
	@code=0; \
	$(STAGE) random $(QUICK_ENV) $(RUN_TESTS) random $(WORKSPACE_TESTS) $(if $(TESTS),--no-tests pass $(TESTS)) || code=1; \
	$(STAGE) seeds $(SIM_ENV) $(RUN_TESTS) seeds --cargo-profile sim $(SIM_TARGET) -p holdfast-sim --test sim \
		$(if $(TESTS),--no-tests pass $(TESTS)) || code=1; \
	$(if $(TESTS),,$(STAGE) walk $(THIS) walk || code=1; $(STAGE) models $(THIS) models || code=1;) \
	exit $$code

# Walks over the whole ledger in an optimised build, which needs no RocksDB. FIRST=N and SEEDS=N choose other seeds, and
# PLANT=NAME plants a bug. It runs without the wrapper, which would not optimise a test program.
walk:
	WALK_FIRST=$(FIRST) WALK_SEEDS=$(SEEDS) WALK_PLANT=$(PLANT) CARGO_PROFILE_DEV_OPT_LEVEL=2 \
		cargo test --locked --config profile.dev.package.holdfast-ledger.opt-level=2 $(if $(PLANT),--features planted) \
		-p holdfast-ledger --test whole_walk -- --ignored --nocapture

# Checks the models of replication with Spin. It needs neither Rust nor RocksDB, so it does without setup.sh.
models:
	@dev/scripts/tools.sh "$(CARGO_TARGET_DIR)/tools" models
	raft/models/check.sh

test-build: setup
	$(QUICK_ENV) cargo test --no-run $(CARGO_FLAGS)

sim-build: setup
	$(SIM_ENV) cargo test --no-run $(SIM_TESTS)

sim: tools-check
	@$(WRAPPED) cargo test $(MUTATION)
	@$(SIM_ENV) $(RUN_TESTS) simulator $(SIM_TESTS) $(TESTS)

# Builds the program for the packages. Its training needs neither PostgreSQL nor a network.
ifdef OPTIMISED
binary: bench-program
	@dev/scripts/tools.sh "$(CARGO_TARGET_DIR)/tools" pgo
	$(RELEASE_ENV) HOLDFAST_TOOLS="$(SYSTEM_TOOLS)" dev/scripts/pgo.sh "$(OPTIMISED)" "$(RELEASE)/holdfast-bench" \
		"$(CARGO_TARGET_DIR)/tools/llvm-profdata"
else
binary: setup-release
	$(RELEASE_ENV) cargo build --release --locked -p holdfast
endif

# Makes the packages for users: an archive and a Debian package in $(CARGO_TARGET_DIR)/packages, with the profile next to them.
package: manual binary
	$(SIM_ENV) CARGO_TARGET_DIR="$(CARGO_TARGET_DIR)/sim" cargo build --profile sim --locked -p holdfast-sim
	@deploy/package.sh "$(PACKAGED)" "$(CARGO_TARGET_DIR)/sim/sim/sim" "$(CARGO_TARGET_DIR)/manual" \
		"$(CARGO_TARGET_DIR)/packages" $(if $(OPTIMISED),"$(OPTIMISED)/holdfast.profdata")

# Tests the program that `make package` has built, or OF=FILE: the smoke tests, the oldest CPU, and the upgrade from RELEASED=FILE.
test-package: override OF := $(or $(OF),$(PACKAGED))
test-package: tools-emulator
	$(if $(RELEASED),,$(error Name the binary of the last release: RELEASED=FILE))
	@$(THIS) smoke OF="$(OF)"
	@$(STAGE) cpu $(QUICK_ENV) $(TESTED) $(RUN_TESTS) manuals $(WORKSPACE_TESTS) --no-tests pass -E 'test(/^cpu::/)'
	@$(STAGE) upgrade $(THIS) upgrade-test OF="$(OF)" RELEASED="$(RELEASED)"

# Builds the manual as a site in $(CARGO_TARGET_DIR)/manual, and checks its links. It needs no RocksDB, so it does without setup.sh.
manual:
	@dev/scripts/tools.sh "$(CARGO_TARGET_DIR)/tools" manual
	@python3 dev/manual/build.py "$(CARGO_TARGET_DIR)/tools" "$(CARGO_TARGET_DIR)/manual"

fmt: setup
	cargo fmt --all --check
	cargo fmt --manifest-path dev/mutation/Cargo.toml --check

# The lints alone, without the tests. The wrapper runs clippy.
clippy: setup
	$(QUICK_ENV) cargo check $(CARGO_FLAGS)

scripts: tools-test
	"$(CARGO_TARGET_DIR)/tools/javascript/node_modules/.bin/biome" lint
	"$(CARGO_TARGET_DIR)/tools/javascript/node_modules/.bin/tsc" -p web/assets/jsconfig.json
	dev/scripts/check-storefront.sh "$(CARGO_TARGET_DIR)/tools"
	dev/scripts/lint.sh "$(CARGO_TARGET_DIR)/tools"

# Three nodes under mixed load, with a fault every minute. MINUTES=N changes the 30 minutes.
soak: tools-payments
	HOLDFAST_SOAK_MINUTES=$(or $(MINUTES),30) $(IGNORED_TESTS) -E 'test(/^soak::/)'

# Cancels a show with 2,000 paid orders while the leader and the payments service are killed.
drill: tools-payments
	$(IGNORED_TESTS) -E 'test(/^faults::cancellation::/)'

# Runs libFuzzer on our parsers. SECONDS=N changes the time for each target, ONLY=csv chooses one, and REPLAY=FILE gives it one input.
fuzz: setup
	$(QUICK_ENV) dev/fuzz/run.sh $(or $(SECONDS),600) "$(ONLY)" "$(REPLAY)"

# Upgrades a cluster of the binary RELEASED to this build, one node after the other, under load.
upgrade-test: tools-check
	@$(LINK_TESTED)
	HOLDFAST_RELEASED="$(abspath $(RELEASED))" $(TESTED) $(IGNORED_TESTS) -E 'test(a_released_cluster)'

# Copies the code with a switch for each removal, and builds its simulator. A changed check is compiled incrementally.
mutants-build: setup
	$(MUTATE) copy "$(MUTANTS)"
	$(IN_MUTANTS) $(MADSIM) cargo build --profile sim --locked --target-dir ../target/sim -p holdfast-sim \
		--config 'profile.sim.package.holdfast-sim.incremental=true' --config 'profile.sim.package.holdfast-sim.codegen-units=64'

# Removes each step of the safety arguments in dev/mutation/safety.txt, and requires that a seed or a test fails.
mutants-safety: mutants-build
	$(MUTANT_TESTS)
	$(WITH_MUTANT_TESTS) steps $(MUTANT_OPTIONS)

# Draws SIZE removals at random by SEED, and prints how many the seeds, the walk and the tests notice.
mutants-sample: mutants-build
	$(MUTANT_TESTS) -p holdfast-ledger
	$(WITH_MUTANT_TESTS) sample $(MUTANT_OPTIONS) --scenarios "$(MUTANTS)/source/sim/scenarios" \
		--seed $(or $(SEED),1) --size $(or $(SIZE),200)

# Takes pictures of every page. Some are in docs/screens, and all of them in screens/ of the target directory.
# The README's picture is the top of a show's page, reduced to 800 px.
screens: tools-browser tools-screens
	$(QUICK_ENV) cargo test --locked --workspace --test cli --test system -- --ignored take_pictures
	cp docs/screens/show-light.png docs/screens/readme.png
	mogrify -crop 1280x1365+0+0 +repage -resize x800 -strip docs/screens/readme.png

# Measures the build that people install, and rewrites the tables of dev/bench/BENCHMARKS.md. QUICK=1 has fewer rounds and
# shorter loads. OF=FILE measures another build, and PGO=0 a plain one. Both only print their tables.
MEASURED := $(or $(OF),$(PACKAGED))
WRITE := $(if $(OF),,$(if $(OPTIMISED),--write dev/bench/BENCHMARKS.md))
BENCH_SALE = "$(PACKAGED)" bench sale --holdfast "$(MEASURED)" $(WRITE)
bench: bench-cost bench-compare bench-sale bench-room bench-crowd bench-failover bench-archive bench-drill bench-greedy bench-orders \
	bench-stadium

bench-%: export HOLDFAST_TOOLS := $(SYSTEM_TOOLS)
bench-build: tools-bench tools-run bench-program binary

bench-program: setup-release
	$(RELEASE_ENV) cargo build --release --locked -p holdfast-bench

# Holdfast, PostgreSQL and etcd in turns. ONLY=standing,adjacent measures single workloads, and PAIR=1 only three nodes and the
# replicated PostgreSQL. Both only print their tables. BESIDE=FILE adds three nodes of another build to the same rounds.
bench-compare: bench-build
	"$(RELEASE)/holdfast-bench" compare --holdfast "$(MEASURED)" $(if $(BESIDE),--beside "$(BESIDE)") \
		$(if $(QUICK),--rounds 2 --clients 64) $(if $(ONLY),--only $(ONLY)) $(if $(PAIR),--pair) $(if $(ONLY)$(PAIR),,$(WRITE))

# The provider allows 19 purchases per second, so only a sale without its latencies has a whole stadium.
bench-sale: bench-build
	$(BENCH_SALE) --seats 2000 --standing 400 --seconds 30 --load 1
	$(BENCH_SALE) --instant $(if $(QUICK),--seconds 30)

bench-room: bench-build
	$(BENCH_SALE) --room --capacity 19 --load 2 --seconds 90
	$(BENCH_SALE) --room --capacity 19 --load 2 --seconds 90 --payments 3

# What viewers, losers and the door's staff cost those who buy.
bench-crowd: bench-build
	$(BENCH_SALE) --crowd $(if $(QUICK),--seconds 20 --rounds 2)

bench-failover: bench-build
	"$(RELEASE)/holdfast-bench" failover --holdfast "$(MEASURED)" --times $(if $(QUICK),5,10) $(WRITE)
	"$(MEASURED)" bench failover --new-nodes --times $(if $(QUICK),5,10) $(WRITE)

# The log archive: its cost in throughput, the time of a replay, and the loss when all nodes are destroyed.
bench-archive: bench-build
	"$(RELEASE)/holdfast-bench" archive --holdfast "$(MEASURED)" $(if $(QUICK),,--rounds 9) $(WRITE)

bench-drill: bench-build
	"$(RELEASE)/holdfast-bench" drill --holdfast "$(MEASURED)" $(WRITE)

bench-greedy: bench-build
	"$(RELEASE)/holdfast-bench" greedy --holdfast "$(MEASURED)" $(if $(QUICK),--rounds 4) $(WRITE)

bench-orders: bench-build
	"$(RELEASE)/holdfast-bench" orders --holdfast "$(MEASURED)" $(WRITE)

# A server sells 60,000 seats by holds, with the default limits. SEATS=N sells another number, and only prints its table.
bench-stadium: bench-build
	"$(RELEASE)/holdfast-bench" stadium --holdfast "$(MEASURED)" --nats-server "$(SYSTEM_TOOLS)/nats-server" \
		$(if $(SEATS),--seats $(SEATS),$(WRITE))

# Ten million tickets, and a million locks that expire at once. It needs 25 GB of free disk, so `make bench` leaves it out.
bench-large: bench-build
	"$(RELEASE)/holdfast-bench" aims --holdfast "$(MEASURED)" $(WRITE)

# The daily run of payouts for 10,000 sellers, next to a sale. It uses the tests' build.
bench-payouts: tools-check
	$(IGNORED_TESTS) -E 'test(/^payments::daily_run::/)'

# Times every feature in a large shop and in a tenth of it. It uses the tests' build.
# SHAPE="dates=10 buyers=5000" gives other sizes to parts of web/tests/web/growth/shop.txt.
# TESTS=season times only a season in a stadium, and SEATS=N changes its seats.
bench-features: tools-check
	SHAPE="$(SHAPE)" SEATS="$(SEATS)" $(IGNORED_TESTS) -E 'test(/^growth::bench/)' $(TESTS)

# Counts what a lock and a purchase cost.
bench-cost: bench-build
	"$(PACKAGED)" bench cost --holdfast "$(MEASURED)" $(WRITE)

# Builds the documentation of the code; a warning is an error.
doc: setup
	$(QUICK_ENV) RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --no-deps

# Checks the licences and sources of all dependencies, and that none is banned. CHECKS=advisories needs the network.
audit:
	@dev/scripts/tools.sh "$(CARGO_TARGET_DIR)/tools" audit
	PATH="$$PATH:$(CARGO_TARGET_DIR)/tools/cargo-deny/bin" cargo deny check $(or $(CHECKS),licenses bans sources)

setup:
	@$(SETUP)

setup-release:
	@$(RELEASE_ENV) dev/scripts/setup.sh "$(CARGO_TARGET_DIR)"

# Installs the other programs that all tests start, in $(CARGO_TARGET_DIR)/tools.
tools: tools-test tools-cluster tools-payments tools-browser tools-manuals tools-models

# Installs those for one purpose, which dev/scripts/tools.sh lists.
tools-%:
	@$(SETUP) $*
