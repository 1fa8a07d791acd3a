/* shm/held_message.h - the page that describes a message whose delivery is delayed. Each receiver
 * has HELD_SLOTS of these pages. It can hold more messages, but other processes can't see them. */
#ifndef SHM_HELD_MESSAGE_H
#define SHM_HELD_MESSAGE_H

#include "base/events/rpc_kind.h"

#define HELD_SLOTS 128u
/* Bits of `flags`. HELD_CORRUPT means that the user has corrupted the message, and HELD_KEPT
 * that `keep` has named it. */
enum held_flag { HELD_COPY = 1, HELD_CORRUPT = 2, HELD_KEPT = 4 };
struct held_message {
    /* cluster time of the delivery, TIME_NEVER for manual delivery, or 0 if the page is free */
    uint64_t deliver_at_ns;
    uint64_t sent_at_ns;
    uint64_t sequence; /* the message's sequence number on its link */
    uint64_t term;
    uint32_t bytes;
    uint8_t from, to, kind, flags;
    uint8_t rpc_kind; /* this and `type` are as in struct message_label */
    char type[MESSAGE_TYPE_SIZE];
    uint8_t unused[3];
};
#define HELD_MESSAGE_WORDS (sizeof(struct held_message) / sizeof(uint64_t))

#endif
