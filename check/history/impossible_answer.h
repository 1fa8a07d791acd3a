/* check/history/impossible_answer.h - simple reasons why an operation's answer is impossible.
 * Owns   the reasons and their proofs.
 * Leaves contradictions that involve more operations to check/history/linearizable.h, and the
 *        explanation to check/history/verdict.h.
 * Always if there is a reason, the history is not linearizable. The same is true for a
 *        history that contains only `suspect`, `other`, `before` and `source`. */
#ifndef CHECK_HISTORY_IMPOSSIBLE_ANSWER_H
#define CHECK_HISTORY_IMPOSSIBLE_ANSWER_H

#include "check/history/history.h"

enum reason_kind {
    REASON_NONE,
    REASON_NEVER_WRITTEN, /* `suspect` saw a value that no operation had written */
    REASON_WRITE_FAILED,  /* `suspect` saw a value whose writes so far failed, like `other` */
    REASON_WRITTEN_LATER, /* `suspect` saw a value whose writes all began later */
    REASON_OVERWRITTEN,   /* `suspect` saw a stale value that `other` had already overwritten */
    /* `suspect` missed the value that `other` wrote, although nothing had overwritten it */
    REASON_STILL_THERE,
    /* `suspect` saw a value that is missing the text `other` had appended */
    REASON_APPEND_LOST,
    /* `suspect` saw a value in which the text appended by `other` occurs twice */
    REASON_APPEND_REPEATED,
};
struct reason {
    enum reason_kind kind;
    const struct operation *suspect;
    const struct operation *other; /* the other operation that the reason involves, or NULL */
    /* for REASON_OVERWRITTEN: the write whose value `suspect` saw, or NULL */
    const struct operation *before;
    /* for REASON_OVERWRITTEN: if `other` only reads, the write whose value it saw */
    const struct operation *source;
};

/* Return true for a get, and for a cas that would store the very value that it expects. */
bool operation_only_reads(const struct operation *operation);
/* Determine what the answer of `suspect` reveals about the previous value: it equaled *value if
 * *is_equal is true, and differed from it otherwise. Return false if the answer reveals nothing. */
bool read_answer(const struct operation *suspect, const char **value, bool *is_equal);
/* Look for a simple reason why the answer of `suspect` is impossible. `operations` are all
 * operations on its key. Return REASON_NONE if there is no such reason. Runs in time linear in
 * `count`. */
struct reason reason_find(const struct operation *const *operations, size_t count,
                          const struct operation *suspect);

#endif
