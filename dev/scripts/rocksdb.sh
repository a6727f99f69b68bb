#!/bin/sh
# Compiles RocksDB's C++ once on a machine, for all profiles. It uses the CPU's instruction for checksums, and leaves out parts
# that Holdfast never calls. `cargo install` does not use this script, and compiles all of RocksDB.
# Usage: rocksdb.sh DIR
# Writes DIR/librocksdb.a. After an interruption it continues with the files that are not compiled yet.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
out=$1
crates=$(cd "$here/../.." && cargo metadata --locked --format-version 1 --filter-platform "$(rustc -vV | sed -n 's/^host: //p')" |
    tr '"' '\n' | sed -n 's|/Cargo.toml$||p' | grep -E '/(librocksdb|lz4)-sys-[^/]*$')
rocksdb=$(echo "$crates" | grep librocksdb)
lz4=$(echo "$crates" | grep lz4-sys)

# The linker drops functions that are never called, and only these need the files below.
unused='^(utilities/(agg_merge|backup|blob_db|cache_dump_load|cassandra|env_mirror|leveldb_options|option_change_migration|persistent_cache|secondary_index|simulator_cache|sorted_run_builder|transactions/[^s])|test_util/)'

# The directories are in quotes, because a home directory may contain a space.
flags="-std=c++20 -O2 -fPIC -ffunction-sections -fdata-sections -w -include cstdint
    \"-I$rocksdb/rocksdb/include\" \"-I$rocksdb/rocksdb\" \"-I$rocksdb\" \"-I$lz4/liblz4/lib\"
    -DLZ4=1 -DNDEBUG=1 -DHAVE_ALIGNED_NEW -DHAVE_UINT128_EXTENSION -DOS_LINUX -DROCKSDB_PLATFORM_POSIX -DROCKSDB_LIB_IO_POSIX
    -DROCKSDB_SCHED_GETCPU_PRESENT -DROCKSDB_AUXV_GETAUXVAL_PRESENT -DROCKSDB_FALLOCATE_PRESENT -DROCKSDB_RANGESYNC_PRESENT"
# SSE 4.2 has the instruction for checksums. With PCLMULQDQ, RocksDB would use that one too without testing the CPU, and
# common CPU types of virtual machines lack it.
cpu=""
[ "$(uname -m)" != x86_64 ] || cpu="-msse4.2"
[ "$(uname -m)" != aarch64 ] || cpu="-march=armv8-a+crc+crypto"
flags="$flags $cpu"
# A library that was compiled for another CPU is compiled again.
version="$(basename "$rocksdb") $cpu"

[ "$(cat "$out/version" 2>/dev/null)" = "$version" ] || rm -rf "$out"
[ -e "$out/librocksdb.a" ] && exit 0
rm -rf "$out/units"
mkdir -p "$out/objects" "$out/units"
echo "$version" >"$out/version"
echo "$flags" >"$out/flags"
# Each unit includes several files. Separately, most of the time would go into the same headers again and again.
{
    grep -vE "$unused" "$rocksdb/rocksdb_lib_sources.txt" | grep -v util/build_version.cc
    echo build_version.cc
} | awk -v units="$out/units" '{ printf "#include \"%s\"\n", $0 >sprintf("%s/%02d.cc", units, (NR - 1) / 15) }'
total=$(ls "$out/units" | wc -l)
begun=$(date +%s)
echo "setup: compiling RocksDB, once on this machine"

# An object gets its name when it is complete. Until then, its name ends with the number of the process, because a compiler of an
# interrupted run may still be working.
cat >"$out/compile" <<'COMPILE'
#!/bin/sh
object="$OUT/objects/$(basename "$1" .cc).o"
[ -e "$object" ] && exit 0
${CXX:-c++} @"$OUT/flags" -c "$1" -o "$object.$$" && mv "$object.$$" "$object" || exit 255
done=$(ls "$OUT/objects" | grep -c 'o$')
echo "setup: RocksDB: $done of $TOTAL parts, $((($(date +%s) - BEGUN) / 60)) minutes so far"
COMPILE
chmod +x "$out/compile"
compilers=""
trap '[ -z "$compilers" ] || kill "$compilers" 2>/dev/null || true' EXIT
trap 'exit 143' TERM HUP
find "$out/units" -name '*.cc' -print0 | OUT=$out TOTAL=$total BEGUN=$begun \
    xargs -0 -P "${CARGO_BUILD_JOBS:-$(getconf _NPROCESSORS_ONLN)}" -n 1 "$out/compile" &
compilers=$!
wait "$compilers"
compilers=""
ar crs "$out/librocksdb.a.part" "$out"/objects/*.o
mv "$out/librocksdb.a.part" "$out/librocksdb.a"
rm -rf "$out/objects" "$out/compile" "$out/flags" "$out/units"
