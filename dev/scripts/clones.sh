#!/bin/bash
# Bounds the disk space that incremental caches and the builds of other clones take in a target directory.
# Usage: clones.sh TARGET_DIR
#   Keeps at most $CACHE_MB megabytes of them, the most recently used first, and nothing of a clone that no longer exists.
#
# Each clone has a directory in TARGET_DIR/clones, and $HOLDFAST_CLONE is that of this one:
#   source        the clone's path, written at each use
#   units/        an empty file for each crate that compile.sh has compiled, named by the hash in cargo's file names
#   incremental/  rustc's incremental cache
#   walk/         the target directory of `make walk`
set -euo pipefail

target=$1
megabytes=${CACHE_MB:-20000}
if [[ ! $megabytes =~ ^(0|[1-9][0-9]*)$ ]]; then
    echo "setup: CACHE_MB is $megabytes, and must be a number of megabytes, such as 5000" >&2
    exit 1
fi
kilobytes_left=$((megabytes * 1000))

# Prints the files and directories that cargo keeps for the clone's units, each followed by a null character.
artefacts() {
    local hashes=("$1"/units/*)
    [[ -e ${hashes[0]} ]] || return 0
    find "$target" -maxdepth 4 \( -name clones -o -name tools -o -name 'rocksdb*' -o -name 'mutants*' \) -prune \
        -o -name '*-????????????????*' -prune -print | { grep -Ff <(printf -- '-%s\n' "${hashes[@]##*/}") || true; } | tr '\n' '\0'
}

# Prints what may be removed of a clone. This clone keeps its build.
removable() {
    if [[ $1 == "$HOLDFAST_CLONE" ]]; then
        printf '%s\0' "$1/incremental" "$1/walk"
    else
        artefacts "$1"
        printf '%s\0' "$1"
    fi
}

# Keeps a clone's files if they fit into what is left, and removes them otherwise.
keep_or_remove() {
    local clone=$1 paths=() path source kilobytes
    while IFS= read -r -d '' path; do paths+=("$path"); done < <(removable "$clone")
    source=$(cat "$clone/source" 2>/dev/null || true)
    # A running compiler removes files while they are counted.
    kilobytes=$({ du -skc "${paths[@]}" 2>/dev/null || true; } | awk 'END { print $1 + 0 }')
    if [[ -e $source/dev/scripts/compile.sh ]] && ((kilobytes <= kilobytes_left)); then
        kilobytes_left=$((kilobytes_left - kilobytes))
    else
        rm -rf "${paths[@]}"
        ((kilobytes == 0)) || echo "setup: removed $((kilobytes / 1000)) MB of cached builds of ${source:-an unknown clone}"
    fi
}

mkdir -p "$HOLDFAST_CLONE"
# The file is replaced, so that the directory has the time of its last use, and another clone never reads half a path.
(cd "$(dirname "$0")/../.." && pwd) >"$HOLDFAST_CLONE/source.$$"
mv "$HOLDFAST_CLONE/source.$$" "$HOLDFAST_CLONE/source"
keep_or_remove "$HOLDFAST_CLONE"
while read -r name; do
    [[ $name == "${HOLDFAST_CLONE##*/}" ]] || keep_or_remove "$target/clones/$name"
done < <(ls -t "$target/clones")
