/* base/preview_entry.h - a log entry in brief: its text, and what kind of command it has.
 * Owns   the facts about an entry that screens need, and reading them from the text that a user's
 *        node reports. That text is all that is known about such an entry.
 * Leaves describing Ringside's own entries to node/entry_text.h. */
#ifndef BASE_PREVIEW_ENTRY_H
#define BASE_PREVIEW_ENTRY_H

#include "base/operation.h"

enum preview_kind {
    PREVIEW_REPORTED, /* the text of a user's node, which preview_sanitize has yet to read */
    PREVIEW_NOOP,
    PREVIEW_OPERATION,
    PREVIEW_QUOTED, /* bytes from a test program, in double quotes */
    PREVIEW_OTHER,
    PREVIEW_CONFIGURATION
};
struct preview_entry {
    uint64_t index, term; /* the index is 0 if there is no entry */
    char text[48];        /* printable ASCII, such as "put color red" */
    uint8_t kind;         /* enum preview_kind */
    /* for PREVIEW_OPERATION */
    uint8_t op, is_load;
    uint8_t key_at, value_at; /* offsets in `text`; `value_at` is 0 if the text has no value */
    /* For PREVIEW_CONFIGURATION. Bit 0 is peer 1. The sets are empty if a member does not fit. */
    uint8_t voters, old_voters, learners;
};

/* Make an untrusted entry safe to use, and find the kind of a reported one. */
void preview_sanitize(struct preview_entry *entry);
/* These return false for NULL. */
bool preview_is_noop(const struct preview_entry *entry);
bool preview_is(const struct preview_entry *entry, enum operation_kind op);
/* Write "put color red" as "color=red", or as "red" unless `has_key` is set. Write voters and
 * learners as "v123+4" or "123+4", and a joint configuration as "123>124" or "joint". Other
 * commands only lose their quotes. Return the length, which is less than `size`. */
int preview_spell(const struct preview_entry *entry, bool has_key, char *text, size_t size);
/* Return the length of a text that ends with a stored value, as screens show it. A value of the
 * load loses its padding and its final semicolon, which only separates appended values. */
int preview_shown_length(const char *text);
/* Do the same for an entry. A user's value is shown in full, whatever it looks like. */
int preview_length(const struct preview_entry *entry);
/* Return true if a key, which its value may follow, looks like the load's (fault/load_mix.h). This
 * is for stored items and users' nodes, which do not say who has written them. */
bool preview_looks_like_load(const char *key);

#endif
