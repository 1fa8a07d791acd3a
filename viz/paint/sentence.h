/* viz/paint/sentence.h - the description of an event on the screen.
 * Owns   the details that the model adds to an event, and the order in which they are omitted.
 * Leaves choosing and drawing events to viz/paint/events_pane.c and viz/paint/lanes_pane.c. */
#ifndef VIZ_PAINT_SENTENCE_H
#define VIZ_PAINT_SENTENCE_H

#include "viz/paint/paint.h"

enum { SENTENCE_MAX = VIOLATION_TEXT + 160, SUBJECT_MAX = 32 };
enum failure_part { PART_TITLE, PART_DETAILS, PART_RULE };
struct sentence {
    uint64_t time_ns;
    uint32_t kind;
    peer_set peers;
    enum ink ink;
    bool is_proof;
    char text[SENTENCE_MAX];
    int rows;
    bool ends_episode; /* the last of its rows is empty */
};

/* Describe a line of the feed. */
void sentence_make(struct sentence *sentence, const struct feed_line *line,
                   const struct model *model);
/* Return the subject of a sentence and a space: "peer 2 ", "peers 1,3-5 ", "12 peers " if the list
 * is too long, or the label for a supervisor event. Return "" if there is no subject. */
const char *sentence_subject(const struct sentence *sentence, const struct model *model,
                             char text[SUBJECT_MAX]);
/* Shorten the text to one row. Use a second row if the reason for a rejection needs
 * it. */
void sentence_shorten(struct sentence *sentence, uint32_t kind, size_t width);
/* The event list and the line above the panes share a failure, so that no text appears twice. Keep
 * one part of the sentence. */
void sentence_split_failure(struct sentence *sentence, const struct model *model,
                            enum failure_part part);
/* Return true if a line shows proof. A line for routine events stands for a range of them. */
bool sentence_is_proof(const struct feed_line *line, const struct model *model);
/* Shorten the description of an event like text_shorten, but keep what matters for its kind. */
void sentence_shorten_text(char *text, uint32_t kind, size_t width);
/* Add the commands of the entries that an event proposes or deletes to its description. */
void sentence_add_commands(struct out *out, const struct trace_event *event,
                           const struct model *model);

#endif
