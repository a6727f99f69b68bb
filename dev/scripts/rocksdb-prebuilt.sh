#!/bin/sh
# Installs conda-forge's build of our version of RocksDB, which saves compiling it.
# Usage: rocksdb-prebuilt.sh DIR
# Prints `prebuilt` if DIR has the library, and `compiled` if micromamba is missing or cannot install it.
set -eu

out=$1
version=$(sed -n '/^name = "librocksdb-sys"/{n;s/.*+\(.*\)"/\1/p;}' "$(dirname "$0")/../../Cargo.lock")
failure="$out/failed-$version.log"

is_installed() {
    [ -e "$out/link/librocksdb.so" ] && [ -e "$out/env/lib/librocksdb.so.$version" ]
}

if ! is_installed && [ ! -e "$failure" ] && command -v micromamba >/dev/null &&
    mkdir -p "$out" 2>/dev/null; then
    echo "setup: installing RocksDB $version with micromamba" >&2
    rm -rf "$out/env" "$out/link"
    if micromamba create --quiet --yes --prefix "$out/env" --override-channels --channel conda-forge "rocksdb==$version" \
        >"$out/log" 2>&1; then
        # The linker gets this library alone. The environment's other libraries would replace those of the system.
        # Programs must load it from the environment, where it finds them, so it has no link under its versioned name.
        mkdir "$out/link"
        ln -s ../env/lib/librocksdb.so "$out/link"
    else
        # The choice must not change between two steps of a build.
        mv "$out/log" "$failure"
        echo "setup: that failed, so RocksDB is compiled. To retry, remove $failure" >&2
    fi
fi
if is_installed; then echo prebuilt; else echo compiled; fi
