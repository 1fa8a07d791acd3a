/* base/words/message_words.h - what people call the messages between peers.
 * Owns   one row of words for each kind of message.
 * Leaves texts with a message's indexes and terms to base/words/message_text.h. */
#ifndef BASE_WORDS_MESSAGE_WORDS_H
#define BASE_WORDS_MESSAGE_WORDS_H

#include "base/raft/raft_types.h"

struct message_words {
    const char *rpc; /* the name in the paper or the thesis, which a request and its reply share */
    const char *label;  /* on a wire, where the direction gives the context: "yes" */
    const char *word;   /* in a list: "vote" */
    const char *phrase; /* in a sentence: "a vote" */
    bool is_reply;
    bool is_ballot; /* it asks for a vote or a pre-vote, or replies to such a request */
};

/* Return the words for any `kind`. `granted` matters only for replies that can be rejections. */
const struct message_words *message_words(uint32_t kind, bool granted);

#endif
