#!/bin/bash
# Compiles a crate of this workspace. Cargo calls it with rustc's command line (RUSTC_WORKSPACE_WRAPPER), and does not see what it
# adds. So `make run` and all tests share one build.
# It needs bash, because sh drops the variables that cargo sets for programs with a hyphen in their names.

flags=()
[[ -z ${HOLDFAST_RUN_PATH-} ]] || flags+=(-C "link-arg=-Wl,-rpath,$HOLDFAST_RUN_PATH")
[[ -z ${HOLDFAST_INCREMENTAL-} ]] || flags+=(-C "incremental=$HOLDFAST_INCREMENTAL")
# A crate's test program contains all of its code, so that is where clippy reads it. Optimising a test program takes longer than it
# saves; the libraries that it links keep their level.
if [[ " $* " == *" --test "* ]]; then
    exec clippy-driver "$@" "${flags[@]}" -C opt-level=0 -D warnings
fi
# A newer compiler's warning must not stop a user's first run.
[[ -z ${CI-} ]] || flags+=(-D warnings)
exec "$@" "${flags[@]}"
