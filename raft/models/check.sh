#!/usr/bin/env bash
# Checks the Spin models against the table in runs.txt.
set -euo pipefail

# The steps all touch global state, so partial order reduction would save nothing. The memory limit is in megabytes.
readonly PAN_OPTIONS=(-w -DSAFETY -DNOREDUCE -DNOFAIR -DMEMLIM=3000)

usage() {
    cat <<'END'
usage: check.sh               check the function names and all runs
       check.sh RUN...        check these runs
       check.sh --trail RUN   check one run, and print the steps of a counterexample
       check.sh --names       check that the functions named in the models exist
JOBS is the number of runs at a time, by default one for each core.
END
}

die() {
    echo "check.sh: $*" >&2
    exit 2
}

rows() {
    grep -Ev '^[[:space:]]*(#|$)' runs.txt
}

print_row() {
    printf '%-25s %-76s %9s  %s\n' "$@"
}

# A model names a function as `path.rs::function`, with the path below raft/src.
check_names() {
    local model reference status=0
    while IFS=: read -r model reference; do
        if ! grep -Eqs "\bfn ${reference##*::}\b" "../src/${reference%%::*}"; then
            echo "$model names $reference, which does not exist in raft/src" >&2
            status=1
        fi
    done < <(grep -Eo '[a-z0-9_/]+\.rs::[a-z0-9_]+' -- *.pml *.inc | sort -u)
    return "$status"
}

# Searches a model in the current directory, and prints the verdict. The output of the tools goes to `log`.
search() {
    local model=$1 optimization=$2 property
    shift 2
    if ! { spin "$@" -a "$model" && cc "$optimization" "${PAN_OPTIONS[@]}" -o pan pan.c; } > log 2>&1; then
        echo does-not-compile
        return
    fi
    # -E accepts states without a next step, which the bounds cause.
    if ! ./pan -E -n -m100000 -w23 > log 2>&1; then
        echo incomplete
        return
    fi
    property=$(sed -En 's/^pan:1: assertion violated ([a-z_]+) \(at depth.*/\1/p' log)
    if [[ $property == goal_is_unreachable ]]; then
        echo reached
    elif [[ -n $property ]]; then
        echo "violates:$property"
    elif grep -q 'errors: 0$' log && ! grep -Eq 'not completed|too small|out of memory|MEMLIM' log; then
        echo holds
    else
        echo incomplete
    fi
}

# Prints the steps of a counterexample. A small search is repeated for a shortest one, which may violate another
# property than the first.
print_trail() {
    local model=$1 states=$2
    shift 2
    if ((states < 50000)); then
        cc -O1 "${PAN_OPTIONS[@]}" -DREACH -o pan pan.c
        ./pan -E -n -m100000 -w23 -i > log
    fi
    spin "$@" -t -T -B "$model" | sed -En \
        -e 's/^[0-9] /    process &/p' \
        -e '/goal_is_unreachable/d' \
        -e 's/.*failed assertion: assert\((.*)\)/    This violates \1./p'
}

# Makes one run, and prints its row. Leaves the file `passed` in its directory if the verdict is the expected one.
check_run() (
    local name=$1 model=${1%%/*}.pml optimization=-O0 fields flags flag expected verdict states
    read -ra fields < <(rows | awk -v name="$name" '$1 == name') || die "runs.txt has no run $name"
    expected=${fields[1]}
    flags=("${fields[@]:2}")
    for flag in "${flags[@]}"; do
        grep -qw -- "${flag%%=*}" "$model" ./*.inc || die "$name: $model has no flag $flag"
    done
    # A search that stops at a counterexample is too short to repay an optimized build.
    if [[ $expected == holds ]]; then
        optimization=-O1
    fi

    mkdir -p "$work/$name"
    cp "$model" ./*.inc "$work/$name"
    cd "$work/$name"
    verdict=$(search "$model" "$optimization" "${flags[@]/#/-D}")
    states=$(awk '/states, stored/ { print $1 }' log)
    if [[ $verdict == "$expected" ]]; then
        print_row "$name" "${flags[*]}" "$states" "$verdict"
    else
        print_row "$name" "${flags[*]}" "${states:--}" "FAILED: $verdict, expected $expected"
        grep -v '^Depth=' log | sed -n '1,5s/^./    &/p' >&2
    fi
    if $shows_trail && [[ -f $model.trail ]]; then
        print_trail "$model" "$states" "${flags[@]/#/-D}"
    fi
    [[ $verdict == "$expected" ]] && touch passed
)

cd "$(dirname "${BASH_SOURCE[0]}")"
shows_trail=false
status=0
case ${1:-} in
    --help | -h)
        usage
        exit
        ;;
    --names)
        check_names
        exit
        ;;
    --trail)
        (($# == 2)) || die "--trail takes one run"
        shows_trail=true
        shift
        ;;
    -*)
        usage >&2
        exit 2
        ;;
esac

for tool in spin cc; do
    command -v "$tool" > /dev/null || die "$tool is not installed"
done
jobs_max=${JOBS:-$(nproc)}
[[ $jobs_max =~ ^[1-9][0-9]*$ ]] || die "JOBS must be a positive number"

names=("$@")
if (($# == 0)); then
    check_names || status=1
    mapfile -t names < <(rows | awk '{ print $1 }')
fi
((${#names[@]} > 0)) || die "runs.txt has no runs"
repeated=$(printf '%s\n' "${names[@]}" | sort | uniq -d)
[[ -z $repeated ]] || die "a run occurs twice: $repeated"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

print_row run 'bounds and flags' states verdict
for name in "${names[@]}"; do
    while (($(jobs -pr | wc -l) >= jobs_max)); do
        wait -n || true
    done
    check_run "$name" &
done
wait

passed=$(find "$work" -name passed | wc -l)
echo "$passed of ${#names[@]} runs have the expected verdict."
((passed == ${#names[@]})) || status=1
exit "$status"
