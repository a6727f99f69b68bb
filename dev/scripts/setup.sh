#!/bin/sh
# Checks what the build uses, before anything long starts, and installs what is missing.
# Usage: setup.sh TARGET_DIR [PURPOSE]
#   With a purpose, it also installs the other programs that tools.sh lists for it.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
root_dir=$(cd "$here/../.." && pwd)
target=$1
purpose=${2-}
# shellcheck source-path=SCRIPTDIR
. "$here/system.sh"

# stop LINE…: prints the problem and its remedy, and ends the script.
stop() {
    printf 'setup: %s\n' "$@" >&2
    exit 1
}

check_target() {
    mkdir -p "$target" 2>/dev/null && [ -w "$target" ] ||
        stop "$target cannot be written to. Choose another directory: make CARGO_TARGET_DIR=/some/directory"
    free_kb=$(df -Pk "$target" | awk 'NR == 2 { print $4 }')
    if [ ! -d "$target/release" ] && [ "$free_kb" -lt 8000000 ]; then
        echo "setup: $target has $((free_kb / 1000000)) GB free; a build with its tests takes about 8 GB"
    fi
}

# older HAVE NEED: succeeds if version HAVE is below NEED.
older() {
    [ "$1" != "$2" ] && [ "$(printf '%s\n%s\n' "$1" "$2" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$1" ]
}

check_rust() {
    needed=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$root_dir/Cargo.toml")
    advice="Install it with rustup: https://rustup.rs"
    command -v cargo >/dev/null || stop "there is no cargo: Rust $needed or later is needed. $advice"
    found=$(rustc --version 2>&1) || stop "rustc does not run: $found"
    found=$(echo "$found" | awk '{ print $2 }')
    ! older "${found%%-*}" "$needed" || stop "Rust $found is too old: $needed or later is needed. $advice"
    if [ -n "$purpose" ] && [ "$purpose" != run ] && [ "$purpose" != bench ]; then
        cargo fmt --version >/dev/null 2>&1 || stop "rustfmt is missing: rustup component add rustfmt"
        cargo clippy --version >/dev/null 2>&1 || stop "clippy is missing: rustup component add clippy"
    fi
}

# Succeeds if there is a compiler for C++20, which RocksDB needs.
compiler_works() {
    command -v "${CXX:-c++}" >/dev/null && command -v "${CC:-cc}" >/dev/null || return 1
    printf '#include <string>\n#include <compare>\nint main() { return (1 <=> 1) != 0; }\n' >"$work/probe.cc"
    "${CXX:-c++}" -std=c++20 "$work/probe.cc" -o "$work/probe" 2>"$work/said"
}

# Prints the files that could be libclang, from the directories in which the build looks for it.
libclang_files() {
    if [ -n "${LIBCLANG_PATH-}" ]; then
        [ -f "$LIBCLANG_PATH" ] && echo "$LIBCLANG_PATH" && return
        find "$LIBCLANG_PATH" -maxdepth 1 -name 'libclang*.so*' 2>/dev/null
        find "$LIBCLANG_PATH" -maxdepth 1 -name 'libclang*.dylib' 2>/dev/null
        return
    fi
    prefix=$(llvm-config --prefix 2>/dev/null || true)
    for folder in ${prefix:+"$prefix/lib"} /usr/lib/llvm-*/lib /usr/lib/llvm*/lib /usr/lib64 /usr/lib /usr/lib/*-linux-gnu \
        /usr/local/lib /opt/homebrew/opt/llvm/lib /usr/local/opt/llvm/lib /Library/Developer/CommandLineTools/usr/lib; do
        [ -d "$folder" ] && find "$folder" -maxdepth 1 \( -name 'libclang*.so*' -o -name 'libclang.dylib' \) 2>/dev/null
    done | sort -u
}

libclang_works() {
    "${CC:-cc}" "$here/libclang.c" -o "$work/libclang" -ldl 2>"$work/complaints" || return 1
    libclang_files >"$work/files"
    while read -r file; do
        "$work/libclang" "$file" 2>>"$work/complaints" && return 0
    done <"$work/files"
    return 1
}

check_compilers() {
    system=$(system_name)
    missing=""
    compiler_works || missing=$(package "$system" compiler)
    [ -z "$missing" ] && libclang_works || missing="$missing $(package "$system" libclang)"
    [ -n "$missing" ] || return 0
    if [ -n "${LIBCLANG_PATH-}" ] && compiler_works; then
        stop "LIBCLANG_PATH is $LIBCLANG_PATH, where no libclang with its headers is: $(tail -n 1 "$work/complaints")"
    fi
    # shellcheck disable=SC2086
    install $missing || return 0
    compiler_works || stop "the C++ compiler ${CXX:-c++} does not compile C++20:" "$(head -n 3 "$work/said")"
    libclang_works || stop "libclang still does not work:" "$(tail -n 3 "$work/complaints")"
}

check_target
work=$(mktemp -d "$target/.setup.XXXXXX")
compiling=""
trap '[ -z "$compiling" ] || kill "$compiling" 2>/dev/null || true; rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
check_rust
# Cargo reads RocksDB's interface with libclang, even if the library is compiled already.
check_compilers
[ -z "${HOLDFAST_CLONE-}" ] || "$here/clones.sh" "$target"
if [ "${ROCKSDB_LIB_DIR-$target/rocksdb}" != "$target/rocksdb" ]; then
    library=librocksdb.so
    [ -z "${ROCKSDB_STATIC-}" ] || library=librocksdb.a
    [ -e "$ROCKSDB_LIB_DIR/$library" ] || stop "ROCKSDB_LIB_DIR is $ROCKSDB_LIB_DIR, where no $library is"
elif [ "$(uname -s)" = Linux ]; then
    "$here/rocksdb.sh" "$target/rocksdb" &
    compiling=$!
fi
# Both run at once: RocksDB needs the CPUs, and the other programs need the network.
if [ -n "$purpose" ]; then
    "$here/tools.sh" "$target/tools" "$purpose"
fi
[ -z "$compiling" ] || wait "$compiling"
