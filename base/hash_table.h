/* base/hash_table.h - makes uthash use XXH3, which is faster than its own hash function. */
#ifndef BASE_HASH_TABLE_H
#define BASE_HASH_TABLE_H

#include <stdlib.h>
#include <xxhash.h>

#define HASH_FUNCTION(key, bytes, hash) ((hash) = (unsigned)XXH3_64bits((key), (bytes)))
#include <uthash.h>

/* Remove all elements from a table, and free them. */
#define HASH_FREE(table)                                                                           \
    do {                                                                                           \
        typeof(table) element, next;                                                               \
        HASH_ITER(hh, table, element, next)                                                        \
        {                                                                                          \
            HASH_DEL(table, element);                                                              \
            free(element);                                                                         \
        }                                                                                          \
    } while (0)

#endif
