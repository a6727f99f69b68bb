#!/bin/bash
# Compiles a crate of this workspace with clippy's lints, where a warning is an error. Cargo calls it with rustc's command line
# (RUSTC_WORKSPACE_WRAPPER). So the tests' build lints as well, and nothing is read twice.
# It needs bash, because sh drops the variables that cargo sets for programs with a hyphen in their names.

# Test programs are compiled without optimisation, which takes longer than it saves; the libraries that they link keep theirs.
# The ledger's model tests are the exception, because they compute for minutes.
unoptimised=()
[[ " $* " != *" --test "* || ${CARGO_CRATE_NAME-} == ledger ]] || unoptimised=(-C opt-level=0)
# So are the pages and the programs on top, which compute little and take three times as long to optimise.
[[ ! ${CARGO_CRATE_NAME-} =~ ^(holdfast_(web|cli|bench|fuzz)|fuzz)$ ]] || unoptimised=(-C opt-level=0)
exec clippy-driver "$@" "${unoptimised[@]}" -D warnings
