#!/bin/sh
# Prints the number of compilers that may run at once: at most one for each CPU and for each 2 GB of free memory.
processors=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
free_kb=$(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo 2>/dev/null)
jobs=$((${free_kb:-99000000} / 2000000))
[ "$jobs" -ge 1 ] || jobs=1
[ "$jobs" -le "$processors" ] || jobs=$processors
echo "$jobs"
