/* host/node/node_warnings.h - collects the warnings of a user's nodes, from all processes and
 * all seeds of a command. `root` is that of host/node/node_files.h. */
#ifndef HOST_NODE_NODE_WARNINGS_H
#define HOST_NODE_NODE_WARNINGS_H

#include "base/events/attempts.h"
#include "base/events/warning.h"

/* Half of the warnings are reserved for Ringside, so that the nodes' own cannot displace them. */
enum { NODE_WARNINGS_MAX = 32, NODE_COUNTED_MAX = 32, NODE_WARNING_SIZE = 320 };

/* Keep the start of an untrusted text, unless it is known or there are NODE_WARNINGS_MAX. */
void node_warnings_add(const char *root, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same for a fact on which the user cannot act. */
void node_warnings_note(const char *root, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same for a `warning` message of a node. A hint names a mistake that need not do harm. */
void node_warnings_quote(const char *root, bool is_hint, const char *text);
/* Add them to `list`, the hints only if the test has failed. `root` may be NULL. */
void node_warnings_read(const char *root, bool has_failed, struct warning_list *list);

/* Count a node's text. Texts that are equal up to their first colon count together, and the first
 * one is kept. Kinds beyond NODE_COUNTED_MAX are dropped, but notes leave room for warnings. */
void node_warnings_count(const char *root, bool is_note, const char *text);
/* Add these texts and their counts to `list`, as those of the run with `seed`. */
void node_warnings_read_counted(const char *root, uint64_t seed, struct warning_list *list);

/* Count a call of an optional function in a server's script. `error` is "" if it has worked. */
void node_warnings_count_call(const char *root, const char *function, const char *error);
/* Return true if the last of these calls has failed, and get its error. */
bool node_warnings_read_error(const char *root, const char *function,
                              char error[NODE_WARNING_SIZE]);
/* Add these calls to `list`. `root` may be NULL. */
void node_warnings_read_calls(const char *root, struct attempt_list *list);

#endif
