/* base/results/attempts.c - adds up attempts by their names, and judges the sums. */
#include "base/results/attempts.h"

#include <string.h>

/* With faults, so few failures of one kind in all runs together do not fail a test. */
enum { UNLUCKY_ATTEMPTS = 8 };

void attempt_list_add(struct attempt_list *list, const struct attempts *added)
{
    size_t at = 0;
    while (at < list->count && strcmp(list->items[at].name, added->name) != 0) at++;
    if (added->tried == 0 || at == ATTEMPT_KINDS_MAX) return;

    struct attempts *sum = &list->items[at];
    if (at == list->count) {
        list->count++;
        *sum = *added;
    } else {
        sum->tried += added->tried;
        sum->worked += added->worked;
        sum->tolerated += added->tolerated;
        sum->is_disturbed |= added->is_disturbed;
    }

    bool is_preferred = strcmp(added->error, sum->error) > 0; /* any order will do (AT1) */
    if (is_preferred) memcpy(sum->error, added->error, sizeof(sum->error));
    if (sum->worked > 0) sum->error[0] = '\0';
}

void attempt_list_merge(struct attempt_list *sum, const struct attempt_list *other)
{
    for (size_t i = 0; i < other->count; i++) attempt_list_add(sum, &other->items[i]);
}

uint64_t attempt_list_worked(const struct attempt_list *list, const char *name)
{
    for (const struct attempts *item = list->items; item < list->items + list->count; item++)
        if (strcmp(item->name, name) == 0) return item->worked;
    return 0;
}

const struct attempts *attempt_list_find_lack(const struct attempt_list *list)
{
    const struct attempts *lack = NULL;
    for (const struct attempts *item = list->items; item < list->items + list->count; item++) {
        bool is_lacking = item->is_required && attempts_are_in_vain(item);
        if (is_lacking && (lack == NULL || attempts_are_runs(lack))) lack = item;
    }
    return lack;
}

bool attempts_are_runs(const struct attempts *attempts)
{
    return strcmp(attempts->name, ATTEMPT_RUN) == 0;
}

enum caveat_kind attempts_caveat(const struct attempts *attempts)
{
    if (attempts->tried <= attempts->tolerated) return CAVEAT_EXCUSED_ATTEMPTS;

    bool may_be_unlucky = attempts->is_disturbed && !attempts->is_required;
    bool are_few = attempts->tried <= attempts->tolerated + UNLUCKY_ATTEMPTS;
    return may_be_unlucky && are_few ? CAVEAT_FEW_ATTEMPTS : CAVEAT_NEVER_WORKED;
}

bool attempts_are_in_vain(const struct attempts *attempts)
{
    return attempts->worked == 0 && attempts_caveat(attempts) == CAVEAT_NEVER_WORKED;
}

void attempts_describe(struct out *out, const struct attempts *attempts)
{
    if (strcmp(attempts->name, ATTEMPT_EMPTY_PLAN) == 0)
        out_add(out, "the plan has no commands and no expectations");
    else if (strcmp(attempts->name, ATTEMPT_FIRST_ELECTION) == 0)
        out_add(out, "no leader was ever elected");
    else if (attempts_are_runs(attempts))
        out_add(out, "no operation succeeded, and the peers do not report each election");
    else
        out_add(out, "%s never worked (tried %llu time%s)", attempts->name, U(attempts->tried),
                attempts->tried == 1 ? "" : "s");

    if (attempts->error[0] != '\0') out_add(out, "; the last error was %s", attempts->error);
}
