#!/bin/bash
# Compiles a crate of this workspace. Cargo calls it with rustc's command line (RUSTC_WORKSPACE_WRAPPER), and does not see what it
# adds. So `make run` and all tests share one build.
# Cargo's file names contain a hash of this script's path, so each clone has builds of its own in a shared target directory.
# It needs bash, because sh drops the variables that cargo sets for programs with a hyphen in their names.

flags=()
[[ -z ${HOLDFAST_RUN_PATH-} ]] || flags+=(-C "link-arg=-Wl,-rpath,$HOLDFAST_RUN_PATH")
if [[ -n ${HOLDFAST_CLONE-} && " $* " =~ \ extra-filename=-([0-9a-f]+)\  ]]; then
    # clones.sh finds this clone's files by these hashes. The run of a build script has one of its own.
    mkdir -p "$HOLDFAST_CLONE/units"
    : >"$HOLDFAST_CLONE/units/${BASH_REMATCH[1]}"
    [[ ! ${OUT_DIR-} =~ -([0-9a-f]+)/out$ ]] || : >"$HOLDFAST_CLONE/units/${BASH_REMATCH[1]}"
    # Incremental compilation would make optimised code slower.
    [[ -z ${HOLDFAST_INCREMENTAL-} || " $* " == *" opt-level="[23]" "* ]] || flags+=(-C "incremental=$HOLDFAST_CLONE/incremental")
fi
# A crate's test program contains all of its code, so that is where clippy reads it. Optimising a test program takes longer than it
# saves; the libraries that it links keep their level.
if [[ " $* " == *" --test "* ]]; then
    exec clippy-driver "$@" "${flags[@]}" -C opt-level=0 -D warnings
fi
# A newer compiler's warning must not stop a user's first run.
[[ -z ${CI-} ]] || flags+=(-D warnings)
exec "$@" "${flags[@]}"
