/* check/history/impossible_answer.c - finds simple reasons why an answer is impossible. It looks
 * for the write of each value that an operation saw. The value of an absent key is NULL. */
#include "check/history/impossible_answer.h"

#include <string.h>

static bool ends_with(const char *value, const char *suffix)
{
    size_t bytes = strlen(value), suffix_bytes = strlen(suffix);
    return bytes >= suffix_bytes && memcmp(value + bytes - suffix_bytes, suffix, suffix_bytes) == 0;
}

bool operation_only_reads(const struct operation *operation)
{
    bool swaps_same_value = operation->op == OPERATION_CAS && operation->expect == operation->value;
    return operation->op == OPERATION_GET || swaps_same_value;
}

static bool may_change(const struct operation *operation)
{
    return operation_may_write(operation) && !operation_only_reads(operation);
}

/* Return true if `first` returned before `second` was called. Every linearization keeps that
 * order. */
static bool precedes(const struct operation *first, const struct operation *second)
{
    return first->return_ns < second->call_ns;
}

/* Return true if the key could hold this value immediately after the write. Equal strings have the
 * same address (history.h H2). */
static bool can_produce(const struct operation *write, const char *value)
{
    if (write->op == OPERATION_APPEND) return value != NULL && ends_with(value, write->value);

    const char *stored = write->op == OPERATION_DEL ? NULL : write->value;
    return stored == value;
}

bool read_answer(const struct operation *suspect, const char **value, bool *is_equal)
{
    *value = NULL;
    *is_equal = true;
    if (suspect->status != HISTORY_OK) return false;

    switch (suspect->op) {
    case OPERATION_GET: *value = suspect->output; return true;
    case OPERATION_CAS:
        *value = suspect->expect;
        *is_equal = suspect->done;
        return true;
    case OPERATION_DEL:
        /* a del that did not find the key has seen NULL */
        *is_equal = !suspect->done;
        return suspect->done_known;
    case OPERATION_PUT:
    case OPERATION_APPEND: break;
    }
    return false;
}

/* Among the writes that returned before `suspect` was called, return the one that was called last.
 * If `produces` is true, consider only writes known to leave the key at `value`; otherwise, only
 * writes known to leave it at a different value. */
static const struct operation *last_write(const struct operation *const *operations, size_t count,
                                          const struct operation *suspect, const char *value,
                                          bool produces)
{
    const struct operation *last = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct operation *write = operations[i];
        bool has_changed = write->status == HISTORY_OK && may_change(write);
        if (!has_changed || !precedes(write, suspect)) continue;

        if (can_produce(write, value) != produces) continue;
        /* the result of an append depends on the previous value */
        if (produces && write->op == OPERATION_APPEND) continue;

        if (last == NULL || write->call_ns > last->call_ns) last = write;
    }
    return last;
}

/* Among the reads that returned something other than `value` before `suspect` was called, return
 * the one that was called last. */
static const struct operation *last_other_read(const struct operation *const *operations,
                                               size_t count, const struct operation *suspect,
                                               const char *value)
{
    const struct operation *last = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct operation *read = operations[i];
        const char *seen;
        bool is_equal;
        bool has_answer = operation_only_reads(read) && read_answer(read, &seen, &is_equal);
        bool saw_other_value = has_answer && is_equal && seen != value;
        if (!saw_other_value || !precedes(read, suspect)) continue;

        if (last == NULL || read->call_ns > last->call_ns) last = read;
    }
    return last;
}

/* Return true if `writer` returned before `change` was called. `writer` is the last write after
 * which the key may have had the expected value, or NULL if the key was absent from the start. */
static bool is_before(const struct operation *writer, const struct operation *change)
{
    if (change == NULL) return false;
    return writer == NULL || precedes(writer, change);
}

/* Among the writes that may have stored the `value` that `reader` saw, return the one that returned
 * last. */
static const struct operation *last_writer(const struct operation *const *operations, size_t count,
                                           const struct operation *reader, const char *value)
{
    const struct operation *last = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct operation *write = operations[i];
        bool may_have_stored = write != reader && may_change(write) && can_produce(write, value);
        if (!may_have_stored || precedes(reader, write)) continue;

        if (last == NULL || write->return_ns > last->return_ns) last = write;
    }
    return last;
}

/* Explain a read of a value that no operation had written yet: it was written later, its write
 * failed, or it was never written. */
static struct reason explain_unwritten(const struct operation *const *operations, size_t count,
                                       const struct operation *suspect, const char *value)
{
    struct reason reason = { .kind = REASON_NEVER_WRITTEN, .suspect = suspect };
    for (size_t i = 0; i < count && reason.kind != REASON_WRITE_FAILED; i++) {
        const struct operation *write = operations[i];
        bool is_other_write = write != suspect && !operation_only_reads(write);
        if (!is_other_write || !can_produce(write, value)) continue;

        bool is_later = precedes(suspect, write);
        reason.kind = is_later ? REASON_WRITTEN_LATER : REASON_WRITE_FAILED;
        reason.other = is_later ? NULL : write;
    }
    return reason;
}

