/* ctl/playground/emscripten_gaps.h - what Ringside uses and Emscripten lacks. The Makefile includes
 * this file before each source that it compiles to WebAssembly. */
#ifndef CTL_PLAYGROUND_EMSCRIPTEN_GAPS_H
#define CTL_PLAYGROUND_EMSCRIPTEN_GAPS_H

#include <errno.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>

#define reallocarray gaps_reallocarray
static inline void *reallocarray(void *old, size_t count, size_t size)
{
    size_t bytes;
    return ckd_mul(&bytes, count, size) ? NULL : realloc(old, bytes);
}

/* This is GNU's function. Emscripten has only that of POSIX, which may change its argument. */
#define basename gaps_basename
static inline const char *basename(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

/* Simulated disks have only these errors. */
static inline const char *strerrorname_np(int error)
{
    return error == EIO ? "EIO" : error == ENOSPC ? "ENOSPC" : NULL;
}

/* The rest only lets code for real files compile. The playground never runs it. */
#define FNM_EXTMATCH 0
#define pwritev2(fd, parts, count, offset, flags) pwritev(fd, parts, count, offset)

#endif
