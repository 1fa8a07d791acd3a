/* check/history/history_attempts.c - counts the operations of each kind. */
#include "check/history/history_attempts.h"

#include <string.h>

/* `outcomes` counts the operations by status. A redirection does not explain a missing answer. */
static void quote_error(struct attempts *attempts, const struct peer_error *error,
                        const uint64_t *outcomes)
{
    struct out out = { attempts->error, sizeof(attempts->error), 0 };
    bool lack_answers = outcomes[HISTORY_UNKNOWN] >= outcomes[HISTORY_FAIL];
    if (error->count == 0 || (error->is_redirection && lack_answers)) return;

    if (error->has_code) out_add(&out, "code %lld", (long long)error->code);
    if (error->text[0] != '\0') out_add(&out, "%s%s", error->has_code ? ": " : "", error->text);
}

static void add_kind(struct attempts *sum, const struct attempts *kind)
{
    sum->tried += kind->tried;
    sum->worked += kind->worked;
    sum->excused += kind->excused;
}

struct history_attempts history_count_attempts(const struct history *history,
                                               struct expected_failures expected)
{
    struct history_attempts all = { .reads = { "reads", .is_required = true },
                                    .writes = { "writes", .is_required = true } };
    uint64_t reads[HISTORY_STATUS_COUNT] = { 0 }, writes[HISTORY_STATUS_COUNT] = { 0 };
    uint64_t replaced = 0;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        all.kinds[operation->op].tried++;
        reads[operation->status] += operation->op == OPERATION_GET;
        writes[operation->status] += operation->op != OPERATION_GET;
        if (operation->status != HISTORY_OK) continue;

        all.kinds[operation->op].worked++;
        replaced += operation->op == OPERATION_CAS && operation->done;
        all.shows_value |= operation->op == OPERATION_GET && operation->output != NULL;
    }

    quote_error(&all.reads, &history->errors.read, reads);
    quote_error(&all.writes, &history->errors.write, writes);

    for (enum operation_kind op = 0; op < (enum operation_kind)OPERATION_COUNT; op++) {
        struct attempts *kind = &all.kinds[op],
                        *sum = op == OPERATION_GET ? &all.reads : &all.writes;
        snprintf(kind->name, sizeof(kind->name), "%s", operation_name(op));
        memcpy(kind->error, sum->error, sizeof(kind->error));
        kind->excused = expected.of[op];
        if (op != OPERATION_CAS) add_kind(sum, kind);
    }

    /* A cas that finds another value writes nothing, so it cannot stand in for other writes. */
    if (all.writes.tried > 0) all.writes.worked += replaced;
    else add_kind(&all.writes, &all.kinds[OPERATION_CAS]);
    return all;
}
