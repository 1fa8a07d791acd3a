/* base/words/violation_text.h - says in one sentence why a run has failed.
 * Owns   what the names in the texts stand for, and the remarks that follow a text.
 * Leaves the texts to base/words/violation_words.h, and the facts to base/results/violation.h. */
#ifndef BASE_WORDS_VIOLATION_TEXT_H
#define BASE_WORDS_VIOLATION_TEXT_H

#include "base/results/violation.h"

/* Add "; the answer came at 1.250s" if the time of a wrong answer is known. */
void violation_add_answer_time(struct out *out, const struct violation *violation);

enum { VIOLATION_TEXT = 1024 };
struct violation_text {
    char text[VIOLATION_TEXT];
};
/* Return one sentence, without a capital letter or a period. */
struct violation_text violation_describe(const struct violation *violation);

/* Return "PLAN FAILED", "TEST FAILED", "CRASHED", "FAILED" or "UNSAFE". */
const char *violation_banner(const struct violation *violation);

/* Like CHECK, for a condition on Raft's state. `name` is a reason in VIOLATION_LIST. The message
 * of a failed check begins with that reason's text. */
#define CHECK_RAFT(condition, name)                                                                \
    ((condition) ? (void)0 : violation_abort(__FILE__, __LINE__, #condition, VIOLATION_##name))
[[noreturn]] void violation_abort(const char *file, int line, const char *condition,
                                  enum violation_reason reason);
/* Say why a failed CHECK has stopped a peer, without its place in the source. */
const char *violation_broken_invariant(const struct violation *violation);

#endif
