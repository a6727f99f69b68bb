#!/bin/bash
# Runs the tests of one profile in .config/nextest.toml, without retries, and prints the ten slowest.
# Usage: run-tests.sh PROFILE NEXTEST-ARGUMENT…
# $CARGO_TARGET_DIR/test-logs/PROFILE.log gets every test's duration, and the output of those that fail.
set -euo pipefail

name=$1
shift

# Many tests wait for brokers, providers, disks and clocks, so more of them run at once than there are cores.
overlapped=(--test-threads $(($(getconf _NPROCESSORS_ONLN) * 3 / 2)))
case $name in
    quick) set -- "${overlapped[@]}" "$@" ;;
    cluster) set -- --run-ignored all "$@" ;;
    payments) set -- --run-ignored all "${overlapped[@]}" "$@" ;;
esac
seed=1
if [[ $name == random ]]; then
    seed=${PROPTEST_RNG_SEED:-$(date +%s)}
    echo "PROPTEST_RNG_SEED=$seed repeats these cases"
fi

log="$CARGO_TARGET_DIR/test-logs/$name.log"
mkdir -p "${log%/*}"
code=0
PATH="$PATH:$CARGO_TARGET_DIR/tools/cargo-nextest/bin" PROPTEST_RNG_SEED=$seed \
    cargo nextest run --color never --profile "$name" "$@" 2>&1 | tee "$log" || code=$?

echo "The slowest tests of $log:"
sed -nE 's/^ *(PASS|LEAK|FAIL|TIMEOUT) \[ *([0-9.]+)s\] (\([^)]*\) )?/\2 s  /p' "$log" | sort -u | LC_ALL=C sort -rn | sed -n '1,10s/^/    /p'
exit $code
