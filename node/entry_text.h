/* node/entry_text.h - describes entries, keys and values as text, for example: put color red.
 * Owns   these descriptions. The dashboard and the `applied` command use them.
 * Always -     a description contains only printable UTF-8. Other bytes are shown as \xHH. Words
 *              that are empty or contain a space are in double quotes
 *        -     a description that is too long is truncated at a character boundary and ends with
 *              "..."
 *        (ET3) bytes that do not fit into the description are not read, except for the
 *              padding in the text of a user's node. */
#ifndef NODE_ENTRY_TEXT_H
#define NODE_ENTRY_TEXT_H

#include "base/raft/raft_types.h"
#include "base/results/violation.h"
#include "node/kv.h"

/* entry_text() and kv_item_text() write at most `size` bytes (at least 1) including a null byte,
 * and return the length. */

/* Describe an entry: "put color red" or "noop". Bytes that are not a key-value command are quoted:
 * "hello". Text from a user's node (ENTRY_TEXT) is not quoted. */
size_t entry_text(const struct entry *entry, char *text, size_t size);
/* Return the entry at `index` as screens show it, or as a violation names it. */
struct preview_entry entry_preview(uint64_t index, const struct entry *entry);
struct named_entry entry_name(uint64_t index, const struct entry *entry);
/* Return true if an item has the form of the load's. The store does not know who has written it. */
bool kv_item_is_load(const struct kv_item *item);
/* Describe a key and its value: color=red. The load's values lose their final semicolon. */
size_t kv_item_text(const struct kv_item *item, char *text, size_t size);

#endif
