#!/bin/sh
# Generates the client of the example storefront from api/openapi.json, and checks the example's types.
# It works on a copy below the libraries that tools.sh has installed, so it writes nothing into the clone.
# Usage: check-storefront.sh TOOLS_DIR
set -eu

api=$(cd "$(dirname "$0")/../../api" && pwd)
example=$api/examples/storefront
work=$(mktemp -d "$1/storefront/check.XXXXXX")
trap 'rm -rf "$work"' EXIT

copy=$work/examples/storefront
mkdir -p "$copy"
cp "$api/openapi.json" "$work"
cp -R "$example/src" "$example/package.json" "$example/tsconfig.json" "$copy"
chmod -R u+w "$work"
npm --prefix "$copy" run --silent check
