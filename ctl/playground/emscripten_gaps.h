/* ctl/playground/emscripten_gaps.h - what Ringside uses and Emscripten 3.1.6 lacks. The Makefile
 * includes this file before each source that it compiles to WebAssembly. */
#ifndef CTL_PLAYGROUND_EMSCRIPTEN_GAPS_H
#define CTL_PLAYGROUND_EMSCRIPTEN_GAPS_H

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <time.h>

/* WebAssembly's assembler needs the size of each symbol (base/embed.h). */
#define EMBED_BEGIN(name) ".section .rodata." name ",\"\",@\n"
#define EMBED_END(name) ".size " name ", . - " name "\n"

/* The engine has a thread of its own, so its real time is close to its CPU time. */
#undef CLOCK_PROCESS_CPUTIME_ID
#define CLOCK_PROCESS_CPUTIME_ID CLOCK_MONOTONIC

#define reallocarray gaps_reallocarray
static inline void *reallocarray(void *old, size_t count, size_t size)
{
    size_t bytes;
    return __builtin_mul_overflow(count, size, &bytes) ? NULL : realloc(old, bytes);
}

static struct {
    int (*compare)(const void *, const void *, void *);
    void *context;
} gaps_order;

static inline int gaps_compare(const void *left, const void *right)
{
    return gaps_order.compare(left, right, gaps_order.context);
}

#define qsort_r(array, count, size, function, argument)                                            \
    (gaps_order.compare = (function), gaps_order.context = (argument),                             \
     qsort(array, count, size, gaps_compare))

/* Simulated disks have only these errors. */
static inline const char *strerrorname_np(int error)
{
    return error == EIO ? "EIO" : error == ENOSPC ? "ENOSPC" : NULL;
}

/* The rest only lets code for real files compile. The playground never runs it. */
#define FNM_EXTMATCH 0
#define pwritev2(fd, parts, count, offset, flags) pwritev(fd, parts, count, offset)
ssize_t getrandom(void *bytes, size_t count, unsigned flags);

#endif
