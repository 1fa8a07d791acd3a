/* base/words/last_steps.h - the last steps of a user's program before a failure, and their one
 * layout:
 *
 *     8.512s peer 1 reads from peer 3: vote term=17 granted=false
 *            candidate -> leader, in term 17
 *
 * The steps are evidence, and no verdict: each says what Ringside has seen, and any of them may be
 * correct.
 *
 * Owns   the data of a step, the wording of its changes, and the layout.
 * Leaves choosing the steps to replay/explain/last_steps/step_search.h, and the wording of their
 *        other lines to replay/explain/last_steps/step_text.h. */
#ifndef BASE_WORDS_LAST_STEPS_H
#define BASE_WORDS_LAST_STEPS_H

#include "base/events/step_event.h"

/* Up to CHOSEN_STEPS_MAX steps are chosen for a failure. Some need others to be understood, as a
 * restart needs the turn in which the peer was killed. */
enum { CHOSEN_STEPS_MAX = 5, LAST_STEPS_MAX = 10 };
enum { STEP_CHANGES_MAX = 16, STEP_LINES_MAX = 48, STEP_TEXTS_BYTES = 2560 };
enum { STEP_INPUT_BYTES = QUOTE_TEXT_BYTES + 64 };

struct step_changes {
    uint32_t count;
    uint32_t omitted; /* the number of earlier changes for which there was no room */
    struct step_change items[STEP_CHANGES_MAX];
};

enum step_line_kind {
    LINE_CHANGES, /* stands for all changes, and has no text */
    LINE_REPLY,   /* a message to a client, or to the sender of the step's input */
    LINE_CRASH,
    LINE_OTHER
};
struct step_line {
    enum step_line_kind kind;
    uint32_t offset; /* of its text in the step's `texts` */
};

struct last_step {
    uint64_t time_ns;                  /* cluster time */
    uint64_t first_position, position; /* of its first and its last event in the recording */
    uint32_t peer, sender;             /* `sender` is 0 unless the input is a peer's message */
    bool reads_duplicate;
    char input[STEP_INPUT_BYTES]; /* "reads from peer 3: ...", or "" if none is known */

    struct step_state state; /* the step's last report; it has no members if there was none */
    struct step_changes changes;

    /* what follows the input, in order */
    uint32_t line_count;
    struct step_line lines[STEP_LINES_MAX];
    char texts[STEP_TEXTS_BYTES]; /* null-terminated and printable */
};
enum { COMPARED_VALUES_BYTES = 2048 };
struct last_steps {
    char values[COMPARED_VALUES_BYTES]; /* that the rule has compared, as whole lines */
    uint32_t count;
    struct last_step step[LAST_STEPS_MAX]; /* oldest first */
};

bool step_changes_have(const struct step_changes *changes, enum step_change_kind kind);
/* Return the text of line `number`, counted from 0. */
const char *last_step_line(const struct last_step *step, uint32_t number);
/* Write what is known of the role and the term, such as "candidate in term 17". */
void last_step_add_standing(struct out *out, const struct step_state *state);

enum { LAST_STEPS_TEXT_BYTES = 64 << 10 };
/* Write the steps in the layout above, in lines of at most `width` columns. */
void last_steps_print(struct out *out, const struct last_steps *steps, size_t width);
/* Write one step as sentences, for an explanation. */
void last_step_narrate(struct out *out, const struct last_step *step);

#endif
