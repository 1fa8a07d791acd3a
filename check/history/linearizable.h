/* check/history/linearizable.h - checks whether a history is linearizable.
 *
 * A history is linearizable if each operation can be given one instant between its call and its
 * return, so that all answers are those of a single key-value store. For example, if `put x 1` has
 * returned before `put x 2` is called, a get that begins after both have returned must see 2. If
 * the two puts overlap, it may see either value.
 *
 * A bare "no" would be of little use, because a history can have a million operations, of which
 * three contradict each other. So the checker also finds those few.
 *
 * Owns   the verdict, and the counterexample: the operations that prove that a history is not
 *        linearizable.
 * Leaves reading and writing histories to check/history/history.h, and the search for one key to
 *        check/history/search/order_search.h.
 * Always -    NO means that no order explains the history, and YES means that some order does
 *        -    there is no recursion; if the check needs more than `memory_bytes` or `timeout_ns`,
 *             the verdict is UNDECIDED
 *        (Z3) the operations in the counterexample alone are not linearizable either
 *        (Z4) unless `timeout_ns` runs out, the result does not depend on the machine's speed.
 *
 * Each key is checked separately, because a history is linearizable if the operations on each key
 * are (Herlihy and Wing 1990, locality). Keys with few operations come first, so that a difficult
 * key cannot use up the time limit before they are checked.
 *
 * If an operation's answer is impossible for one of the simple reasons listed in
 * check/history/impossible_answer.h, the counterexample consists of the operations that prove this.
 * Otherwise, the checker orders the operations by return time and starts with the shortest prefix
 * that cannot be explained. Then it makes operations optional, in smaller and smaller groups, as
 * long as the rest still cannot be explained. An optional read is ignored, and an optional write
 * can take effect at any later time or never. This never turns YES into NO, so the operations that
 * cannot be made optional form the contradiction. The counterexample also contains the optional
 * writes of values that these operations saw, to show where the values came from. This work is
 * limited, so the counterexample can be longer than necessary, but Z3 still holds. */
#ifndef CHECK_HISTORY_LINEARIZABLE_H
#define CHECK_HISTORY_LINEARIZABLE_H

#include "check/history/impossible_answer.h"
#include "check/history/search/order_search.h"

struct linearizable_limits {
    uint64_t memory_bytes; /* memory limit for the search, excluding the history itself */
    uint64_t timeout_ns;   /* limit on the CPU time of the check */
};
#define LINEARIZABLE_MEMORY_BYTES (1ull << 30) /* default limits */
#define LINEARIZABLE_TIMEOUT_NS (60 * NS_PER_S)

struct linearizable_result {
    enum linearizable_verdict verdict;
    const char *key; /* the key that caused the verdict NO or UNDECIDED, or NULL */
    /* For the verdict NO, the reason why an answer is impossible, if a simple one was found. It
     * points into the history. */
    struct reason reason;
    /* For the verdict NO, the counterexample: indexes into the history, sorted by call time. The
     * caller frees the array. */
    size_t *counterexample;
    size_t counterexample_count;
    size_t operations, keys; /* number of operations and of keys in the history */
};
void linearizable_check(const struct history *history, const struct linearizable_limits *limits,
                        struct linearizable_result *result);
/* Return "yes", "no", "nothing to check" or "undecided". */
const char *linearizable_verdict_name(enum linearizable_verdict verdict);

#endif
