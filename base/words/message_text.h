/* base/words/message_text.h - describes a message with its indexes and terms.
 * Owns   the brief description, and the one with all fields.
 * Leaves the names of messages to base/words/message_words.h. */
#ifndef BASE_WORDS_MESSAGE_TEXT_H
#define BASE_WORDS_MESSAGE_TEXT_H

#include "base/events/message_event.h"
#include "base/spans.h"
#include "base/words/message_words.h"

static inline const struct message_words *message_words_of(const struct message_event *message)
{
    return message_words(message->kind, message->granted);
}

/* Describe the message briefly: "append 3..5, term 2". The description is the same for every event
 * of a message. It is null-terminated and truncated to `size` bytes. */
void message_event_text(const struct message_event *message_event, char *text, size_t size);
/* Add the same text to a line that will be fitted. */
void message_event_describe(struct spans *spans, const struct message_event *message_event);
/* Describe all fields, using their names from the paper [R Fig.2]. The result is null-terminated
 * and truncated to `size` bytes. */
void message_event_full_text(const struct message_event *message_event, char *text, size_t size);

#endif
