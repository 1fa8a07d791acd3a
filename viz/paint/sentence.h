/* viz/paint/sentence.h - the description of an event on the screen.
 * Owns   the details that the model adds to an event, and the order in which they are omitted.
 * Leaves placing events to viz/paint/events_pane.c, viz/paint/latest_event.c and
 *        viz/paint/lanes_pane.c. */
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
    int subject_length; /* 0 until the subject is added to the text */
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
/* Add how many peers a kill has left. `line` must be in the model's feed. */
void sentence_add_survivors(struct sentence *sentence, const struct feed_line *line,
                            const struct model *model);
/* Put the subject in front of the text. Shorten the text first. */
void sentence_add_subject(struct sentence *sentence, const struct model *model);
/* If the last important event is a win after a returning peer deposed the previous leader, return
 * the step-down. Otherwise, return NULL. */
const struct trace_event *sentence_latest_deposition(const struct feed *feed);
/* If the text is wider than `width`, replace common phrases with shorter ones. The reason for a
 * rejection stays. */
void sentence_abbreviate(struct sentence *sentence, size_t width);
/* Return the number of rows that a wrapped text needs. */
int sentence_rows(const char *text, size_t width);
/* Draw a part of the sentence's text. Only the key word has a color, unless the event is routine
 * or a failure. Return the column after the part. */
int put_sentence(const struct area *area, int y, int x, const struct sentence *sentence,
                 const char *part, int length);

/* Return true if this kind of event can change the state of the whole cluster. */
bool sentence_is_major(uint32_t kind);
/* Return the newest fault, candidate, split vote, leader change or deleted entry. If there is none,
 * return the newest event, or NULL. But if safety was violated, return the violation. */
const struct feed_line *sentence_latest_line(const struct feed *feed);

#endif
