#!/bin/sh
# Runs one stage of the tests, and prints how long it took.
# Usage: stage.sh NAME COMMAND…
name=$1
shift
began=$(date +%s)
"$@"
code=$?
took=$(($(date +%s) - began))
printf 'stage %s: %d min %02d s, exit code %d\n' "$name" $((took / 60)) $((took % 60)) $code
exit $code
