#!/bin/bash
# Builds the program with profile-guided optimisation: an instrumented build, its training, and the final build.
# Usage: pgo.sh DIR BENCH LLVM_PROFDATA
#   BENCH is the program holdfast-bench. $HOLDFAST_TOOLS is the directory of nats-server.
# Writes DIR/holdfast and DIR/holdfast.profdata. It trains again only if the instrumented program or the training has changed.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1"
out=$(cd "$1" && pwd)
bench=$2
profdata=$3
profile="$out/holdfast.profdata"
host=$(rustc -vV | sed -n 's/^host: //p')
# The training must run these functions: a node's, and one of each service's. A process that is killed writes no profile.
required=(holdfast_raft holdfast_ledger holdfast_web 'holdfast_services.*payments' 'holdfast_services.*notifications')
# Our build of RocksDB lacks the parts that only unused code refers to, and rustc keeps that code in an instrumented program.
link=()
[[ $host != *linux* ]] || link=("-Clink-arg=-Wl,--gc-sections")

# build FLAG FILE: compiles the program and its libraries with a flag of rustc, and copies it to FILE.
build() {
    local flags
    read -ra flags <<<"${RUSTFLAGS-}"
    # This form of the flags allows a space in a path. With --target, build scripts and macros do not get them.
    CARGO_ENCODED_RUSTFLAGS=$(IFS=$'\x1f' && flags+=("$1") && echo "${flags[*]}") \
        cargo rustc --release --locked -p holdfast --bin holdfast --target "$host" --target-dir "$out/target" -- "${link[@]}"
    cp --remove-destination "$out/target/$host/release/holdfast" "$2"
}

# Fails unless the profile in the file $1 has counts for all required code.
check() {
    local code
    "$profdata" show --covered "$1" >"$out/covered"
    for code in "${required[@]}"; do
        grep -q "$code" "$out/covered" && continue
        echo "pgo: the profile has no counts for $code. See $out/training.log" >&2
        exit 1
    done
}

build "-Cprofile-generate=$out/raw" "$out/instrumented"

inputs=$(cat "$out/instrumented" "$here/train.sh" | cksum)
if [[ ! -s $profile || $(cat "$out/trained" 2>/dev/null) != "$inputs" ]]; then
    echo "pgo: training, which takes a few minutes" >&2
    rm -rf "$out/raw" "$out/trained"
    mkdir "$out/raw"
    # With %m, all processes add their counts to one file.
    if ! LLVM_PROFILE_FILE="$out/raw/%m.profraw" "$here/train.sh" "$out/instrumented" "$bench" >"$out/training.log" 2>&1; then
        tail -n 20 "$out/training.log" >&2
        echo "pgo: the training failed. See $out/training.log" >&2
        exit 1
    fi
    if [[ -z $(find "$out/raw" -type f -size +0) ]]; then
        echo "pgo: the profile is empty. See $out/training.log" >&2
        exit 1
    fi
    "$profdata" merge --output "$profile.new" "$out/raw"
    check "$profile.new"
    mv "$profile.new" "$profile"
    echo "$inputs" >"$out/trained"
fi

# Cargo knows that every crate depends on the profile, and compiles them again when it changes.
build "-Cprofile-use=$profile" "$out/holdfast"
