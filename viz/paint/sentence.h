/* viz/paint/sentence.h - the description of an event on the screen.
 * Owns   the details that the model adds to an event, and the order in which they are left out if
 *        the line is too narrow.
 * Leaves placing events to viz/paint/panes/events_pane.c, viz/paint/latest_event.c and
 *        viz/paint/panes/lanes_pane.c. */
#ifndef VIZ_PAINT_SENTENCE_H
#define VIZ_PAINT_SENTENCE_H

#include "base/words/violation_text.h"
#include "viz/paint/paint.h"

enum { SENTENCE_MAX = VIOLATION_TEXT + 160 };
/* Two parts of the screen can share a failure, so that no text appears twice. */
enum failure_part { PART_ALL, PART_TITLE, PART_DETAILS, PART_RULE };
struct sentence {
    uint64_t time_ns;
    uint32_t kind;
    peer_set peers;
    enum ink ink;
    bool is_in_chain;
    char text[SENTENCE_MAX];
    int key_begin, key_end; /* the offsets of the words that get the color */
    int rows;
    bool ends_paragraph; /* the last of its rows is empty */
};

/* How to write a sentence. A zeroed struct gives all details, and no subject. */
struct sentence_form {
    int width;         /* the columns of a row, or 0 for no limit. A failure is never shortened */
    detail_set needed; /* the details that are worth a second row */
    enum failure_part part;
    bool has_subject;
    bool counts_survivors; /* of a kill; the line must then be in the model's feed */
    const char *reason; /* if not NULL, it replaces the reason or commands that the model knows */
};

/* Describe a line of the feed. */
void sentence_make(struct sentence *sentence, const struct feed_line *line,
                   const struct model *model, struct sentence_form form);
/* If the event reports the model's failure, add a part of its description and return true. */
bool sentence_add_failure(struct spans *spans, const struct trace_event *event,
                          const struct model *model, enum failure_part part);
/* Return true if a line is part of the causal chain. A line for routine events stands for a range
 * of them. */
bool sentence_is_in_chain(const struct feed_line *line, const struct model *model);
/* Write the commands of the entries that an event proposes or deletes to an empty buffer. */
void sentence_list_commands(struct out *out, const struct trace_event *event,
                            const struct model *model);
/* If the last important event is a win after a returning peer deposed the previous leader, return
 * the step-down. Otherwise, return NULL. */
const struct trace_event *sentence_latest_deposition(const struct feed *feed);
/* Return the number of rows that a wrapped text needs. */
int sentence_rows(const char *text, size_t width);
/* Draw a part of the sentence's text. Only the key word has a color, unless the event is routine
 * or a failure. Return the column after the part. */
int put_sentence(const struct area *area, int y, int x, const struct sentence *sentence,
                 const char *part, int length);

/* Return the newest fault, candidate, split vote, leader change or deleted entry. If there is none,
 * return the newest event, or NULL. But if safety was violated, return the violation. */
const struct feed_line *sentence_latest_line(const struct feed *feed);

#endif
