#!/bin/bash
# Runs each fuzz target, or only TARGET, for SECONDS. With INPUT, it runs only that file, such as a finding.
# The corpus, log and findings of a target stay in $CARGO_TARGET_DIR/fuzz/TARGET, and the next run continues from that corpus.
# Usage: run.sh SECONDS [TARGET [INPUT]]
set -euo pipefail

seconds=$1 only=${2-} input=${3:+$(realpath "$3")}
cd "$(dirname "$0")"
RUSTC_WORKSPACE_WRAPPER="$PWD/instrument.sh" cargo build --locked -p holdfast-fuzz -p holdfast-features -F holdfast-fuzz/libfuzzer-sys

program=$CARGO_TARGET_DIR/debug/fuzz
mkdir -p "$CARGO_TARGET_DIR/fuzz"
cd "$CARGO_TARGET_DIR/fuzz"
# libFuzzer warns at every start that it has no sanitizer.
targets=$(env -u HOLDFAST_FUZZ_TARGET "$program" 2> >(grep -v __sanitizer_ >&2))
if [[ -n $only$input ]] && ! grep -qxF -- "$only" <<<"$targets"; then
    echo "Set ONLY to one of: ${targets//$'\n'/ }" >&2
    exit 2
fi

# An input may take 10 seconds, and the process 256 MiB of heap. A larger allocation fails, which aborts the process.
fuzz() (
    ulimit -c 0 -d $((256 * 1024))
    HOLDFAST_FUZZ_TARGET=$target "$program" -timeout=10 -artifact_prefix="$PWD/$target/" "$@"
)

# By default, libFuzzer spends its first minutes on inputs that are hardly longer than the seeds.
lengths=(-len_control=0 -max_len=$((256 * 1024)))
code=0
TIMEFORMAT='  CPU seconds: %0U user, %0S system'
for target in ${only:-$targets}; do
    echo "$target"
    if [[ -n $input ]]; then
        fuzz "$input"
    elif time fuzz -max_total_time="$seconds" "${lengths[@]}" -dict="$target/dictionary" "$target/corpus" 2>"$target/log"; then
        sed -n 's/^#\([0-9]*\).*DONE *cov: \([0-9]*\).*/  inputs: \1, covered counters: \2/p' "$target/log"
    else
        tail -n 30 "$target/log"
        echo "  FAILED. Repeat it with: make fuzz ONLY=$target REPLAY=$(sed -n 's/.*Test unit written to //p' "$target/log")"
        code=1
    fi
done
exit $code
