#!/bin/bash
# Runs short forms of the benchmarks, from which the compiler learns what is hot. All their processes are on loopback.
# Usage: train.sh HOLDFAST BENCH
# Code that does not run here is optimised for size. `bench shows` and `bench accounts` are left out, so that they can show what
# that costs.
set -euxo pipefail

holdfast=$1
bench=$2

# The API: locks, holds, purchases and reads, with small and with large batches.
"$bench" compare --holdfast "$holdfast" --alone --clients 64 --rounds 1 --turn-ms 2000
"$bench" compare --holdfast "$holdfast" --alone --clients 4,256 --rounds 2 --turn-ms 2000 --only hold
# The pages, the broker and both services.
"$holdfast" bench sale --instant --seats 4000 --standing 800 --seconds 5 --load 2 --nats-server "$HOLDFAST_TOOLS/nats-server"
# Seat maps, live streams and the waiting room.
"$holdfast" bench sale --instant --crowd --capacity 10 --seconds 4 --rounds 1 --viewers 200 --guests 200 \
    --nats-server "$HOLDFAST_TOOLS/nats-server"
"$holdfast" bench waiting --people 20000
# Every route, with pictures, PDFs and passwords.
"$bench" greedy --holdfast "$holdfast" --rounds 1 --seconds 3
# The box office, imports and the door.
"$bench" orders --holdfast "$holdfast" --orders 5000
# Backups, the log archive and its replay.
"$bench" drill --holdfast "$holdfast" --purchases 300
"$bench" archive --holdfast "$holdfast" --rounds 1 --seconds 1
