#!/bin/bash
# Compiles a crate of the mutated copy: like dev/scripts/compile.sh, without optimising test programs, but also without lints.
if [[ " $* " == *" --test "* ]]; then
    exec "$@" -C opt-level=0
fi
exec "$@"
