/* base/events/message_tally.h - how many messages of each kind one peer has sent to each other.
 * Owns   the counters. They hold no pointers, so they can be in shared memory, where they outlive
 *        the peer's process. A zeroed struct is empty.
 * Always (MT1) only the sender writes, and any process may read at any time
 *        (MT2) a row's label is complete before `row_count` includes it, and then never changes. */
#ifndef BASE_EVENTS_MESSAGE_TALLY_H
#define BASE_EVENTS_MESSAGE_TALLY_H

#include "base/events/rpc_kind.h"

#include <stdatomic.h>

enum { TALLY_ROWS_MAX = 40 };

struct message_tally {
    _Atomic uint32_t row_count;
    _Atomic uint32_t has_overflowed; /* 1 if a message was not counted, for lack of a row */
    struct tally_row {
        uint32_t rpc_kind;
        char type[MESSAGE_TYPE_SIZE];
        _Atomic uint64_t sent[PEER_MAX + 1]; /* by the receiver's ID */
    } rows[TALLY_ROWS_MAX];
};

/* Count a message to peer `to` (1..PEER_MAX). */
void message_tally_add(struct message_tally *tally, struct message_label label, uint32_t to);

/* The other functions accept any bytes in `tally`. Return the number of rows in use. */
uint32_t message_tally_rows(const struct message_tally *tally);
/* Return the label of the messages in a row. It points into the tally. */
struct message_label message_tally_label(const struct message_tally *tally, uint32_t row);
/* Return how many messages that match `list` have been sent to any of the `receivers`. All match
 * a `list` that is NULL. */
uint64_t message_tally_count(const struct message_tally *tally, const struct kinds_list *list,
                             peer_set receivers);
/* Copy the rows that are in use, with their counts for the receivers 1..slots. The sender may go on
 * counting meanwhile. */
void message_tally_copy(struct message_tally *copy, const struct message_tally *tally,
                        uint32_t slots);

#endif
