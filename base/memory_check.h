/* base/memory_check.h - tells a lack of memory from a bug in Ringside. */
#ifndef BASE_MEMORY_CHECK_H
#define BASE_MEMORY_CHECK_H

#include "base/base.h"

#include <errno.h>

/* A CHECK whose condition calls a function that allocates, such as asprintf(). If the memory runs
 * out during that call, end the process as xmalloc() does. This overwrites errno. */
#define CHECK_ALLOCATING(condition)                                                                \
    ((errno = 0, (condition)) ? (void)0 : check_allocating_failed(__FILE__, __LINE__, #condition))

[[noreturn]] static inline void check_allocating_failed(const char *file, int line,
                                                        const char *text)
{
    if (errno == ENOMEM) check_out_of_memory();
    check_failed(file, line, text);
}

#endif
