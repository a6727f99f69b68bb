/* Loads the given libclang and parses C's standard headers with it, as bindgen does for RocksDB's interface.
 * Exit code 0: it works. 1: it cannot be loaded, or its headers are missing, which some systems package separately. */

#include <dlfcn.h>
#include <stdio.h>

struct unsaved_file {
    const char *name;
    const char *text;
    unsigned long length;
};

typedef void *(*create_index_fn)(int, int);
typedef void *(*parse_fn)(void *, const char *, const char *const *, int, struct unsaved_file *, unsigned, unsigned);
typedef unsigned (*count_fn)(void *);
typedef void *(*diagnostic_fn)(void *, unsigned);
typedef unsigned (*severity_fn)(void *);

enum { SEVERITY_ERROR = 3 };

int main(int argc, char **argv) {
    static const char text[] = "#include <stdarg.h>\n#include <stdbool.h>\n#include <stddef.h>\n#include <stdint.h>\n";
    struct unsaved_file file = {"headers.c", text, sizeof text - 1};

    if (argc != 2) return 2;
    void *library = dlopen(argv[1], RTLD_NOW);
    if (!library) {
        fprintf(stderr, "%s\n", dlerror());
        return 1;
    }
    create_index_fn create_index = (create_index_fn)dlsym(library, "clang_createIndex");
    parse_fn parse = (parse_fn)dlsym(library, "clang_parseTranslationUnit");
    count_fn count = (count_fn)dlsym(library, "clang_getNumDiagnostics");
    diagnostic_fn diagnostic = (diagnostic_fn)dlsym(library, "clang_getDiagnostic");
    severity_fn severity = (severity_fn)dlsym(library, "clang_getDiagnosticSeverity");
    if (!create_index || !parse || !count || !diagnostic || !severity) {
        fprintf(stderr, "%s is another library than libclang\n", argv[1]);
        return 1;
    }
    void *unit = parse(create_index(0, 0), file.name, NULL, 0, &file, 1, 0);
    if (!unit) return 1;
    for (unsigned i = 0; i < count(unit); i++) {
        if (severity(diagnostic(unit, i)) >= SEVERITY_ERROR) {
            fprintf(stderr, "%s has no headers beside it\n", argv[1]);
            return 1;
        }
    }
    return 0;
}
