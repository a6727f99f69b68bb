// Counts the allocations of a process and their bytes, which Callgrind does not see.
//
// Valgrind calls these wrappers in place of the functions that they name, so any build can be measured. The counters are
// the content of the file `allocated.PID` in the directory $ALLOCATED_DIR.

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include <valgrind/valgrind.h>

// They need no lock: Valgrind runs one thread at a time, and switches only at a jump.
static struct { uint64_t allocations, bytes; } at_startup, *counters = &at_startup;

__attribute__((constructor)) static void map_the_counters(void) {
    char path[4096];
    snprintf(path, sizeof path, "%s/allocated.%d", getenv("ALLOCATED_DIR"), getpid());
    int file = open(path, O_RDWR | O_CREAT, 0600);
    if (file < 0 || ftruncate(file, sizeof *counters) != 0) abort();
    counters = mmap(NULL, sizeof *counters, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (counters == MAP_FAILED) abort();
    close(file);
}

// Wraps a function of at most three arguments. `size` is an expression of them.
#define COUNT(library, function, size)                                                            \
    void *I_WRAP_SONAME_FNNAME_ZU(library, function)(size_t first, size_t second, size_t third) { \
        OrigFn original;                                                                          \
        void *allocation;                                                                         \
        VALGRIND_GET_ORIG_FN(original);                                                           \
        counters->allocations += 1;                                                               \
        counters->bytes += size;                                                                  \
        CALL_FN_W_WWW(allocation, original, first, second, third);                                \
        return allocation;                                                                        \
    }

// Rust's code allocates through mimalloc, which is a part of the program, and RocksDB through libc.so*.
COUNT(NONE, mi_wmalloc_small, first * sizeof(size_t))
COUNT(NONE, mi_wzalloc_small, first * sizeof(size_t))
COUNT(NONE, mi_malloc, first)
COUNT(NONE, mi_zalloc, first)
COUNT(NONE, mi_realloc, second)
COUNT(NONE, mi_malloc_aligned, first)
COUNT(NONE, mi_zalloc_aligned, first)
COUNT(NONE, mi_realloc_aligned, second)
COUNT(libcZdsoZa, malloc, first)
COUNT(libcZdsoZa, calloc, first * second)
COUNT(libcZdsoZa, realloc, second)
