#!/bin/sh
# Checks that a tag names the version of these sources, and prints that version's entry in the changelog.
# Usage: release-notes.sh TAG
set -eu

cd "$(dirname "$0")/../.."
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
[ "$1" = "v$version" ] || { echo "release: the tag is $1, but Cargo.toml has version $version" >&2; exit 1; }
notes=$(awk -v version="$version" '/^## / { inside = ($2 == version); next } inside' CHANGELOG.md)
[ -n "$notes" ] || { echo "release: CHANGELOG.md has no entry under \"## $version\"" >&2; exit 1; }
printf '%s\n' "$notes"
