#!/bin/bash
# Runs one set of tests, without retries, and prints the ten slowest.
# Usage: run-tests.sh SET NEXTEST-ARGUMENT…
# $CARGO_TARGET_DIR/test-logs/SET.log gets every test's duration, and the output of those that fail.
set -euo pipefail

name=$1
shift

# modules NAME…: prints the filter for the tests in these modules.
modules() {
    local IFS='|'
    echo "test(/^($*)::/)"
}

# Each test of the workspace is in one of these sets. `cluster` and `quick` take all that no other set names.
system='package(holdfast-system-tests)'
smoke="$system & $(modules smoke)"
static="$system & (test(/^alerts::every_|^observe::(every_metric_is|the_metrics_page|alerts_and_dashboard)/) | $(modules setup deployment::images))"
payments="$system & $(modules bank companions events faults mirror refusals services traces) | package(holdfast-events) & kind(test) & test(/nats|^cluster::/)"
browser="$system & $(modules browser)"
manuals="($system & $(modules alerts balancers behind_a_cdn bench cpu deployment generated_client limits::contract namespaces operating packages) | package(holdfast-bench) & kind(test)) - ($static)"
cluster="($system | test(/speaks_s3/)) - ($smoke | $static | $payments | $browser | $manuals)"
fuzzing='package(holdfast-fuzz) & kind(test)'
quick="not ($smoke | $payments | $browser | $manuals | $cluster | $fuzzing)"
# The property tests are also in `quick`, where their cases are fixed.
random="$fuzzing | package(holdfast-ledger) & kind(test) | package(holdfast-raft) & $(modules storage)"

# The tests under the simulator are in one of these.
seeds="package(holdfast-sim) & kind(test) & not ($(modules families reliability selects) | test(/^manual::the_manual_shows|^smoke::one_run/))"
simulator="not ($seeds)"

threads=$(getconf _NPROCESSORS_ONLN)
case $name in
    smoke) threads=1 ;;
    # Many of these wait for brokers, providers and clocks.
    payments) threads=$((threads * 3 / 2)) ;;
esac
seed=1
if [[ $name == random ]]; then
    seed=${PROPTEST_RNG_SEED:-$(date +%s)}
    echo "PROPTEST_RNG_SEED=$seed repeats these cases"
fi
# A run of ignored tests brings its own filter.
[[ $name == ignored ]] || set -- --filterset "${!name}" --test-threads "$threads" "$@"

log="$CARGO_TARGET_DIR/test-logs/$name.log"
mkdir -p "${log%/*}"
code=0
PATH="$PATH:$CARGO_TARGET_DIR/tools/nextest/bin" PROPTEST_RNG_SEED=$seed \
    cargo nextest run --color never "$@" 2>&1 | tee "$log" || code=$?

echo "The slowest tests of $log:"
sed -nE 's/^ *(PASS|LEAK|FAIL|TIMEOUT) \[ *([0-9.]+)s\] (\([^)]*\) )?/\2 s  /p' "$log" | sort -u | LC_ALL=C sort -rn | sed -n '1,10s/^/    /p'
exit $code
