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

    bool shows_code = error->has_code && error->code != 0; /* an omitted code also counts as 0 */
    if (shows_code) out_add(&out, "code %lld", (long long)error->code);
    if (error->text[0] != '\0') out_add(&out, "%s%s", shows_code ? ": " : "", error->text);
}

static void add_kind(struct attempts *sum, const struct attempts *kind)
{
    sum->tried += kind->tried;
    sum->worked += kind->worked;
    sum->tolerated += kind->tolerated;
    if (sum->error[0] == '\0') memcpy(sum->error, kind->error, sizeof(sum->error));
}

struct history_attempts history_count_attempts(const struct history *history,
                                               struct expected_failures expected)
{
    struct history_attempts all = { .reads = { "reads", .is_required = true },
                                    .writes = { "writes", .is_required = true },
                                    .read_back = { .name = "read-back" } };
    uint64_t outcomes[OPERATION_COUNT][HISTORY_STATUS_COUNT] = { 0 };
    uint64_t replaced = 0, absent = 0;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        all.kinds[operation->op].tried++;
        outcomes[operation->op][operation->status]++;
        if (operation->status != HISTORY_OK) continue;

        replaced += operation->op == OPERATION_CAS && operation->done;
        absent += operation->op == OPERATION_GET && operation->output == NULL;
    }

    for (enum operation_kind op = 0; op < (enum operation_kind)OPERATION_COUNT; op++) {
        struct attempts *kind = &all.kinds[op];
        snprintf(kind->name, sizeof(kind->name), "%s", operation_name(op));
        quote_error(kind, &history->errors.of[op], outcomes[op]);
        kind->worked = outcomes[op][HISTORY_OK];
        kind->tolerated = expected.of[op];
        if (op != OPERATION_CAS) add_kind(op == OPERATION_GET ? &all.reads : &all.writes, kind);
    }

    /* A cas that finds another value writes nothing, so it cannot stand in for other writes. */
    struct attempts replacements = { .tried = replaced, .worked = replaced };
    add_kind(&all.writes, all.writes.tried > 0 ? &replacements : &all.kinds[OPERATION_CAS]);

    add_kind(&all.read_back, &all.reads);
    all.read_back.tried -= absent;
    all.read_back.worked -= absent;
    return all;
}
