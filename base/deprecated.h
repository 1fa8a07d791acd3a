/* base/deprecated.h - the table of names that version 0.4 replaced.
 * Old names of verbs and their keywords work until 0.5. Commands that use them print the new name.
 */
#ifndef BASE_DEPRECATED_H
#define BASE_DEPRECATED_H

#include <stddef.h>

/* Each row is X(old name, new name). */
#define DEPRECATED_LIST(X)                                                                         \
    X("after-commit", "after-write")                                                               \
    X("before-commit", "before-write")                                                             \
    X("double", "dup")                                                                             \
    X("lose", "drop")                                                                              \
    X("spoil", "corrupt")

struct deprecated_name {
    const char *old_name, *new_name;
};
/* Look up a deprecated name. Return NULL if `name` is not deprecated. */
const struct deprecated_name *deprecated_find(const char *name, size_t length);

#endif
