/* check/history/impossible_answer.h - simple reasons why an operation's answer is impossible.
 * Owns   the reasons and their proofs.
 * Leaves contradictions that involve more operations to check/history/linearizable.h, and the
 *        explanation to check/history/verdict.h.
 * Always (IA1) if there is a reason, the history is not linearizable. The same is true for a
 *              history that contains only `subject`, `other`, `before` and `source`. */
#ifndef CHECK_HISTORY_IMPOSSIBLE_ANSWER_H
#define CHECK_HISTORY_IMPOSSIBLE_ANSWER_H

#include "check/history/history.h"

enum reason_kind {
    REASON_NONE,
    REASON_NEVER_WRITTEN, /* `subject` saw a value that no operation had written */
    REASON_WRITE_FAILED,  /* `subject` saw a value whose writes so far failed, like `other` */
    REASON_WRITTEN_LATER, /* `subject` saw a value whose writes all began later */
    REASON_OVERWRITTEN,   /* `subject` saw a stale value that `other` had already overwritten */
    /* `subject` missed the value that `other` wrote, although nothing had overwritten it */
    REASON_STILL_THERE,
    /* `subject` saw a value that is missing the text `other` had appended */
    REASON_APPEND_LOST,
    /* `subject` saw a value in which the text appended by `other` occurs twice */
    REASON_APPEND_REPEATED,
};
struct reason {
    enum reason_kind kind;
    const struct operation *subject;
    const struct operation *other; /* the other operation that the reason involves, or NULL */
    /* for REASON_OVERWRITTEN: the write whose value `subject` saw, or NULL */
    const struct operation *before;
    /* for REASON_OVERWRITTEN: if `other` is a get, the write whose value that get saw */
    const struct operation *source;
};

/* Determine what the answer of `subject` reveals about the previous value: it equaled *value if
 * *is_equal is true, and differed from it otherwise. Return false if the answer reveals nothing. */
bool read_answer(const struct operation *subject, const char **value, bool *is_equal);
/* Look for a simple reason why the answer of `subject` is impossible. `operations` are all
 * operations on its key. Return REASON_NONE if there is no such reason. Runs in time linear in
 * `count`. */
struct reason reason_find(const struct operation *const *operations, size_t count,
                          const struct operation *subject);

#endif
