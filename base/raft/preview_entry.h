/* base/raft/preview_entry.h - a short description of a log entry: a text such as "put color red",
 * and the kind of its command.
 * Owns   the struct, which violations, shared memory and recordings carry.
 * Leaves filling it in to node/entry_text.h. */
#ifndef BASE_RAFT_PREVIEW_ENTRY_H
#define BASE_RAFT_PREVIEW_ENTRY_H

#include "base/raft/operation.h"

enum preview_kind : uint8_t {
    PREVIEW_OTHER = 0,
    PREVIEW_NOOP = 1,
    PREVIEW_OPERATION = 2,
    PREVIEW_QUOTED = 3, /* bytes from a test program, in double quotes */
    PREVIEW_CONFIGURATION = 4
};
struct preview_entry {
    uint64_t index, term; /* the index is 0 if there is no entry */
    /* the client's request in an entry of Ringside's own Raft (node/kv.h); otherwise 0 */
    uint64_t session, sequence;
    char text[48]; /* printable UTF-8, such as "put color red" */
    enum preview_kind kind;
    /* for PREVIEW_OPERATION */
    uint8_t op;
    uint8_t is_load;          /* this flag and the next two are 0 or 1 */
    uint8_t has_separator;    /* `text` ends with the semicolon after a value of the load */
    uint8_t is_duplicate;     /* an earlier entry has the same write, which a client has retried */
    uint8_t key_at, value_at; /* offsets in `text`; `value_at` is 0 if the text has no value */
    /* For PREVIEW_CONFIGURATION. Bit 0 is peer 1. The sets are empty if a member does not fit. */
    uint8_t voters, old_voters, learners;
};

/* Make an untrusted entry safe to use. */
void preview_sanitize(struct preview_entry *entry);
/* These return false for NULL. */
bool preview_is_noop(const struct preview_entry *entry);
bool preview_is(const struct preview_entry *entry, enum operation_kind op);
/* Return true if the text ends with the mark of preview_shorten(). */
bool preview_is_shortened(const struct preview_entry *entry);
/* Return the length of the text without the separator. */
int preview_length(const struct preview_entry *entry);

#endif
