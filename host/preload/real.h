/* host/preload/real.h - defines functions in the place of libc's, and finds libc's own. */
#ifndef HOST_PRELOAD_REAL_H
#define HOST_PRELOAD_REAL_H

#include <dlfcn.h>
#include <errno.h>
#include <stddef.h>

/* Marks a function that replaces libc's. All other symbols of the library are hidden. */
#define REPLACES __attribute__((visibility("default")))

static inline void *real_find(void **cache, const char *name, const char *version)
{
    void *function = __atomic_load_n(cache, __ATOMIC_RELAXED);
    if (function != NULL) return function;

    if (version != NULL) function = dlvsym(RTLD_NEXT, name, version);
    if (function == NULL) function = dlsym(RTLD_NEXT, name);
    __atomic_store_n(cache, function, __ATOMIC_RELAXED);
    return function;
}

/* The function that the program would have called. Before glibc 2.36, dlsym() finds the oldest
 * version of a symbol, so name the version if the oldest one has other types. */
#define REAL_VERSION(name, version)                                                                \
    (__extension__({                                                                               \
        static void *cache;                                                                        \
        (typeof(name) *)real_find(&cache, #name, version);                                         \
    }))
#define REAL(name) REAL_VERSION(name, NULL)

/* Set errno, and return -1. */
static inline int fail_with(int error)
{
    errno = error;
    return -1;
}

#endif
