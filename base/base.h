/* base/base.h - CHECK, allocation, units of time, and sets of peers. Every module uses these.
 * Owns   the handling of bugs in Ringside (CHECK), and the maximum number of peers.
 * Leaves all other errors to base/err.h, and Raft's types to base/raft/raft_types.h. */
#ifndef BASE_BASE_H
#define BASE_BASE_H

#include <stddef.h>
#include <stdint.h>

/* Abort with a clear message if the condition is false, which means that Ringside has a bug. CHECKs
 * are active in all builds. Use a separate CHECK for each condition, so that the message identifies
 * it. */
#define CHECK(condition) ((condition) ? (void)0 : check_failed(__FILE__, __LINE__, #condition))
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define MIN_OF(a, b) ((a) < (b) ? (a) : (b))
#define MAX_OF(a, b) ((a) > (b) ? (a) : (b))
#define UNUSED(x) ((void)(x))
/* Expand each row X(NAME, value) of an X macro to its value, to initialize an array. */
#define ROW_VALUE(name, value) value,
/* Do the same for rows X(NAME, number, value). Files store these numbers, so a row keeps its number
 * wherever it stands in the list, and a new row takes the next unused one. */
#define NUMBERED_VALUE(name, number, value) [number] = (value),
/* The number of rows of an X macro, as a constant. */
#define ROW_COUNT(list) ((int)sizeof((char[]){ list(ROW_ONE) }))
#define ROW_ONE(...) 1,

#define NS_PER_US 1000ull
#define NS_PER_MS 1000000ull
#define NS_PER_S 1000000000ull
#define TIME_NEVER UINT64_MAX /* a deadline that is never reached */
#define PPM 1000000u          /* parts per million, for probabilities and clock rates */

struct failed_check {
    const char *file;
    int line;
    const char *condition;
    uint32_t reason; /* of a CHECK_RAFT (base/words/violation_text.h), or 0 */
};
/* Call the handler, print a message and abort. */
[[noreturn]] void check_abort(const struct failed_check *check);
[[noreturn]] void check_failed(const char *file, int line, const char *condition);
/* Write the message for a failed CHECK: "internal error at base/base.c:12: CHECK failed: count >
 * 0". */
void check_format(const struct failed_check *check, char *text, size_t size);
/* Set the prefix for failed-CHECK messages, such as "peer 3: ", and the name of the bug they should
 * mention (NULL for none). Neither string is copied. */
void check_set_context(const char *name, const char *bug);
/* Set a function to call before a failed CHECK aborts. The handler can longjmp to avoid the abort.
 * The bug museum uses this because it deliberately runs buggy code. NULL removes the handler. */
void check_set_handler(void (*handler)(const struct failed_check *check));

/* End the process with a message and the exit code for a problem of the machine. */
[[noreturn]] void memory_run_out(const char *advice);
/* Set a function that gets that message first, or NULL. It may end the process itself. */
void memory_set_handler(void (*handler)(const char *text));

/* Wrappers that end the process if out of memory. */
#define xmalloc(bytes) check_allocated(malloc(bytes))
#define xcalloc(count, size) check_allocated(calloc(count, size))
#define xrealloc(old, bytes) check_allocated(realloc(old, bytes))
#define xreallocarray(old, n, size) check_allocated(reallocarray(old, n, size))
#define xstrdup(text) check_allocated(strdup(text))
#define xstrndup(text, length) check_allocated(strndup(text, length))
/* Do the same for the result of another function that can only run out of memory. */
#define CHECK_ALLOCATED(memory) ((memory) != NULL ? (void)0 : check_out_of_memory())
[[noreturn]] void check_out_of_memory(void);
void *check_allocated(void *memory) __attribute__((returns_nonnull));
/* Grow the array so that array[index] is valid, and zero the new elements. Return the array, which
 * may have moved. */
void *array_reserve(void *array, uint64_t *capacity, uint64_t index, size_t size);

/* Return CLOCK_MONOTONIC in nanoseconds. The Raft core never calls this, because it receives the
 * time with each input. */
uint64_t real_now_ns(void);
/* Return the CPU time that this process has used. Computations measure their time limits in CPU
 * time, so the amount of work they do is independent of system load. */
uint64_t cpu_now_ns(void);

/* Peers are numbered from 1. A set of peers is a bit mask in which bit `id` stands for peer `id`;
 * bit 0 is unused. */
#define PEER_MAX 63
#define PEER_NONE 0
typedef uint64_t peer_set;
static inline peer_set peer_bit(uint32_t id)
{
    return (peer_set)1 << id;
}
static inline bool peer_in(peer_set set, uint32_t id)
{
    return (set >> id) & 1;
}
static inline uint32_t peer_count(peer_set set)
{
    return (uint32_t)__builtin_popcountll(set);
}
/* Return the set {1..n}. */
static inline peer_set peers_up_to(uint32_t n)
{
    return n == 0 ? 0 : (~(peer_set)0 >> (63 - n)) & ~(peer_set)1;
}

#endif