/* Find out why `suspect` cannot have seen `value`. */
static struct reason explain_equal(const struct operation *const *operations, size_t count,
                                   const struct operation *suspect, const char *value)
{
    struct reason reason = { .suspect = suspect };

    /* NULL needs no writer, because a key is absent at the start */
    const struct operation *writer = last_writer(operations, count, suspect, value);
    bool is_unwritten = writer == NULL && value != NULL;
    if (is_unwritten) return explain_unwritten(operations, count, suspect, value);

    /* the value is stale if a later write has replaced it, or a later read has seen another one */
    const struct operation *change = last_write(operations, count, suspect, value, false);
    if (!is_before(writer, change)) {
        change = last_other_read(operations, count, suspect, value);
        if (!is_before(writer, change)) return reason;

        const char *seen = change->op == OPERATION_GET ? change->output : change->expect;
        reason.source = last_writer(operations, count, change, seen);
    }

    reason.kind = REASON_OVERWRITTEN;
    reason.other = change;
    reason.before = writer;
    return reason;
}

/* Return true if another operation, `write`, may have written before `suspect` took effect. */
static bool may_write_before(const struct operation *write, const struct operation *suspect)
{
    return write != suspect && operation_may_write(write) && !precedes(suspect, write);
}

/* `suspect` reported that it did not see `value`. Look for proof that it must have seen that
 * value. */
static struct reason explain_different(const struct operation *const *operations, size_t count,
                                       const struct operation *suspect, const char *value)
{
    struct reason reason = { .suspect = suspect };

    const struct operation *last = last_write(operations, count, suspect, value, true);
    bool was_there = last != NULL || value == NULL; /* a key is absent at the start */
    if (!was_there) return reason;

    for (size_t i = 0; i < count; i++) {
        const struct operation *write = operations[i];
        if (!may_write_before(write, suspect)) continue;

        bool keeps_value = write->op != OPERATION_APPEND && can_produce(write, value);
        bool may_follow_last = last == NULL || !precedes(write, last);
        if (!keeps_value && may_follow_last) return reason;
    }

    reason.kind = REASON_STILL_THERE;
    reason.other = last;
    return reason;
}

/* Find an append that is missing from the `value` that `suspect` saw. */
static struct reason explain_append(const struct operation *const *operations, size_t count,
                                    const struct operation *suspect, const char *value)
{
    struct reason reason = { .suspect = suspect };

    const struct operation *lost = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct operation *append = operations[i];
        bool has_appended = append->op == OPERATION_APPEND && append->status == HISTORY_OK;
        if (!has_appended || !precedes(append, suspect)) continue;
        if (strstr(value, append->value) != NULL) continue;

        if (lost == NULL || append->call_ns > lost->call_ns) lost = append;
    }
    if (lost == NULL) return reason;

    /* any other kind of write between the two may have removed the text */
    for (size_t i = 0; i < count; i++) {
        const struct operation *write = operations[i];
        bool may_be_between = may_write_before(write, suspect) && !precedes(write, lost);
        if (write->op != OPERATION_APPEND && may_be_between) return reason;
    }

    reason.kind = REASON_APPEND_LOST;
    reason.other = lost;
    return reason;
}

/* Return true if an occurrence of `part` can start inside `value`, possibly running on into text
 * that is appended later. */
static bool can_begin_in(const char *part, const char *value)
{
    size_t part_bytes = strlen(part);
    for (size_t left = strlen(value); left > 0; left--, value++)
        if (memcmp(value, part, MIN_OF(left, part_bytes)) == 0) return true;
    return false;
}

static bool occurs_twice(const char *part, const char *value)
{
    const char *first = strstr(value, part);
    return first != NULL && strstr(first + strlen(part), part) != NULL;
}

/* Find an append that occurs twice in the `value` that `suspect` saw, although no other write could
 * have produced the second copy. */
static struct reason explain_repetition(const struct operation *const *operations, size_t count,
                                        const struct operation *suspect, const char *value)
{
    struct reason reason = { .suspect = suspect };

    const struct operation *repeated = NULL;
    for (size_t i = 0; i < count && repeated == NULL; i++) {
        const struct operation *append = operations[i];
        bool appends_text = append->op == OPERATION_APPEND && append->value[0] != '\0';
        if (!appends_text || precedes(suspect, append)) continue;

        if (operation_may_write(append) && occurs_twice(append->value, value)) repeated = append;
    }
    if (repeated == NULL) return reason;

    for (size_t i = 0; i < count; i++) {
        const struct operation *write = operations[i];
        bool may_store_text = write->op != OPERATION_DEL && operation_may_write(write);
        if (write == repeated || !may_store_text) continue;

        if (can_begin_in(repeated->value, write->value)) return reason;
    }

    reason.kind = REASON_APPEND_REPEATED;
    reason.other = repeated;
    return reason;
}

struct reason reason_find(const struct operation *const *operations, size_t count,
                          const struct operation *suspect)
{
    const char *value;
    bool is_equal;
    if (!read_answer(suspect, &value, &is_equal)) return (struct reason){ 0 };

    if (!is_equal) return explain_different(operations, count, suspect, value);
    if (value == NULL) return explain_equal(operations, count, suspect, value);

    /* try this first, because a value with a repeated append can also look like a stale value */
    struct reason reason = explain_repetition(operations, count, suspect, value);
    if (reason.kind == REASON_NONE) reason = explain_equal(operations, count, suspect, value);
    if (reason.kind == REASON_NONE) reason = explain_append(operations, count, suspect, value);
    return reason;
}
